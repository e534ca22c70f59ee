import {
  ConfigMap,
  deleteStored,
  isKubeError,
  keyOf,
  monotonicMs,
  Node,
  type Stored,
} from "../../../library/kube/index.ts";
import { setOsdFlag } from "../../../operator/ceph/commands/osd.ts";
import { mapSomeAtOnce } from "../../../operator/daemons/in-portions.ts";
import { names } from "../../../operator/daemons/names.ts";
import { SettingsError } from "../../frame/read-flags.ts";
import { hasTaint, newLacks, shutdownTaint } from "./decide.ts";
import { sayAll, sayLacks, saySilent } from "./explain.ts";
import { askCeph, type Home, observeHomes } from "./observe.ts";
import { recordIn, type ShutdownRecord, writeRecord } from "./record.ts";
import { exits, repeat, type Tools } from "./tools.ts";

/** What the user has asked for. */
export interface StartOptions {
  readonly timeoutMs: number;
  /** Whether to end the shutdown without what Ceph lacks. */
  readonly isForced: boolean;
}

const serverStartMs = 60_000;

type ShutHome = Home & { readonly record: Stored<ConfigMap> };

/**
 * Undoes a shutdown, and only that. It outlasts an API server that is still starting, and a run
 * that was killed is simply repeated. Resolves to the exit code.
 *
 * @throws SettingsError, KubeError
 */
export async function start(tools: Tools, { timeoutMs, isForced }: StartOptions): Promise<number> {
  const begun = new Set<string>();
  const round = async () => {
    const found = (await observeHomes(tools)).filter(
      (home): home is ShutHome => home.record !== undefined,
    );
    if (
      found.some(
        ({ namespace, record }) => begun.has(namespace) && recordIn(record).phase !== "starting",
      )
    )
      throw new SettingsError("the start has ended: jackdaw shutdown has begun again");
    const homes = await begin(tools, found);
    for (const { namespace } of homes) begun.add(namespace);
    // Ceph's Pods, and all that they need, may wait for a node
    if (homes.length > 0) await openNodes(tools, homes);
    // from now on a cordon is a person's, also for the next run
    const opened = await change(tools, homes, { nodes: [] });
    return (await Promise.all(opened.map((home) => finish(tools, home, isForced)))).flat();
  };
  const isOver = await repeat(tools, timeoutMs, whileServerStarts(tools, round));
  if (!isOver) {
    tools.say(
      `The start is NOT complete: the time is up after ${timeoutMs / 1000} s. To see why, run: jackdaw status`,
    );
    tools.say(
      "Run the command again to wait longer. With --force it ends the shutdown immediately, and Ceph and the operator replace what is missing.",
    );
    return exits.unfinished;
  }
  tools.say(begun.size === 0 ? "No cluster is shut down." : "The shutdown has ended.");
  return exits.done;
}

/**
 * An API server that is starting refuses requests until it has read tokens, roles and CRDs. Only a
 * refusal that lasts is an error.
 */
function whileServerStarts(
  { clock }: Tools,
  round: () => Promise<string[]>,
): () => Promise<string[]> {
  let refusedSince: number | undefined;
  return async () => {
    const before = refusedSince;
    refusedSince = undefined;
    try {
      return await round();
    } catch (error) {
      if (!isKubeError(error, "unauthorized", "forbidden", "notFound")) throw error;
      refusedSince = before ?? monotonicMs(clock);
      if (monotonicMs(clock) - refusedSince >= serverStartMs) throw error;
      return [error.message];
    }
  };
}

/**
 * Notes in the records that the start has begun. The API server fails that write while a webhook
 * for ConfigMaps does not answer, and the Pods of the webhook may wait for a node. So the nodes are
 * then opened first; a shutdown that still runs cordons them again.
 */
async function begin(tools: Tools, homes: readonly ShutHome[]): Promise<ShutHome[]> {
  try {
    return await change(tools, homes, { phase: "starting" });
  } catch (error) {
    if (isKubeError(error, "serverError")) await openNodes(tools, homes);
    throw error;
  }
}

/** Gives the records these values, unless they have them. */
function change(
  { kube }: Tools,
  homes: readonly ShutHome[],
  values: Partial<ShutdownRecord>,
): Promise<ShutHome[]> {
  return mapSomeAtOnce(homes, async (home) => {
    const former = recordIn(home.record);
    const wanted = { ...former, ...values };
    const isSo = wanted.phase === former.phase && wanted.nodes.length === former.nodes.length;
    return isSo
      ? home
      : { ...home, record: await writeRecord(kube, home.namespace, wanted, home.record) };
  });
}

async function openNodes({ kube, say }: Tools, homes: readonly ShutHome[]): Promise<void> {
  const cordoned = new Set(homes.flatMap(({ record }) => recordIn(record).nodes));
  const isOurs = ({ metadata, spec }: Stored<Node>) =>
    cordoned.has(metadata.name) && spec?.unschedulable === true;
  const nodes = (await kube.list(Node)).filter((node) => isOurs(node) || hasTaint(node));
  await mapSomeAtOnce(nodes, (node) => {
    const spec = isOurs(node) ? { unschedulable: null } : {};
    if (!hasTaint(node)) return kube.mergePatch(Node, keyOf(node), { spec });
    const taints = node.spec?.taints?.filter(({ key }) => key !== shutdownTaint.key);
    return kube.mergePatch(Node, keyOf(node), {
      metadata: { resourceVersion: node.metadata.resourceVersion },
      spec: { ...spec, taints },
    });
  });
  if (nodes.some(isOurs)) say(`Uncordoned ${sayAll("node", nodes.filter(isOurs))}.`);
}

/**
 * Removes the flag and then the record, once Ceph has all that it had. Returns what it waits for.
 */
async function finish(tools: Tools, home: ShutHome, isForced: boolean): Promise<string[]> {
  const { namespace, record } = home;
  const { setsNoout, lacked } = recordIn(record);
  const state = await askCeph(tools, home);
  const lacks =
    state.type === "answered"
      ? newLacks({ ...state.lacks, daemons: [...state.lacks.daemons, ...state.doubted] }, lacked)
      : [];
  const waits =
    state.type === "silent"
      ? [saySilent(home, state.words)]
      : lacks.length === 0
        ? []
        : [sayLacks(home, lacks)];
  if (waits.length > 0 && !isForced) return waits;
  for (const wait of waits) tools.say(`Continuing although ${wait}.`);
  if (setsNoout && state.type === "answered") await setOsdFlag(state.ceph, "noout", false);
  else if (setsNoout)
    tools.say(
      `Ceph keeps the flag noout. When it answers, run: jackdaw tools -n ${namespace} ceph osd unset noout`,
    );
  await deleteStored(tools.kube, ConfigMap, record, {
    resourceVersion: record.metadata.resourceVersion,
  });
  tools.say(
    `Removed ConfigMap ${namespace}/${names.shutdown}, so the operator works on the cluster again.`,
  );
  return [];
}
