import type {
  Deployment,
  EnvVar,
  Named,
  PersistentVolumeClaim,
  PodSpec,
  Service,
  Volume,
} from "../../../../library/kube/index.ts";
import type { ClaimSettings } from "../../../api/ceph-cluster/mon-defaults.ts";
import { msgr2Port } from "../../../ceph/mon-host.ts";
import type { BuiltImage } from "../../../daemons/image/daemon-images.ts";
import { appLabels, daemonLabels, daemonSelector } from "../../../daemons/labels.ts";
import adminSocketScript from "../../../daemons/pod/admin-socket.py";
import type { BuildContext, DaemonContext } from "../../../daemons/pod/context.ts";
import { daemonDeployment } from "../../../daemons/pod/daemon-deployment.ts";
import { leaveLostNode } from "../../../daemons/pod/leave-lost-node.ts";
import { ownedBy } from "../../../daemons/pod/metadata.ts";
import { spreadOverNodes } from "../../../daemons/pod/placement.ts";
import { daemonFlags, hostFolder, keyringVolume } from "../../../daemons/pod/pod-parts.ts";
import { apps, names, serviceAccounts } from "../../for-steps/names.ts";
import type { PlacedMon } from "../../for-steps/placed-mon.ts";
import { settingsOf } from "../../pods/component-settings.ts";
import { monType } from "../../pods/daemon-types.ts";
import { monPlacementIn } from "../../pods/placement.ts";
import { crushName } from "../../storage/crush-name.ts";
import { clusterExistsKey, initialModulesKey } from "../network/build-endpoints.ts";
import { witnessParts } from "../witness/build.ts";
import bindScript from "./bind-msgr2.sh";
import { dataVolume } from "./claim.ts";
import leaveLastScript from "./leave-last.sh";
import monScript from "./mon.sh";

/** The labels of a mon's objects and of its Pods. */
export function monLabels(context: BuildContext, id: string): Record<string, string> {
  return {
    ...daemonLabels({
      namespace: context.namespace,
      clusterName: context.clusterName,
      operatorNamespace: context.operatorNamespace,
      type: monType,
      id,
    }),
    mon_daemon: "true",
  };
}

/**
 * The Service whose cluster IP is the mon's permanent address in the monmap. `clusterIP` restores
 * the address of a lost Service.
 */
export function monService(
  context: BuildContext,
  { id, port }: Pick<PlacedMon, "id" | "port">,
  clusterIP?: string,
): Service {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: ownedBy(context, names.mon(id), monLabels(context, id)),
    spec: {
      ...(clusterIP === undefined ? {} : { clusterIP }),
      ipFamilies: [context.spec.network.ipFamily],
      // mons have to find each other before any of them is ready
      publishNotReadyAddresses: true,
      selector: daemonSelector(monType, context.namespace, id),
      ports: [
        ...(port === msgr2Port
          ? []
          : [{ name: "tcp-msgr1", port: 6789, protocol: "TCP", targetPort: 6789 }]),
        { name: "tcp-msgr2", port: 3300, protocol: "TCP", targetPort: 3300 },
      ],
    },
  };
}

/**
 * The claim for a mon's data. It has no owner: Kubernetes would delete it with the CephCluster, and
 * without the mons' data all other data of the cluster is lost. The operator deletes it with the
 * mon, or when it destroys the cluster's data.
 */
export function monClaim(
  context: BuildContext,
  id: string,
  { size, storageClassName }: ClaimSettings,
): Named<PersistentVolumeClaim> {
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: names.mon(id), namespace: context.namespace, labels: monLabels(context, id) },
    spec: {
      accessModes: ["ReadWriteOnce"],
      volumeMode: "Filesystem",
      resources: { requests: { storage: size } },
      ...(storageClassName === undefined ? {} : { storageClassName }),
    },
  };
}

/**
 * The mon's Deployment. Its single container creates the store on its first start and then runs the
 * mon and its witness. `isStopped`: it has no Pod.
 */
