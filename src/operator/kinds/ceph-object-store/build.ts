import {
  type Affinity,
  type Container,
  type Deployment,
  escapeReferences,
  type Named,
  type PodDisruptionBudget,
  type Secret,
  type Service,
  type Volume,
} from "../../../library/kube/index.ts";
import {
  adminOpsSecretOf,
  CephObjectStore,
  gatewayOf,
  instancesOf,
  nameOf,
  names,
  storeLabel,
} from "../../api/ceph-object-store/ceph-object-store.ts";
import { tlsSecretOf } from "../../api/ceph-object-store/endpoints.ts";
import { vaultsOf } from "../../api/ceph-object-store/vault.ts";
import type { S3Keys } from "../../ceph/ceph.ts";
import { type BuiltImage, imageOfDeployment } from "../../daemons/image/daemon-images.ts";
import { daemonLabels, daemonSelector } from "../../daemons/labels.ts";
import { budgetOf } from "../../daemons/pod/budget.ts";
import { rookSecret } from "../../daemons/pod/cluster-secret.ts";
import type { DaemonContext } from "../../daemons/pod/context.ts";
import { daemonDeployment } from "../../daemons/pod/daemon-deployment.ts";
import { ownedBy } from "../../daemons/pod/metadata.ts";
import { movablePod, withHostNetwork } from "../../daemons/pod/movable-pod.ts";
import { withContainers } from "../../daemons/pod/other-program.ts";
import { spreadOverNodes } from "../../daemons/pod/placement.ts";
import {
  changedProbe,
  daemonFlags,
  daemonSecurity,
  imageOf,
  keyringVolume,
  lastMessage,
  unconfinedSecurity,
} from "../../daemons/pod/pod-parts.ts";
import type { ChildDaemons } from "../../reconciler/child-daemons/child-daemons.ts";
import { rgwType } from "./daemon-type.ts";
import drainScript from "./drain.sh";
import {
  flagsOf,
  frontendsOf,
  listenPorts,
  opsLogFile,
  protocolOptionsOf,
  type ServedZone,
} from "./flags.ts";
import { hashOf, keystonePassword, vaultFilesOf } from "./inputs.ts";
import opsLogScript from "./ops-log.sh";
import type { StoreReason } from "./reasons.ts";
import type { Replacement } from "./replacement.ts";
import rgwScript from "./rgw.sh";

/** What the RGWs' Deployment needs besides the spec. */
export interface GatewayInputs extends ServedZone {
  /** See `SecretInputs`. */
  readonly filesHash: string;
  /** Undefined where only the Pods' template matters. */
  readonly replacement?: Replacement | undefined;
}

/** How the frame finds the RGWs of each CephObjectStore; `rgwDeployment` builds them. */
export const rgwDaemons: Readonly<Omit<ChildDaemons<CephObjectStore, StoreReason>, "deployment">> =
  {
    kind: CephObjectStore,
    type: rgwType,
    plural: "RGWs",
    reasons: { noImage: "WaitingForDaemons", starting: "StartingRGWs", updating: "UpdatingRGWs" },
    ids: (store) => [nameOf(store)],
    labels: (store) => ({ [storeLabel]: nameOf(store) }),
    keyring: names.keyring,
  };

/** The major version of an image. */
export function majorOf({ label }: BuiltImage): number {
  return Number.parseInt(label, 10);
}

function labelsOf(
  { namespace, operatorNamespace }: DaemonContext,
  id: string,
): Record<string, string> {
  return daemonLabels({
    namespace,
    clusterName: id,
    plural: "cephobjectstores",
    operatorNamespace,
    type: rgwType,
    id,
  });
}

