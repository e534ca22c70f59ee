import { Node, type Stored } from "../../../library/kube/index.ts";
import { unlessKubeError } from "../../api/if-installed.ts";
import { driverDefaults } from "../../csi/configure/mount-options.ts";
import { driversIn } from "../../csi/observe/drivers.ts";
import {
  hasOwnTaint,
  isOutOfService,
  silentSince,
  taintFor,
} from "../../csi/observe/out-of-service.ts";
import { named } from "../../daemons/lookups.ts";
import { whyLeftAlone } from "../../reconciler/cluster-access/left-alone.ts";
import { asRemark, asWarning } from "../../reconciler/pass/findings.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../for-steps/act.ts";
import {
  done,
  doneFor,
  firstDeadline,
  recheckDelay,
  type StepResult,
  withDeadline,
} from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";
import { decideFence, type Hold, holdInKubernetes } from "./decide.ts";
import { machineOf, newFence, withoutOldTaint } from "./decide-standing.ts";
import {
  explainEvictedPlugins,
  explainObstacle,
  explainStrayTaint,
  explainStuck,
  explainUnreadable,
} from "./explain.ts";
import { evictedPlugins, hasCephVolumes, obstaclesToFences } from "./in-advance.ts";
import type { LostNode } from "./lost-node.ts";
import { askCephAboutNode, knownFences, observeStorage } from "./observe.ts";
import { type Fence, readRecord, writeFence } from "./record.ts";
import { enforce, setTaints, type Tended, tendFence } from "./standing.ts";
import { stuckVolumes } from "./stuck-volumes.ts";
import { type Storage, sayVolume, usesOf } from "./volumes.ts";

/**
 * Puts the nodes that have booted anew back into service. It does not need Ceph, whose quorum may
 * depend on their mons.
 */
export async function removeOldTaints(
  { nodes, fencesDeadNodes }: World,
  act: Act,
): Promise<StepResult<never>> {
  const remove = async (node: Stored<Node>): Promise<Tended> => {
    const taints = withoutOldTaint(node);
    if (taints === undefined) return { outcome: done };
    // another machine with that name would get Pods while its addresses are blocked
    const fences = (await knownFences(act, act.live)).filter(
      (fence) => fence.node === node.metadata.name,
    );
    if (!fences.some((fence) => machineOf(fence, node) === "gone"))
      await setTaints(act, node, taints);
    return { outcome: done };
  };
  return together(await forEach(fencesDeadNodes === true ? nodes.filter(hasOwnTaint) : [], remove));
}

/**
 * Completes, keeps and lifts the fences of the record; with the setting off, it only reports them.
 * It finds the nodes that are fenced.
 */
export async function keepFences(world: World, act: Act): Promise<StepResult<readonly string[]>> {
  const { fences, unreadable } = await readRecord(act.kube, world.context.namespace);
  const results = await forEach(fences, ({ node }) => tendFence(world, act, node));
  const tainted = world.nodes.filter(
    (node) => hasOwnTaint(node) && !(world.fencesDeadNodes === true && withoutOldTaint(node)),
  );
  const recorded =
    tainted.length === 0
      ? []
      : [...(await knownFences(act)).map(({ node }) => node), ...unreadable];
  const stray = tainted
    .map(({ metadata }) => metadata.name)
    .filter((name) => !recorded.includes(name));
  const warnings = [
    ...(unreadable.length === 0 ? [] : [explainUnreadable(unreadable)]),
    ...stray.map(explainStrayTaint),
  ];
  const standing = fences.flatMap(({ node }, index) =>
    results[index]?.found === true ? node : [],
  );
  return {
    ...together([...results, { outcome: done, findings: warnings.map(asWarning) }]),
    found: [...standing, ...unreadable],
  };
}

/**
 * Fences a node that Kubernetes and Ceph both miss, or says why not; with the setting off, it only
 * warns of the volumes that such a node holds. `fenced` is what `keepFences` has found.
 */
export async function fenceDeadNodes(
  world: World,
  act: Act,
  fenced: readonly string[] | undefined,
): Promise<StepResult<never>> {
  if (fenced === undefined) return { outcome: done };
  const lost = world.nodes
    .filter(
      (node) =>
        silentSince(node) !== undefined &&
        !isOutOfService(node) &&
        !fenced.includes(node.metadata.name),
    )
    .sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  if (world.fencesDeadNodes !== true)
    return { outcome: done, findings: (await stuckVolumes(world, act, lost)).map(asWarning) };
  // each node costs requests, and most of a zone may be lost
  const withVolumesFirst = [
    ...lost.filter(hasCephVolumes),
    ...lost.filter((node) => !hasCephVolumes(node)),
  ];
  const first = withVolumesFirst.slice(0, 3);
  const results = await forEach(first, (node) => fenceIfDead(world, act, node));
  const inAdvance = await remarksInAdvance(world, act);
  return together([...results, { outcome: done, findings: inAdvance.map(asRemark) }]);
}