export function monDeployment(
  context: DaemonContext,
  mon: PlacedMon,
  image: BuiltImage,
  { isStopped = false }: { isStopped?: boolean } = {},
): Named<Deployment> {
  const { spec } = context;
  const keyring = keyringVolume(names.monsKeyring);
  const placement = monPlacementIn(context, mon.zone);
  const isMsgr2Only = mon.port === msgr2Port;
  const witness = witnessParts();
  return daemonDeployment(context, {
    type: monType,
    id: mon.id,
    name: names.mon(mon.id),
    image,
    ...(isStopped ? { replicas: 0 } : {}),
    labels: monLabels(context, mon.id),
    // Rook replaces a mon on a claim that lacks this label
    ...(mon.isOnClaim === true ? { ownLabels: { pvc_name: names.mon(mon.id) } } : {}),
    settings: settingsOf(context, "mon"),
    probes: {
      livenessProbe: spec.healthCheck.livenessProbe.mon,
      startupProbe: spec.healthCheck.startupProbe.mon,
    },
    pod: {
      ...placement,
      affinity: spreadOverNodes(
        placement.affinity,
        appLabels(apps.mon, context.namespace),
        !spec.mon.allowMultiplePerNode,
      ),
      serviceAccountName: serviceAccounts.default,
      ...nodesOf(context, mon, placement.tolerations),
    },
    addressFlag: "--public-bind-addr",
    script: `${isMsgr2Only && !spec.network.hostNetwork ? bindScript : ""}${witness.script}${monScript}`,
    container: {
      args: [
        ...daemonFlags({ ...context, isMsgr2Only }, mon.id),
        "--foreground",
        `--public-addr=${mon.address}`,
        // in stretch mode, a mon cannot join without its location, and serves only OSDs whose
        // bucket has the same name
        ...(spec.mon.stretch && mon.zone
          ? [`--set-crush-location=${spec.mon.stretch.domain}=${crushName(mon.zone)}`]
          : []),
        `--setuser-match-path=/var/lib/ceph/mon/ceph-${mon.id}/store.db`,
      ],
      env: [
        ...monVariables(context, mon),
        ...(mon.isOnClaim === true ? [{ name: "MON_CLAIM", value: names.mon(mon.id) }] : []),
        ...witness.env,
      ],
      // where mons may share a node, the successor of a deleted Pod starts at once, and would find
      // the store locked
      ...(spec.mon.allowMultiplePerNode
        ? {}
        : { lifecycle: { preStop: { exec: { command: ["/bin/bash", "-c", leaveLastScript] } } } }),
      ports: [
        ...(isMsgr2Only ? [] : [{ name: "tcp-msgr1", containerPort: 6789, protocol: "TCP" }]),
        { name: "tcp-msgr2", containerPort: 3300, protocol: "TCP" },
      ],
      volumeMounts: [
        keyring.mount,
        // as with Rook; the top folder of a volume may contain lost+found
        {
          name: dataVolume,
          mountPath: `/var/lib/ceph/mon/ceph-${mon.id}`,
          ...(mon.isOnClaim === true ? { subPath: "data" } : {}),
        },
        witness.mount,
      ],
    },
    volumes: [keyring.volume, volumeOf(context, mon), witness.volume],
  });
}

const volumeOf = ({ spec }: BuildContext, { id, isOnClaim }: PlacedMon): Volume =>
  isOnClaim === true
    ? { name: dataVolume, persistentVolumeClaim: { claimName: names.mon(id) } }
    : hostFolder(dataVolume, `${spec.dataDirHostPath}/mon-${id}/data`);

/** The nodes for a mon's Pod. A mon without a fixed node leaves a lost node. */
function nodesOf(
  { spec }: BuildContext,
  { hostname, zone }: PlacedMon,
  tolerations: PodSpec["tolerations"],
): Pick<PodSpec, "nodeSelector" | "tolerations"> {
  if (hostname !== undefined) return { nodeSelector: { "kubernetes.io/hostname": hostname } };
  const inZone = zone === undefined ? {} : { nodeSelector: { [spec.mon.zoneLabel]: zone } };
  return { ...inZone, tolerations: leaveLostNode(tolerations) };
}

/** The environment from which the mon's script decides how to create a store. */
function monVariables({ fsid }: DaemonContext, { id }: PlacedMon): EnvVar[] {
  const config = (name: string, key: string): EnvVar => ({
    name,
    valueFrom: { secretKeyRef: { name: names.config, key, optional: true } },
  });
  return [
    { name: "MON_ID", value: id },
    { name: "MON_HOST", value: "$(ROOK_CEPH_MON_HOST)" },
    { name: "MON_MEMBERS", value: "$(ROOK_CEPH_MON_INITIAL_MEMBERS)" },
    { name: "FSID", value: fsid },
    { name: "ADMIN_SOCKET", value: adminSocketScript },
    config("CLUSTER_EXISTS", clusterExistsKey),
    config("MGR_MODULES", initialModulesKey),
  ];
}