/** The Deployment of all RGWs of a store. The context's owner is the CephObjectStore. */
export function rgwDeployment(
  given: DaemonContext,
  store: CephObjectStore,
  inputs: GatewayInputs,
  image: BuiltImage,
): Named<Deployment> {
  const id = nameOf(store);
  const gateway = gatewayOf(store);
  const context = withHostNetwork(given, gateway.hostNetwork);
  const { hostNetwork } = context.spec.network;
  const peers = daemonSelector(rgwType, context.namespace, id);
  const { settings, pod } = movablePod(gateway, peers);
  const mounted = volumesOf(store);
  // Vault's injector needs the token of a service account, and Vault's roles for RGW name Rook's
  const hasVaultAgent = Object.keys(settings.annotations).some((name) =>
    name.startsWith("vault.hashicorp.com/"),
  );
  // a second Pod on another node might wait for such a volume for ever
  const hasClaim = mounted.some(({ volume }) => volume.persistentVolumeClaim !== undefined);
  const deployment = daemonDeployment(context, {
    type: rgwType,
    id,
    name: names.deployment(id),
    image,
    instances: instancesOf(store),
    startsFirst: inputs.replacement?.startsFirst !== false && !hasClaim,
    fewestServing: inputs.replacement?.fewestServing,
    minReadySeconds: inputs.replacement?.overlapSeconds,
    labels: labelsOf(context, id),
    podLabels: hostNetwork ? onHostsLabel : {},
    annotations: { [settingsAnnotation]: settingsHash(store, inputs.filesHash, image) },
    settings,
    probes: {},
    pod: {
      ...pod,
      affinity: affinityOf(pod.affinity, peers, hostNetwork),
      ...(hasVaultAgent && {
        serviceAccountName: "rook-ceph-rgw",
        automountServiceAccountToken: true,
      }),
      // 25 s for its clients, and 30 s in which Ceph 20 may end its background work; the others wait
      // for an RGW that was killed
      terminationGracePeriodSeconds: 60,
    },
    script: rgwScript,
    container: {
      ...commandOf(context, store, inputs, majorOf(image)),
      volumeMounts: mounted.map(({ volume, mountPath }) => ({ name: volume.name, mountPath })),
    },
    volumes: mounted.map(({ volume }) => volume),
  });
  const sidecars = gateway.opsLogSidecar ? [opsLog(context, image, gateway.opsLogSidecar)] : [];
  return withContainers(deployment, (usual) => ({
    containers: [{ ...usual, ...servingOf(store, hostNetwork, majorOf(image)) }, ...sidecars],
  }));
}

const settingsAnnotation = "ceph.rook.io/settings-hash";

const settingsHash = (store: CephObjectStore, filesHash: string, image: BuiltImage) =>
  hashOf([filesHash, protocolOptionsOf(store, majorOf(image))]);

/**
 * Whether a certificate, a token or an option that RGWs read only when they start has changed.
 * False for Rook's RGWs, which record none.
 */
export function hasOldSettings(
  store: CephObjectStore,
  filesHash: string,
  deployment: Deployment,
): boolean {
  const image = imageOfDeployment(deployment);
  const recorded = deployment.spec?.template.metadata?.annotations?.[settingsAnnotation];
  return (
    image !== undefined &&
    recorded !== undefined &&
    recorded !== settingsHash(store, filesHash, image)
  );
}

const onHostsLabel = { "ceph.rook.io/host-network": "true" } as const;

/**
 * An RGW on the host network keeps all others off its node. One in the Pod network repeats that
 * rule for itself: else the scheduler would not notice for 5 minutes that its predecessor on the
 * host network has ended.
 */
function affinityOf(
  given: Affinity | undefined,
  peers: Record<string, string>,
  hostNetwork: boolean,
): Affinity {
  if (hostNetwork) return spreadOverNodes(given, peers, true);
  return spreadOverNodes(spreadOverNodes(given, peers, false), { ...peers, ...onHostsLabel }, true);
}

