// Daemons whose previous Pods may still run on a node that is not Ready. The operator ends the fight
// of two mgrs or MDSs within a minute, so one lasts only if the operator is away or may not act.

import type { Deployment, Node, Pod, Stored } from "../../../library/kube/index.ts";
import { filesystemLabel } from "../../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { filesystemIn, isServed } from "../../../operator/ceph/commands/fs.ts";
import { parseStamp } from "../../../operator/ceph/stamp.ts";
import { isLeftBehind, isOnReadyNode } from "../../../operator/daemons/keys/former-process.ts";
import { labelled, selectedBy } from "../../../operator/daemons/lookups.ts";
import { isReady, presentPods, timeOf } from "../../../operator/daemons/pod/pods.ts";
import { advise } from "../../../operator/daemons/trouble/advice.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import { type Topic, topicOfObject } from "../topics.ts";
import { claimsOfFilesystems } from "./claims.ts";

/** Milliseconds after its creation within which a successor serves. */
const servesWithinMs = 120_000;
/** Milliseconds without a change of its map that show that a file system's MDSs do not fight. */
const calmMs = 15_000;

export function doubledDaemonProblems(seen: Observed): Problem[] {
  const rivals = (type: string) =>
    labelled(seen.deployments, "app", `rook-ceph-${type}`).flatMap(
      (each) => rivalsOf(each, { pods: seen.workloads.pods, nodes: seen.nodes }) ?? [],
    );
  const isOverdue = ({ successor }: Rivals) =>
    seen.now - (timeOf(successor.metadata.creationTimestamp) ?? seen.now) >= servesWithinMs;
  return [
    ...rivals("mds")
      .filter(isOverdue)
      .flatMap((each) => mdsFight(seen, each)),
    ...rivals("mgr")
      .filter(isOverdue)
      .flatMap((each) => mgrFight(seen, each)),
    ...rivals("nfs").map(evictedServer),
  ];
}

/** A daemon that may run twice. */
interface Rivals {
  readonly deployment: Stored<Deployment>;
  /** Its deleted Pods on nodes that are not Ready. */
  readonly former: readonly Stored<Pod>[];
  /** Its Pod on a Ready node. */
  readonly successor: Stored<Pod>;
}

/** Undefined if the daemon has no former Pod or no successor. */
function rivalsOf(
  deployment: Stored<Deployment>,
  { pods, nodes }: { readonly pods: readonly Stored<Pod>[]; readonly nodes: readonly Node[] },
): Rivals | undefined {
  const former = selectedBy(pods, deployment).filter((pod) => isLeftBehind(pod, nodes));
  const successor = presentPods(pods, deployment).find((pod) => isOnReadyNode(pod, nodes));
  if (former.length === 0 || successor === undefined) return undefined;
  return { deployment, former, successor };
}

const nodeOf = ({ former }: Rivals) => former[0]?.spec?.nodeName ?? "";
const idOf = ({ deployment }: Rivals) => deployment.metadata.labels?.["ceph_daemon_id"] ?? "";

const helpToEnd = (node: string) => [
  advise(`bring the kubelet of ${node} back, which then ends the Pod, or power ${node} off`),
];

function fight(type: "mgr" | "mds", rivals: Rivals) {
  const node = nodeOf(rivals);
  return {
    code: "DaemonRunsTwice",
    summary: `Node ${node} is not ready, but seems to still run ${type} ${idOf(rivals)}`,
    detail: "two daemons of one name displace each other, so neither serves",
    help: helpToEnd(node),
    explains: [type, topicOfObject(rivals.successor)] satisfies Topic[],
  } as const;
}

function mdsFight(seen: Observed, rivals: Rivals): Problem[] {
  const name = rivals.deployment.metadata.labels?.[filesystemLabel] ?? "";
  const fsMap = seen.ceph.type === "answered" ? seen.ceph.checks.fsMap : undefined;
  const map = fsMap && filesystemIn(fsMap, name)?.mdsmap;
  const isRestless = seen.now - (parseStamp(map?.modified ?? "") ?? 0) < calmMs;
  if (map === undefined || isServed(map) || !isRestless) return [];
  return [
    { ...fight("mds", rivals), severity: "outage", claims: claimsOfFilesystems(seen, [name]) },
  ];
}

function mgrFight({ ceph }: Observed, rivals: Rivals): Problem[] {
  const lacksMgr = ceph.type === "answered" && !ceph.health.status.mgrmap.available;

  return lacksMgr && isReady(rivals.successor)
    ? [{ ...fight("mgr", rivals), severity: "fault" }]
    : [];
}

/** A new NFS server ends the CephFS sessions of the previous one, which keeps its connections. */
function evictedServer(rivals: Rivals): Problem {
  const node = nodeOf(rivals);
  return {
    severity: "warning",
    code: "DaemonRunsTwice",
    summary: `Node ${node} is not ready, and may still run NFS server ${idOf(rivals)}`,
    detail: "if it does, the clients that are still connected to it get I/O errors",
    help: helpToEnd(node),
    follows: [`node ${node}`],
  };
}
