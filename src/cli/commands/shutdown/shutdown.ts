import {
  deleteStored,
  isKubeError,
  keyOf,
  missingRight,
  monotonicMs,
  Node,
  Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import { unlessKubeError } from "../../../operator/api/if-installed.ts";
import { setOsdFlag } from "../../../operator/ceph/commands/osd.ts";
import { failureOf } from "../../../operator/ceph/or-undefined.ts";
import { mapSomeAtOnce } from "../../../operator/daemons/in-portions.ts";
import { names } from "../../../operator/daemons/names.ts";
import { SettingsError } from "../../frame/read-flags.ts";
import { poll } from "../../waiting/poll.ts";
import {
  decideShutdown,
  hasTaint,
  lineOf,
  type Memory,
  type Plan,
  shutdownTaint,
} from "./decide.ts";
import { awaitedUses, sortClients } from "./decide-unmounted.ts";
import {
  explainClaims,
  explainMounts,
  explainNfsUsers,
  explainObstacles,
  explainOthers,
  explainPlan,
  explainStaying,
  explainUnconfirmed,
  explainUses,
  explainWebhooks,
  sayAll,
  saySilent,
} from "./explain.ts";
import { webhooksOnNodes } from "./node-webhooks.ts";
import { type Home, observe, observeHomes, type Seen } from "./observe.ts";
import { observeClients } from "./observe-clients.ts";
import { recordIn, writeRecord } from "./record.ts";
import { exits, repeat, type Tools } from "./tools.ts";

/** What the user has asked for. */
export interface ShutdownOptions {
  readonly timeoutMs: number;
  /** Whether Pods without a controller may end. */
  readonly isForced: boolean;
  /** Whether to delete a Pod whose eviction is refused. */
  readonly ignoresBudgets: boolean;
  readonly isDryRun: boolean;
}

/** One run of the command. */
interface Run extends Tools, ShutdownOptions {
  /** The namespaces in which it has written or found its record. */
  readonly begun: Set<string>;
  /** Those in which it has created it. */
  readonly created: Set<string>;
  /** In how many rounds it has evicted Pods of each `lineOf`. */
  readonly evictions: Map<string, number>;
}

/**
 * A Pod may have been on its way to the node before the cordon, so only its second successor proves
 * that nothing keeps it off.
 */
const mostEvictions = 2;
/** Milliseconds in which an operator that runs shows the shutdown in the status. */
const confirmedAfterMs = 10_000;

/**
 * Prepares all nodes for a power-off. Each round follows from Kubernetes, Ceph and the records, so
 * a run that was killed is simply repeated. Resolves to the exit code.
 *
 * @throws SettingsError, KubeError
 */
export async function shutDown(
  tools: Tools & { readonly confirm: () => Promise<boolean> },
  options: ShutdownOptions,
): Promise<number> {
  const { say, clock } = tools;
  const run: Run = {
    ...tools,
    ...options,
    begun: new Set(),
    created: new Set(),
    evictions: new Map(),
  };
  const timeIsUp = `the time is up after ${options.timeoutMs / 1000} s`;
  const deadline = monotonicMs(clock) + options.timeoutMs;
  const look = await observeInTime(run);
  if (look === undefined) return giveUp(run, `${timeIsUp}, and nothing was changed`);
  const { seen: first, webhooks } = look;
  // the time of the question does not count
  const leftMs = deadline - monotonicMs(clock);
  if (first.clusters.length === 0)
    throw new SettingsError("there is no CephCluster in this Kubernetes");
  const plan = decideShutdown(first, memoryOf(run));
  for (const line of [...explainPlan(first, plan), ...explainWebhooks(webhooks)]) say(line);
  const obstacles = obstaclesTo(run, plan);
  if (obstacles.length > 0)
    throw new SettingsError(`nothing was changed: ${obstacles.join("; and ")}`);
  if (options.isDryRun) return exits.done;
  if (!(await tools.confirm())) return exits.declined;

  const begunAt = monotonicMs(clock);
  let { clusters } = first;
  let end = { others: [] as string[], staying: [] as string[] };
  const isOver = await repeat(tools, leftMs, async () => {
    const seen = await observe(tools);
    clusters = seen.clusters;
    const left = decideShutdown(seen, memoryOf(run));
    const waits = [
      ...(await act(run, seen, left)),
      ...explainUses(awaitedUses(seen, left)),
      ...explainNfsUsers(left.users),
      ...silenceOf(seen),
    ];
    if (waits.length > 0) return waits;
    const { mounts, others } = sortClients(
      seen,
      left,
      (await Promise.all(seen.clusters.map(observeClients))).flat(),
    );
    end = { others: explainOthers(others), staying: explainStaying(left.users) };
    return explainMounts(mounts);
  });
  if (isOver)
    for (const line of [
      ...explainUnconfirmed(
        first,
        await unconfirmed(tools, begunAt + Math.min(confirmedAfterMs, leftMs)),
      ),
      ...end.others,
    ])
      say(line);
  const endangered = clusters.filter(({ claims }) => claims.endangered.length > 0);
  const reasonsToStayOn = [...explainClaims(endangered), ...(isOver ? end.staying : [timeIsUp])];
  if (reasonsToStayOn.length > 0) return giveUp(run, reasonsToStayOn.join("; and "));
  say(
    "All volumes are unmounted. The nodes may go off now, in any order. When they are on again, run: jackdaw start",
  );
  return exits.done;
}

interface FirstLook {
  readonly seen: Seen;
  readonly webhooks: readonly string[];
}

/** Undefined if the API server gives no answer in time. */
async function observeInTime(run: Run): Promise<FirstLook | undefined> {
  const looks: FirstLook[] = [];
  await repeat(run, run.timeoutMs, async () => {
    const [seen, webhooks] = await Promise.all([observe(run), webhooksOnNodes(run.kube)]);
    looks.push({ seen, webhooks });
    return [];
  });
  return looks[0];
}

function memoryOf({ evictions, created }: Run): Memory {
  return {
    created,
    returning: new Set(
      [...evictions].flatMap(([line, count]) => (count < mostEvictions ? [] : line)),
    ),
  };
}

function giveUp({ say }: Run, why: string): number {
  say(`The shutdown is NOT complete: ${why}.`);
  say(
    "A node that goes off now may hang, or lose data. Run the command again to continue, or undo it with: jackdaw start",
  );
  return exits.unfinished;
}

function obstaclesTo({ isForced, ignoresBudgets }: Run, { unowned, budgets }: Plan): string[] {
  return explainObstacles({
    unowned: isForced ? [] : unowned,
    budgets: ignoresBudgets ? [] : budgets,
  });
}

function silenceOf({ clusters }: Seen): string[] {
  return clusters.flatMap((cluster) =>
    cluster.state.type === "silent" ? saySilent(cluster, cluster.state.words) : [],
  );
}

/**
 * Carries out the plan, and returns why another round has to follow. The flag comes early, because
 * the power may fail at any time.
 */
async function act(run: Run, seen: Seen, plan: Plan): Promise<string[]> {
  const { kube, begun } = run;
  const isOvertaken = ({ namespace, record }: Home) =>
    begun.has(namespace) && (record && recordIn(record).phase) !== "shutdown";
  if (seen.clusters.some(isOvertaken))
    throw new SettingsError(
      `the shutdown has ended: jackdaw start has begun, or ConfigMap ${names.shutdown} was deleted`,
    );
  for (const { namespace, record } of seen.clusters)
    if (record === undefined) run.created.add(namespace);
  for (const { cluster, record } of plan.records)
    await writeRecord(kube, cluster.namespace, record, cluster.record);
  for (const { namespace } of seen.clusters) begun.add(namespace);

  const waits: string[] = [];
  for (const { state } of plan.withoutNoout) {
    const failure =
      state.type === "answered"
        ? await failureOf(setOsdFlag(state.ceph, "noout", true))
        : undefined;
    if (failure !== undefined) waits.push(failure.message);
  }
  await mapSomeAtOnce(plan.open, (node) => close(run, node, plan.tolerant.length > 0));
  const due = plan.leaving.filter((pod) => !plan.deferred.includes(pod));
  const allowed = run.isForced ? due : due.filter((pod) => !plan.unowned.includes(pod));
  const refusals = await mapSomeAtOnce(allowed, (pod) => stop(run, pod));
  for (const line of new Set(
    allowed.filter((_, index) => refusals[index] === undefined).map(lineOf),
  ))
    run.evictions.set(line, (run.evictions.get(line) ?? 0) + 1);
  return [
    ...waits,
    // a Pod may have come to such a node since the Pods were read
    ...(plan.open.length === 0
      ? []
      : [`the scheduler has yet to leave ${sayAll("node", plan.open)} alone`]),
    ...obstaclesTo(run, plan),
    ...refusals.filter((refusal) => refusal !== undefined).slice(0, 3),
  ];
}

function close({ kube }: Run, node: Stored<Node>, needsTaint: boolean): Promise<unknown> {
  if (!needsTaint || hasTaint(node))
    return kube.mergePatch(Node, keyOf(node), { spec: { unschedulable: true } });
  // a patch replaces the whole list, so it must be the current one
  const spec = { unschedulable: true, taints: [...(node.spec?.taints ?? []), shutdownTaint] };
  return kube.mergePatch(Node, keyOf(node), {
    metadata: { resourceVersion: node.metadata.resourceVersion },
    spec,
  });
}

/** Resolves to the refusal, if there is one. Also a Pod that is deleted gets its time to end. */
async function stop(
  { kube, evict, ignoresBudgets }: Run,
  pod: Stored<Pod>,
): Promise<string | undefined> {
  try {
    await unlessKubeError(evict(pod), "notFound");
  } catch (error) {
    // a webhook or a namespace that is being deleted refuses only this Pod, and must not keep the
    // others running
    if (!isKubeError(error) || missingRight(error) !== undefined) throw error;
    const isOfBudget = error.code === "tooManyRequests" || error.code === "serverError";
    if (!ignoresBudgets || !isOfBudget) return error.message;
    await unlessKubeError(deleteStored(kube, Pod, pod), "conflict");
  }
  return undefined;
}

/**
 * The clusters that no operator leaves alone, as far as their status shows. All is unmounted by
 * now, so no failure here changes the result.
 */
async function unconfirmed(tools: Tools, until: number): Promise<Home[]> {
  const { clock } = tools;
  const isConfirmed = ({ clusters }: Home) =>
    clusters.some(({ status }) =>
      status?.conditions?.some(({ reason }) => reason === "NotReconciled"),
    );
  return poll(clock, {
    look: async () => {
      const homes = (await unlessKubeError(observeHomes(tools))) ?? [];
      return homes.filter((home) => !isConfirmed(home));
    },
    isDone: (homes) => homes.length === 0,
    pauseMs: 1000,
    timeoutMs: until - monotonicMs(clock),
  });
}
