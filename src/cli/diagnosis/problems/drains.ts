// Disruption budgets that keep daemons on nodes that are being drained. Only the tool that drains
// hears of them.

import type { Deployment, Pod } from "../../../library/kube/index.ts";
import {
  apps,
  type ClosedBudget,
  remedyForBudget,
} from "../../../operator/cluster/for-commands.ts";
import { appOf, doNotReconcileLabel } from "../../../operator/daemons/labels.ts";
import { boundTo } from "../../../operator/daemons/pod/pods.ts";
import { sayToEndPods } from "../../../operator/daemons/pod/stuck-pods.ts";
import { type Advice, advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { daemonTypes } from "../../../operator/kinds/index.ts";
import { sayAre, sayObjects } from "../../../operator/text.ts";
import type { CephAnswer } from "../observe/ask-ceph.ts";
import type { BlockedDrain } from "../observe/drains.ts";
import type { Observed } from "../observe.ts";
import type { Problem } from "../problem.ts";
import { daemonTopic } from "../topics.ts";

const idOf = ({ metadata }: Pod | Deployment) => metadata.labels?.["ceph_daemon_id"] ?? "";
const typeOf = (pod: Pod) => daemonTypes.find(({ app }) => app === appOf(pod))?.type ?? "Pod";

/**
 * The operator's remedy, unless the daemons that are missing cannot come back while the drain
 * lasts.
 */
function helpWith(
  drain: BlockedDrain,
  deployments: readonly Deployment[],
  ceph: CephAnswer,
): Advice {
  const status = ceph.type === "answered" ? ceph.health.status : undefined;
  const { of, missing, hostnames } = drain;
  const osds = deployments
    .filter((each) => appOf(each) === apps.osd && hostnames.includes(boundTo(each) ?? ""))
    .map(idOf);
  const missesOwnOsds = missing.length > 0 && missing.every((pod) => osds.includes(idOf(pod)));
  // Deleting the Pods would bypass the operator, which checks more than `ceph osd ok-to-stop` does.
  if (of === "osd" && missesOwnOsds)
    return advise(
      "to continue with the drain instead, keep the operator running: it allows the eviction of the node's other OSDs as soon as Ceph can spare them",
    );
  const hasAllMons = status !== undefined && status.quorum.length === status.monmap.num_mons;
  if (of === "mon" && hasAllMons && drain.stuckOn !== undefined)
    return advise(
      `to continue with the drain, end the Pod of the old mon: ${sayToEndPods(drain.stuckOn)}`,
    );
  if (
    of === "mon" &&
    hasAllMons &&
    missing.length > 0 &&
    !missing.some((pod) => status.quorum_names.includes(idOf(pod)))
  )
    return advise(
      "to continue with the drain instead: that mon is not in the monmap, so let it run, or delete its Deployment if the operator does not",
    );
  return advise(`to continue with the drain: ${remedyForBudget(drain, status)}`);
}

/** Only the operator opens a budget that it has closed, as it does before each restart. */
function closedBudgetProblem({ name, of, since }: ClosedBudget, namespace: string): Problem {
  const [daemon, isSafe] =
    of === "mon"
      ? ["a mon", "all mons are in quorum"]
      : ["an OSD", "all OSDs are up and all PGs are active+clean"];
  const patch = JSON.stringify({ spec: { maxUnavailable: 1 } });
  return {
    severity: "warning",
    code: "DrainBlocked",
    summary: `No node with ${daemon} can be drained: PodDisruptionBudget ${name} allows no eviction, and the operator is not running to open it`,
    since,
    help: [
      advise(
        `start the operator; to drain without it, check that ${isSafe}, and then open the PodDisruptionBudget`,
        command`kubectl -n ${namespace} patch poddisruptionbudget ${name} --type=merge -p ${patch}`,
      ),
    ],
    follows: ["shutdown", daemonTopic(of)],
  };
}

/**
 * A warning for each budget, or an effect of the daemons that use it up. Jackdaw's operator itself
 * tells of a budget that none uses up, unless a user has paused the cluster.
 */
export function drainProblems(seen: Observed, isRook: boolean): Problem[] {
  const { drains, closedBudgets, deployments, ceph, cluster, namespace } = seen;
  const isPaused = cluster?.metadata.labels?.[doNotReconcileLabel] !== undefined;
  const isClosed = ({ name }: BlockedDrain) => closedBudgets.some((each) => each.name === name);
  const blocked = drains
    .filter((drain) => drain.missing.length > 0 || ((isRook || isPaused) && !isClosed(drain)))
    .map((drain): Problem => {
      const { name, hostnames, missing } = drain;
      const names = missing.map(
        (pod) => `${typeOf(pod)}${typeOf(pod) === "osd" ? "." : " "}${idOf(pod)}`,
      );
      const why = names.length === 0 ? "" : ` while ${sayAre(names)} not ready`;
      return {
        severity: "warning",
        code: "DrainBlocked",
        summary: `A drain of ${sayObjects(hostnames)} cannot end: PodDisruptionBudget ${name} allows no eviction${why}`,
        help: [],
        lastResort: helpWith(drain, deployments, ceph),
        follows: ["shutdown", ...missing.map((pod) => daemonTopic(typeOf(pod)))],
      };
    });
  return [...closedBudgets.map((each) => closedBudgetProblem(each, namespace)), ...blocked];
}
