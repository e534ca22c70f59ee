import type {
  Affinity,
  Job,
  Named,
  PodSpec,
  ResourceRequirements,
  Volume,
} from "../../../library/kube/index.ts";
import { appLabels } from "../../daemons/labels.ts";
import type { BuildContext } from "../../daemons/pod/context.ts";
import { withHostAccess } from "../../daemons/pod/host-access.ts";
import { jobContainers } from "../../daemons/pod/job-container.ts";
import { leaveLostNode } from "../../daemons/pod/leave-lost-node.ts";
import { ownedBy } from "../../daemons/pod/metadata.ts";
import { nodeObjectName } from "../../daemons/pod/node-object-name.ts";
import {
  daemonSecurity,
  hostFolder,
  imageEnv,
  imageOf,
  lastMessage,
  unconfinedSecurity,
} from "../../daemons/pod/pod-parts.ts";
import { amountOf } from "../../daemons/pod/quota-use.ts";
import { lazyProgram } from "../../scripts/python-program.ts";
import { apps, names, serviceAccounts } from "../for-steps/names.ts";
import { podTemplate, settingsOf } from "../pods/component-settings.ts";
import { placementOf } from "../pods/placement.ts";
import versionScript from "./version.sh";

/**
 * The operator's image is built on Ceph's, so the operator's node may not need to pull it. The term
 * names no node, so the Job stays the same when the operator moves. It names no other namespace
 * either, because a ResourceQuota can refuse Pods with such terms.
 */
const nearOperator: Readonly<NonNullable<Affinity["podAffinity"]>> = {
  preferredDuringSchedulingIgnoredDuringExecution: [
    {
      weight: 100,
      podAffinityTerm: {
        labelSelector: { matchLabels: { app: "rook-ceph-operator" } },
        topologyKey: "kubernetes.io/hostname",
      },
    },
  ],
};

/** A Job that tries the wanted image on one node. */
export interface TrialOptions {
  readonly hostname: string;
  /** Whether it requests as little as it needs, and not what the spec says. */
  readonly isSmall: boolean;
  /** Whether it runs beside the node's first Job, which has failed. */
  readonly isRetry?: boolean;
}

/** The name of a Job that tries the wanted image on one node. */
export function trialName({ hostname, isRetry }: Omit<TrialOptions, "isSmall">): string {
  const prefix = isRetry === true ? `${names.versionJob}-retry` : names.versionJob;
  return nodeObjectName(prefix, hostname);
}

/** Lowers the requests to what the Job needs. A request that is lower already stays. */
function withSmallRequests(given: ResourceRequirements): ResourceRequirements {
  const atMost = (resource: string, most: string) => {
    // a request defaults to the limit
    const asked = given.requests?.[resource] ?? given.limits?.[resource] ?? most;
    return amountOf(asked) < amountOf(most) ? asked : most;
  };
  const small = { cpu: atMost("cpu", "10m"), memory: atMost("memory", "16Mi") };
  return { ...given, requests: { ...given.requests, ...small } };
}

function whereMonsMayRun(context: BuildContext): Partial<PodSpec> {
  const { tolerations, affinity } = placementOf(context, "mon");
  return {
    tolerations: leaveLostNode(tolerations),
    affinity: {
      ...(affinity?.nodeAffinity && { nodeAffinity: affinity.nodeAffinity }),
      podAffinity: nearOperator,
    },
  };
}

/** A node with daemons may be cordoned, or have taints that only its own daemons tolerate. */
function onNode(hostname: string): Partial<PodSpec> {
  return {
    nodeSelector: { "kubernetes.io/hostname": hostname },
    tolerations: [{ operator: "Exists" }],
  };
}

/**
 * The Job that detects the Ceph version in the wanted image, on the node of a trial or where a mon
 * may run. Its Pod's termination message has the result.
 */
export function versionJob(context: BuildContext, trial?: TrialOptions): Named<Job> {
  const labels = appLabels(apps.version, context.namespace);
  const given = settingsOf(context, "cmdreporter").resources;
  const resources = trial?.isSmall === true ? given && withSmallRequests(given) : given;
  const place = trial === undefined ? whereMonsMayRun(context) : onNode(trial.hostname);
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: ownedBy(context, trial === undefined ? names.versionJob : trialName(trial), labels),
    spec: {
      backoffLimit: 0,
      template: podTemplate(context, "cmdreporter", {
        labels,
        spec: {
          ...place,
          serviceAccountName: serviceAccounts.reporter,
          automountServiceAccountToken: false,
          enableServiceLinks: false,
          restartPolicy: "Never",
          containers: [
            {
              name: jobContainers.version,
              ...imageOf(context, context.spec.image),
              command: ["/bin/bash", "-c", versionScript],
              env: [imageEnv(context.spec.image)],
              ...lastMessage,
              securityContext: daemonSecurity,
              ...(resources && { resources }),
            },
          ],
        },
      }),
    },
  };
}

/** Where mons may have their stores. */
export type StorePlace =
  /** `mons` are the cluster's mons; empty if they are unknown. */
  | { readonly type: "node"; readonly hostname: string; readonly mons: readonly string[] }
  | { readonly type: "claim"; readonly mon: string };

const storedReleases = lazyProgram("stored_releases");

/**
 * The Job that reads the release of Ceph from the mon stores in a place. It has
 * the access of a mon, and needs no Secret or ConfigMap, because these may be lost too.
 */
export function storedReleaseJob(
  context: BuildContext,
  fsid: string,
  place: StorePlace,
): Named<Job> {
  const { image } = context.spec;
  const labels = appLabels(apps.storedRelease, context.namespace);
  const { name, mons, placement, volume, mountPath } = accessToStores(context, place);
  const { resources } = settingsOf(context, "cmdreporter");
  const security = context.hostAccess?.privileged ? unconfinedSecurity : daemonSecurity;
  const container = {
    name: jobContainers.storeSearch,
    ...imageOf(context, image),
    command: ["python3", "-c", storedReleases()],
    env: [imageEnv(image), { name: "WANTED", value: JSON.stringify({ fsid, mons }) }],
    ...lastMessage,
    securityContext: withHostAccess(context, security),
    volumeMounts: [{ name: volume.name, mountPath, readOnly: true }],
    ...(resources && { resources }),
  };
  const spec = {
    ...placement,
    serviceAccountName: serviceAccounts.default,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    restartPolicy: "Never",
    containers: [container],
    volumes: [volume],
  };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: ownedBy(context, name, labels),
    spec: { backoffLimit: 0, template: podTemplate(context, "cmdreporter", { labels, spec }) },
  };
}

/** A mon's PVC has the content of its folder in `dataDirHostPath`, so it is mounted as that. */
function accessToStores(context: BuildContext, place: StorePlace) {
  if (place.type === "node")
    return {
      name: nodeObjectName(apps.storedRelease, place.hostname),
      mons: place.mons,
      placement: onNode(place.hostname),
      volume: hostFolder("data-dir", context.spec.dataDirHostPath),
      mountPath: "/data-dir",
    };
  const claimName = names.mon(place.mon);
  const volume: Volume = { name: "data-dir", persistentVolumeClaim: { claimName } };
  return {
    name: `${apps.storedRelease}-pvc-${place.mon}`,
    mons: [place.mon],
    placement: whereMonsMayRun(context),
    volume,
    mountPath: `/data-dir/mon-${place.mon}`,
  };
}
