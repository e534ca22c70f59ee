import { isKubeError } from "../../../library/kube/index.ts";
import { poll } from "../../waiting/poll.ts";
import { judgeStart, type Lack, type Progress, type Restored } from "./decide-start.ts";
import {
  explainInactivePgs,
  explainOsdObstacles,
  explainTroubles,
  sayLacks,
} from "./explain-start.ts";
import { observeStart, type WatchTools } from "./observe-start.ts";

const exits = { done: 0, hindered: 2 } as const;

/** What one look has shown; `failure` if Kubernetes has not shown the cluster. */
type Sight = Progress | { readonly failure: string };

const nextSteps =
  "If Kubernetes has lost PersistentVolumes or bucket claims, continue with: jackdaw recover volumes, and jackdaw recover buckets";

/**
 * Watches the daemons start after a recovery, and says "recovered" only once they serve. Resolves
 * to the exit code: 2 if it can name what keeps them from that, and otherwise 0, also if they are
 * still starting after `timeoutMs`. It changes nothing, so the user may interrupt it.
 */
export async function watchStart(
  tools: WatchTools,
  restored: Restored,
  timeoutMs: number,
): Promise<number> {
  const { say, clock } = tools;
  const { fsid, namespace } = restored;
  const hasMons = `Cluster ${fsid} has its mons and its identity again`;
  if (!restored.hasOperator) {
    say(`${hasMons}, but gets its other daemons only when Rook's operator runs.`);
    say(nextSteps);
    return exits.done;
  }
  say(`${hasMons}. The operator now starts its daemons, also if you interrupt this command.`);
  const last = await watch(tools, restored, timeoutMs);
  const timeIsUp = `The time is up after ${timeoutMs / 1000} s`;
  const goOn = `jackdaw status -n ${namespace} --wait`;
  if ("failure" in last) {
    say(
      `${timeIsUp}, and the command cannot see the daemons: ${last.failure}. Continue with: ${goOn}`,
    );
    return exits.done;
  }
  const causes = [
    ...explainOsdObstacles(last.obstacles, namespace),
    ...explainInactivePgs(last.lacks),
    ...explainTroubles(troublesBesideObstacles(last), clock.now()),
  ];
  if (causes.length > 0) {
    say(`Cluster ${fsid} does NOT serve yet: it is missing ${sayLacks(last.lacks)}.`);
    for (const cause of causes) say(`  - ${cause}`);
    say(`The mons need no further recovery. Remove these obstacles, and then watch with: ${goOn}`);
    return exits.hindered;
  }
  say(
    last.lacks.length === 0
      ? `Cluster ${fsid} is recovered: its OSDs are up, and its file systems serve${restored.without.length > 0 ? ", apart from what --without has left out" : ""}.`
      : `${timeIsUp}, and the cluster still waits for ${sayLacks(last.lacks)}. Watch it with: ${goOn}`,
  );
  say(nextSteps);
  return exits.done;
}

/**
 * Looks until all serves, or a wait is in vain. The troubles of Pods do not end it: a daemon that
 * has failed for lack of mons is restarted only after up to 5 minutes. Nor do inactive PGs, for
 * which Ceph may be making copies.
 */
function watch(tools: WatchTools, restored: Restored, timeoutMs: number): Promise<Sight> {
  const { say, clock } = tools;
  const said = new Set<string>();
  const look = async () => {
    const sight = await lookAtStart(tools, restored);
    const lines = "failure" in sight ? [sight.failure] : sayWaits(sight, clock.now());
    for (const line of lines.filter((each) => !said.has(each))) {
      said.add(line);
      say(`Waiting: ${line}`);
    }
    return sight;
  };
  return poll(clock, { look, isDone: isOver, pauseMs: 5000, timeoutMs });
}

function isOver(sight: Sight): boolean {
  if ("failure" in sight) return false;
  const hasCertainObstacle = sight.obstacles.some(({ type }) => type !== "formerSubnet");
  return hasCertainObstacle || !sight.lacks.some(mayEndByItself);
}

/** No operator starts the MDSs of a file system that has no CephFilesystem. */
const mayEndByItself = (lack: Lack) => lack.type !== "filesystem" || lack.hasObject;

function sayWaits(progress: Progress, now: number): string[] {
  if (isOver(progress)) return [];
  const lacks = `the cluster is missing ${sayLacks(progress.lacks)}`;
  return [
    lacks,
    ...explainInactivePgs(progress.lacks),
    ...explainTroubles(troublesBesideObstacles(progress), now),
  ];
}

/** For an OSD on a renamed node, the diagnosis of its Pod would ask for the former node. */
function troublesBesideObstacles({ troubles, obstacles }: Progress): Progress["troubles"] {
  const explained = obstacles.filter(({ type }) => type !== "formerSubnet");
  return troubles.filter(({ object }) => !explained.some(({ osd }) => object === `osd.${osd.id}`));
}

async function lookAtStart(tools: WatchTools, restored: Restored): Promise<Sight> {
  try {
    const start = await observeStart(tools, restored.namespace);
    return start ? judgeStart(start, restored) : { failure: "the CephCluster is gone" };
  } catch (error) {
    // the recovery itself has succeeded, so this must not look like its failure
    if (!isKubeError(error)) throw error;
    return { failure: error.message };
  }
}