/** What would keep applications from leaving the next node that dies. Reads only the cache. */
async function remarksInAdvance(world: World, act: Act): Promise<string[]> {
  const namespace = world.operatorNamespace;
  const drivers = (await act.hasCsi()) ? ((await driversIn(act.kube, namespace)) ?? []) : [];
  const defaults = drivers.length === 0 ? {} : await driverDefaults(act.kube, namespace);
  const evicted = evictedPlugins(drivers, defaults);
  return [
    ...obstaclesToFences(world).map(explainObstacle),
    ...(evicted.length === 0 ? [] : [explainEvictedPlugins(evicted)]),
  ];
}

async function fenceIfDead(world: World, act: Act, cached: Stored<Node>): Promise<Tended> {
  const { name } = cached.metadata;
  const storage = await observeStorage(world, act, cached);
  const others = await knownFences(act);
  const suspect = lostAmong(world, name, storage, others);
  if (suspect === undefined) return { outcome: done };
  const hold = (why: Hold): Tended => {
    const stuck = {
      node: name,
      since: suspect.since,
      volumes: suspect.uses.own.map(sayVolume).sort(),
    };
    const usualMs = Math.max(recheck.settling, recheckDelay(suspect.since, world.now));
    const leftMs = "until" in why ? why.until - world.now : undefined;
    const againMs = Math.min(usualMs, leftMs ?? usualMs);
    const outcome = withDeadline<never>(doneFor(againMs), leftMs);
    return { outcome, findings: [asWarning(explainStuck(stuck, why))] };
  };
  const early = holdInKubernetes(suspect);
  if (early !== undefined) return hold(early);
  const heard = world.ceph && (await askCephAboutNode(act, suspect));
  if (heard === undefined) return hold({ type: "noAnswer" });
  const byCache = decideFence(suspect, heard);
  if (byCache.type !== "fence") return hold(byCache);

  // the cache may be behind, and Ceph's answers have taken seconds
  const { namespace } = world.context;
  if ((await whyLeftAlone(act.live, namespace)) !== undefined) return { outcome: done };
  const record = await readRecord(act.live, namespace);
  const lost = lostAmong({ ...world, nodes: await act.live.list(Node) }, name, storage, [
    ...others,
    ...record.fences,
  ]);
  if (lost === undefined) return { outcome: done };
  const verdict = decideFence(lost, heard);
  if (verdict.type !== "fence") return hold(verdict);
  const { node } = lost;
  const former = record.fences.find((each) => each.node === name);
  // its entries may still be in the blocklist, and only the record names them
  if (former !== undefined && !isSameFence(former, node, verdict.addresses))
    return { outcome: doneFor(recheck.settling) };
  const fence = former ?? newFence(node, verdict.addresses, world.now);
  // without the right to the taint, a fence would only do harm
  await setTaints(act, node, [...(node.spec?.taints ?? []), taintFor(fence.bootID)], {
    dryRun: true,
  });
  if (former === undefined) await writeFence(world, act, record, fence);
  return enforce(world, act, { fence, node, osdMap: heard.osdMap });
}

const isSameFence = (fence: Fence, node: Node, addresses: readonly string[]) =>
  machineOf(fence, node) === "same" && fence.addresses.join() === addresses.join();

/** Undefined unless the node is silent, in service, and has a volume of this cluster. */
function lostAmong(
  { nodes, pods, now, fenceDelayMs, context }: World,
  name: string,
  storage: Storage,
  fences: readonly Fence[],
): LostNode | undefined {
  const [node] = named(nodes, name);
  const since = node && silentSince(node);
  if (node === undefined || since === undefined || isOutOfService(node)) return undefined;
  const uses = usesOf(node, nodes, storage, context.namespace);
  const fenced = fences.flatMap((fence) =>
    machineOf(fence, named(nodes, fence.node)[0]) === "same" ? fence.node : [],
  );
  return uses.own.length === 0
    ? undefined
    : { node, since, nodes, pods, now, fenceDelayMs, storage, uses, fenced };
}

/**
 * One after another. A Node or record that has changed meanwhile is no failure: the next pass
 * decides anew.
 */
async function forEach<T>(
  items: readonly T[],
  work: (item: T) => Promise<Tended>,
): Promise<Tended[]> {
  const results: Tended[] = [];
  for (const item of items)
    results.push(
      (await unlessKubeError(work(item), "conflict", "alreadyExists")) ?? {
        outcome: doneFor(recheck.conflict),
        found: true,
      },
    );
  return results;
}

/**
 * No fence changes whether the cluster is Ready: its spec is fulfilled, and a warning says the
 * rest.
 */
function together(results: readonly Tended[]): StepResult<never> {
  const delays = results.flatMap(({ outcome }) =>
    outcome.state === "done" ? (outcome.recheckAfterMs ?? []) : [],
  );
  const deadlineMs = firstDeadline(results.map(({ outcome }) => outcome));
  return {
    outcome: delays.length === 0 ? done : withDeadline(doneFor(Math.min(...delays)), deadlineMs),
    findings: results.flatMap(({ findings = [] }) => findings),
  };
}