function commandOf(
  context: DaemonContext,
  store: CephObjectStore,
  zone: ServedZone,
  major: number,
): Pick<Container, "args" | "env"> {
  const isLocal = major >= 20 && gatewayOf(store).readAffinity?.type === "localize";
  const flags = Object.entries(flagsOf(store, zone, major)).map(
    ([name, value]) => `--${name.replaceAll("_", "-")}=${value}`,
  );
  return {
    args: [
      ...daemonFlags(context, names.entity(nameOf(store)).replace(/^client\./, "")),
      "--foreground",
      // tells the RGWs apart in Ceph's dashboard
      "--host=$(POD_NAME)",
      ...flags.map(escapeReferences),
    ],
    env: [
      {
        name: "RGW_FRONTENDS",
        value: escapeReferences(frontendsOf(store, context.spec.network.hostNetwork)),
      },
      ...(isLocal ? [{ name: "RGW_IS_LOCAL", value: "true" }] : []),
    ],
  };
}

/**
 * An RGW listens once it has opened its zone, and is ready while it answers. Any status counts: an
 * RGW that throttles or reports an error of Ceph would otherwise leave its clients to the others.
 * There is no liveness probe, because a restart does not help an RGW that waits for OSDs.
 */
function servingOf(
  store: CephObjectStore,
  hostNetwork: boolean,
  major: number,
): Pick<Container, "startupProbe" | "readinessProbe" | "lifecycle"> {
  const { http, https } = listenPorts(store, hostNetwork);
  const url = http === undefined ? `https://localhost:${https}/` : `http://localhost:${http}/`;
  const given = store.spec.healthCheck;
  const times = { timeoutSeconds: 5, successThreshold: 1 };
  const startupProbe = changedProbe(given?.startupProbe, {
    ...times,
    periodSeconds: 1,
    failureThreshold: rgwType.startupFailures * 5,
    tcpSocket: { port: http ?? https ?? 0 },
  });
  const readinessProbe = changedProbe(given?.readinessProbe, {
    ...times,
    periodSeconds: 5,
    failureThreshold: 3,
    exec: {
      command: [
        "curl",
        "--silent",
        "--show-error",
        "--insecure",
        "--noproxy",
        "*",
        "--output",
        "/dev/null",
        url,
      ],
    },
  });
  const ports = [http, https].flatMap(
    (port) => port?.toString(16).toUpperCase().padStart(4, "0") ?? [],
  );
  // From Ceph 20 on, an RGW finishes its running requests itself (rgw_graceful_stop). It only has to
  // stay until Services send it no new connections.
  const drain =
    major >= 20 ? ["sleep", "5"] : ["/bin/bash", "-c", drainScript, "drain", ports.join("|")];
  return {
    ...(startupProbe && { startupProbe }),
    ...(readinessProbe && { readinessProbe }),
    lifecycle: { preStop: { exec: { command: drain } } },
  };
}

const opsLogMount = { name: "ops-log", mountPath: "/var/log/rgw" } as const;

function opsLog(
  context: DaemonContext,
  { image }: BuiltImage,
  { resources }: { readonly resources?: Container["resources"] },
): Container {
  return {
    name: "ops-log",
    ...imageOf(context, image),
    command: ["/bin/bash", "-c", opsLogScript, "ops-log", opsLogFile],
    ...lastMessage,
    securityContext: context.hostAccess?.privileged ? unconfinedSecurity : daemonSecurity,
    volumeMounts: [opsLogMount],
    ...(resources && Object.keys(resources).length > 0 ? { resources } : {}),
  };
}

