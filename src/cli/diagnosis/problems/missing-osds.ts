// OSDs that were never created, or never started. No Deployment shows them, and Rook calls such a
// cluster Ready.

import type { Deployment, Node, Pod, Stored } from "../../../library/kube/index.ts";
import type { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import type { OsdMapEntry } from "../../../operator/ceph/commands/osd.ts";
import { areAllActive } from "../../../operator/ceph/pg-state.ts";
import {
  apps,
  osdOfDeployment,
  prepareFields,
  successorOf,
} from "../../../operator/cluster/for-commands.ts";
import { presenceOf } from "../../../operator/daemons/daemon-state.ts";
import { labelled } from "../../../operator/daemons/lookups.ts";
import { hostnameOf } from "../../../operator/daemons/pod/schedulable-nodes.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { podTroubleOf } from "../../../operator/daemons/trouble/pod-trouble.ts";
import { sayShortly } from "../../../operator/daemons/trouble/trouble.ts";
import { counted, sayObjects } from "../../../operator/text.ts";
import { knowsDaemons } from "../absence.ts";
import { mainContainerOf } from "../involved.ts";
import type { Around, MissingOsds } from "../observe/missing-osds.ts";
import type { Problem } from "../problem.ts";

/** The most lines of the prepare Pods that are shown. */
const mostShown = 8;
/** The most causes that are told, each with its remedy. */
const mostTold = 2;

/** How a prepare Pod has failed, also if a later attempt has completed. */
function failureOf(pod: Stored<Pod>, now: number): string[] {
  const wasKilled =
    pod.status?.containerStatuses?.some(
      ({ lastState }) => lastState?.terminated?.reason === "OOMKilled",
    ) === true;
  if (wasKilled)
    return [
      `Pod ${pod.metadata.name} was OOMKilled: raise or remove ${prepareFields.resources}.limits.memory`,
    ];
  const trouble = podTroubleOf(pod, { now, fields: prepareFields });
  return trouble === undefined
    ? []
    : [
        `Pod ${pod.metadata.name} ${sayShortly(trouble)}${typeof trouble.help === "string" ? `; ${trouble.help}` : ""}`,
      ];
}

/**
 * The entries of `storage.nodes` that match no Node, in words. Rook takes a Node's name or its
 * hostname, whose label a user may choose.
 */
function sayUnknownNodes(
  cluster: CephCluster | undefined,
  nodes: readonly Stored<Node>[],
): string | undefined {
  const { useAllNodes, nodes: entries } = cluster?.spec.storage ?? {};
  const known = new Set(
    nodes.flatMap(({ metadata }) => [metadata.name, ...Object.values(metadata.labels ?? {})]),
  );
  const unknown = (entries ?? []).flatMap(({ name }) => (!name || known.has(name) ? [] : name));
  if (useAllNodes || nodes.length === 0 || unknown.length === 0) return undefined;
  return `spec.storage.nodes lists ${sayObjects(unknown)}, but the Nodes are ${sayObjects(nodes.map(hostnameOf))}`;
}

function sayNoNodes(cluster: CephCluster | undefined): string | undefined {
  const { useAllNodes, nodes, storageClassDeviceSets } = cluster?.spec.storage ?? {};
  return useAllNodes || nodes?.length || storageClassDeviceSets?.length
    ? undefined
    : "spec.storage has neither useAllNodes, nor nodes, nor storageClassDeviceSets";
}

/** At most one problem. */
export function missingOsdProblems({
  missingOsds,
  cluster,
  nodes,
  now,
}: Pick<Around, "cluster" | "nodes"> & {
  readonly missingOsds: MissingOsds | undefined;
  readonly now: number;
}): Problem[] {
  if (missingOsds === undefined) return [];
  const { count, wanted, isLacking, unborn, pods, skipped, haveOsds, short, causes, misfit } =
    missingOsds;
  const has =
    count === 0
      ? "no OSD"
      : `only ${counted(count, "OSD")}${wanted > count ? `, but the spec lists ${wanted}` : ""}`;
  const logs = command`kubectl logs -l app=${apps.prepare} --tail=50`;
  const wipe = haveOsds
    ? "the logs also list the disks of working OSDs as skipped, so leave those alone"
    : "wipe one only if nobody needs its data";
  const ofPods = `an OSD needs a device that exists and that the spec selects, without a file system, partitions or an earlier OSD; ${wipe}. Then restart the operator. For all reasons`;
  const counts = short.map(
    ({ node, devices, osds }) =>
      `${node}: the spec lists ${sayObjects(devices)}, but it has OSDs for only ${osds}`,
  );
  const unknownNodes = sayUnknownNodes(cluster, nodes);
  const failures = pods.flatMap((pod) => failureOf(pod, now));
  const haveCompleted =
    pods.length > 0 && pods.every(({ status }) => status?.phase === "Succeeded");
  const first =
    haveCompleted && failures.length === 0
      ? "the prepare Pods have completed without reporting it: see in their logs what ceph-volume has listed"
      : "fix what has stopped the prepare Pod";
  const ofUnborn = `${first}, and restart the operator. Purge such an OSD only if its disk is gone or wiped`;
  const told =
    unborn.length > 0 || unknownNodes !== undefined || failures.length > 0
      ? []
      : causes.slice(0, mostTold);
  const why =
    unknownNodes ??
    (told.map((each) => `No OSD on ${sayObjects(each.nodes)}: ${each.words}`).join(". ") ||
      sayNoNodes(cluster));
  const ofNames = advise(
    "correct these names: each must be a Node's label kubernetes.io/hostname",
    command`kubectl get nodes -L kubernetes.io/hostname`,
  );
  const ofSpec = advise(
    "choose nodes and devices in spec.storage, or restart the operator if it has them",
  );
  const helpOn = ({ nodes: names, help: steps }: (typeof told)[number]) =>
    steps.map((step, at) =>
      told.length > 1 && at === 0 ? { ...step, text: `${sayObjects(names)}: ${step.text}` } : step,
    );
  const fallback = pods.length === 0 ? ofSpec : advise(ofPods, logs);
  const help =
    unknownNodes === undefined
      ? told.length === 0
        ? [fallback]
        : told.flatMap(helpOn)
      : [ofNames];
  const fewerCopies = advise(
    "for a test on so few OSDs, lower replicated.size of each pool instead; one replica is lost with its disk",
  );
  const isUnexplained =
    failures.length === 0 && (unborn.length > 0 || (!why && skipped.length + counts.length === 0));
  const lack = isLacking ? `Ceph has ${has}` : "Rook has left out a disk of another Ceph cluster";
  return [
    {
      severity: count === 0 || unborn.length > 0 ? "fault" : isLacking ? "warning" : "note",
      code: "OSDsMissing",
      summary:
        unborn.length === 0
          ? lack
          : `Ceph has ${sayObjects(unborn.map((id) => `osd.${id}`))}, whose preparation has not led to a Deployment`,
      detail: [why, misfit].filter((part) => part !== undefined).join(". "),
      evidence: [...failures, ...skipped, ...counts].slice(0, mostShown),
      involves: { containers: isUnexplained ? pods.flatMap(mainContainerOf) : [] },
      help:
        unborn.length > 0
          ? [advise(ofUnborn, logs)]
          : [...help, ...(misfit !== undefined && count >= wanted ? [fewerCopies] : [])],
      explains:
        count - unborn.length < 3 || (misfit !== undefined && told.length > 0)
          ? [
              "placement",
              "devices",
              ...(count === unborn.length ? (["osd", "inactive"] as const) : []),
            ]
          : [],
      follows: ["recovery", "stores"],
    },
  ];
}

/** The OSDs that have run, and that only Ceph knows, as after a restore of etcd. */
export function osdsWithoutDeployment(seen: Around): OsdMapEntry[] {
  const { ceph, deployments } = seen;
  if (ceph.type !== "answered" || !knowsDaemons(seen)) return [];
  return (ceph.checks.osdMap?.osds ?? []).filter(
    ({ osd, up, up_from, state }) =>
      up === 0 &&
      up_from > 0 &&
      !state.some((each) => each === "destroyed" || each === "new") &&
      labelled(deployments, "ceph-osd-id", String(osd)).length === 0,
  );
}

/**
 * The disks of such OSDs may be sound. So this explains Ceph's check for OSDs that are down, which
 * would offer to replace them. Inactive PGs keep their own remedy, which lets pools serve again.
 */
export function osdWithoutDeploymentProblems(seen: Around): Problem[] {
  const osds = osdsWithoutDeployment(seen);
  if (osds.length === 0 || seen.ceph.type !== "answered") return [];
  const arePgsActive = areAllActive(seen.ceph.health.status.pgmap.pgs_by_state);
  return [
    {
      severity: osds.some((osd) => osd.in === 1) ? "fault" : "warning",
      code: "OSDsWithoutDeployment",
      summary: `Ceph has ${sayObjects(osds.map(({ osd }) => `osd.${osd}`))}, for which Kubernetes has no Deployment`,
      help: [
        advise(
          "select the disks in spec.storage again, and wipe none; purge an OSD only if its disk is permanently gone. To see their nodes",
          command`ceph osd tree down`,
        ),
      ],
      explains: arePgsActive ? ["osd"] : [],
      follows: ["recovery", "stores"],
    },
  ];
}

/**
 * The only step for an OSD that Ceph has given up while its Deployment has stayed; undefined for
 * another daemon.
 */
export function helpWithLeftover(
  { ceph, deployments }: Pick<Around, "ceph" | "deployments">,
  deployment: Deployment,
): Advice[] | undefined {
  const osd = osdOfDeployment(deployment);
  if (osd === undefined || ceph.type !== "answered") return undefined;
  const { num_osds, num_up_osds } = ceph.health.status.osdmap;
  const ready = labelled(deployments, "app", apps.osd).filter(
    (each) => presenceOf(each).isUp,
  ).length;
  // the map of a healthy Ceph is not read, and an OSD that crashes is not up
  const isKnown =
    ceph.checks.osdMap?.osds.some(
      ({ osd: id, state }) => id === osd.id && !state.includes("destroyed"),
    ) ??
    (ready !== num_osds || num_up_osds !== num_osds);
  const text = `Ceph no longer has osd.${osd.id}, which was purged or destroyed: delete its Deployment; it returns while its disk is selected and has the old OSD`;
  if (isKnown || num_osds === 0) return undefined;
  return [advise(text, command`kubectl delete deployment ${deployment.metadata.name}`)];
}

/**
 * The only step for a Deployment whose id belongs to another OSD now; undefined for any other. It
 * cannot start, and a removal by that id would hit the other OSD.
 */
export function helpWithReusedId(
  { ceph }: Pick<Around, "ceph">,
  deployment: Deployment,
): Advice[] | undefined {
  const osd = osdOfDeployment(deployment);
  const map = ceph.type === "answered" ? ceph.checks.osdMap : undefined;
  if (osd === undefined || map === undefined || successorOf(osd, map) === undefined)
    return undefined;
  const text = `its Deployment is that of an earlier osd.${osd.id}, and Ceph has given the id to another disk; if you have purged the earlier OSD`;
  return [advise(text, command`kubectl delete deployment ${deployment.metadata.name}`)];
}