function volumesOf(
  store: CephObjectStore,
): { readonly volume: Volume; readonly mountPath: string }[] {
  const id = nameOf(store);
  const { caBundleRef, opsLogSidecar, additionalVolumeMounts = [] } = gatewayOf(store);
  const keyring = keyringVolume(names.keyring(id));
  const secret = (name: string, secretName: string | null | undefined, mountPath: string) =>
    secretName ? [{ volume: { name, secret: { secretName, defaultMode: 0o444 } }, mountPath }] : [];
  const vaults = vaultsOf(store).flatMap((vault) => {
    const sources = vaultFilesOf(vault).map(({ secret: name, key, file }) => ({
      secret: { name, items: [{ key, path: file }] },
    }));
    const volume = { name: `vault-${vault.use}`, projected: { defaultMode: 0o400, sources } };
    return sources.length === 0 ? [] : [{ volume, mountPath: `/etc/vault/given/${vault.use}` }];
  });
  return [
    { volume: keyring.volume, mountPath: keyring.mount.mountPath },
    {
      volume: {
        name: "mime-types",
        configMap: { name: names.mimeTypes(id), optional: true, defaultMode: 0o444 },
      },
      mountPath: "/etc/ceph/rgw",
    },
    ...secret("rook-ceph-rgw-cert", tlsSecretOf(store), "/etc/ceph/private"),
    ...secret("ca-bundle", caBundleRef, "/etc/ceph/rgw-ca-bundle"),
    ...secret(
      "keystone",
      store.spec.auth?.keystone?.serviceUserSecretName,
      keystonePassword.folder,
    ),
    ...vaults,
    ...(vaults.length > 0
      ? [{ volume: { name: "vault", emptyDir: { medium: "Memory" } }, mountPath: "/etc/vault/rgw" }]
      : []),
    ...(opsLogSidecar
      ? [{ volume: { name: opsLogMount.name, emptyDir: {} }, mountPath: opsLogMount.mountPath }]
      : []),
    ...additionalVolumeMounts.map(({ subPath, volumeSource }, index) => ({
      volume: { ...volumeSource, name: `additional-${index}` },
      mountPath: `/var/rgw/${subPath}`,
    })),
  ];
}

/**
 * The Service in front of a store's RGWs. It follows the network of their present Deployment, whose
 * change may wait for the OSDs.
 */
export function rgwService(
  context: DaemonContext,
  store: CephObjectStore,
  deployment: Deployment | undefined,
  replacement?: Replacement,
): Service {
  const id = nameOf(store);
  const { port, securePort, service, hostNetwork } = gatewayOf(store);
  const isOnHosts = deployment
    ? deployment.spec?.template.spec?.hostNetwork === true
    : (hostNetwork ?? context.spec.network.hostNetwork);
  const { http, https } = listenPorts(store, isOnHosts);
  const portOf = (
    name: string,
    outer: number | null | undefined,
    targetPort: number | undefined,
  ) => (outer && targetPort ? [{ name, port: outer, protocol: "TCP", targetPort }] : []);
  const annotations = service?.annotations ?? {};
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      ...ownedBy(context, names.service(id), { ...service?.labels, ...labelsOf(context, id) }),
      ...(Object.keys(annotations).length > 0 ? { annotations } : {}),
    },
    spec: {
      selector: { ...daemonSelector(rgwType, context.namespace, id), ...replacement?.successors },
      ports: [...portOf("http", port, http), ...portOf("https", securePort, https)],
      ...(service?.trafficDistribution && { trafficDistribution: service.trafficDistribution }),
    },
  };
}

/** Evictions take one RGW at a time. Like Rook, undefined for a single one. */
export function rgwBudget(
  context: DaemonContext,
  store: CephObjectStore,
): PodDisruptionBudget | undefined {
  const minAvailable = instancesOf(store) - 1;
  if (minAvailable < 1) return undefined;
  const selected = { rgw: nameOf(store) };
  return budgetOf(context, {
    name: names.budget(nameOf(store)),
    labels: { app: rgwType.app, rook_cluster: context.namespace, ...selected },
    selected,
    allowed: { minAvailable },
  });
}

/** The Secret with the keys of the operator's user. */
export function adminOpsSecret(
  context: DaemonContext,
  store: CephObjectStore,
  { accessKey, secretKey }: S3Keys,
): Secret {
  const metadata = ownedBy(context, adminOpsSecretOf(store), {
    app: rgwType.app,
    rook_cluster: context.namespace,
    [storeLabel]: nameOf(store),
  });
  return rookSecret(metadata, { accessKey, secretKey });
}
