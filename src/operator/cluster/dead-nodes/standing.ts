// The fences that exist: completing, keeping and lifting them.

import { Node, type Stored } from "../../../library/kube/index.ts";
import { block, unblock } from "../../ceph/commands/blocklist.ts";
import { clientSessions } from "../../ceph/commands/mon.ts";
import { type OsdMap, osdDump } from "../../ceph/commands/osd.ts";
import { type Blocked, inNetworks } from "../../csi/observe/client-addresses.ts";
import {
  hasOwnTaint,
  isOutOfService,
  silentSince,
  type Taint,
  taintFor,
} from "../../csi/observe/out-of-service.ts";
import { named } from "../../daemons/lookups.ts";
import { asEvent, asNotice, asWarning } from "../../reconciler/pass/findings.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../for-steps/act.ts";
import { done, doneFor, type StepResult, withDeadline } from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";
import { addressesIn } from "./addresses.ts";
import { planFence } from "./decide-standing.ts";
import { fenceEnd, planEntries } from "./entries.ts";
import { daemonsUp } from "./evidence.ts";
import {
  explainFenced,
  explainHeard,
  explainIncomplete,
  explainLeftover,
  explainLifted,
  explainLiftWaits,
  explainTainted,
  explainWait,
  type TaintWait,
} from "./explain.ts";
import { daemonsWait } from "./needed-daemons.ts";
import { fencesIn, liveNode, observeStorage, osdsWithout } from "./observe.ts";
import { type Fence, forgetFence, readRecord, writeFence } from "./record.ts";
import { usesOf } from "./volumes.ts";

/** `found` is true while a fence stands. */
export type Tended = StepResult<true>;

/**
 * Replaces the taints of a node. It fails with `conflict` if the node has changed since it was
 * read, as it does when it boots.
 */
export async function setTaints(
  { kube }: Act,
  { metadata }: Stored<Node>,
  taints: readonly Taint[],
  options?: { dryRun: true },
) {
  const patch = {
    metadata: { resourceVersion: metadata.resourceVersion },
    spec: { taints: taints.length === 0 ? null : taints },
  };
  await kube.mergePatch(Node, { name: metadata.name }, patch, options);
}

/**
 * Does what is due for a fence in the cache. Only with the setting on does it ask the API server,
 * because only then it may change Ceph.
 */
export async function tendFence(world: World, act: Act, name: string): Promise<Tended> {
  const { fencesDeadNodes: isOn = false, context, now } = world;
  const record = await readRecord(isOn ? act.live : act.kube, context.namespace);
  const fence = record.fences.find(({ node }) => node === name);
  if (fence === undefined) return { outcome: done };
  const osdMap = world.ceph && (await osdDump(act.ceph));
  const node = isOn ? await liveNode(act, name) : named(world.nodes, name)[0];
  const plan = planFence(fence, { isOn, node, osdMap, now });
  const otherUser = addressesIn(world).otherUser(name, fence.addresses);
  switch (plan.type) {
    case "enforce":
    case "enforceIfSilent":
      if (node === undefined || osdMap === undefined) return { outcome: done };
      if (plan.type === "enforceIfSilent" && (await isHeard(world, act, { fence, node, osdMap })))
        return {
          outcome: doneFor(recheck.repair),
          found: true,
          findings: [asWarning(explainHeard(fence))],
        };
      return enforce(world, act, { fence, node, osdMap });
    case "lift":
      return lift(act, fence, plan.entries);
    case "report": {
      const left = { ...plan, node: name, isTainted: hasOwnTaint(node), otherUser };
      return { outcome: done, found: true, findings: [asWarning(explainLeftover(left))] };
    }
    case "wait": {
      const isBack = node !== undefined && silentSince(node) === undefined;
      const warning = plan.hasBooted
        ? explainLiftWaits(fence)
        : explainFenced(fence, { isBack, otherUser });
      return { outcome: doneFor(recheck.slowWork), found: true, findings: [asWarning(warning)] };
    }
    case "forget":
      if (now < plan.at) return { outcome: withDeadline(doneFor(recheck.repair), plan.at - now) };
      await forgetFence(world, act, record, fence);
      return { outcome: done };
  }
}

interface Fencing {
  readonly fence: Fence;
  /** From the API server, with the boot id of the fence. */
  readonly node: Stored<Node>;
  readonly osdMap: OsdMap;
}

/** Whether Ceph hears a daemon of the node, or a client at an address of its fence. */
async function isHeard(world: World, act: Act, { fence, node, osdMap }: Fencing): Promise<boolean> {
  const quorum = world.ceph?.status.quorum_names ?? [];
  if (daemonsUp({ node, pods: world.pods }, { osdMap, quorum }).length > 0) return true;
  const isFenced = inNetworks(fence.addresses);
  const sessions = await clientSessions(act.ceph, quorum);
  return sessions.some(({ address }) => isFenced(address.replace(/^\[|\]$/g, "")));
}

/**
 * Blocks the addresses of a recorded fence, and takes the node out of service once nothing on it
 * can write any more.
 */
export async function enforce(
  world: World,
  act: Act,
  { fence, node, osdMap }: Fencing,
): Promise<Tended> {
  const { add, taken } = planEntries(fence.addresses, osdMap);
  await Promise.all(add.map((entry) => block(act.ceph, entry, fenceEnd - world.now)));
  const otherUser = addressesIn(world).otherUser(fence.node, fence.addresses);
  const isBack = silentSince(node) === undefined;
  const fenced = asWarning(explainFenced(fence, { isBack, otherUser }));
  const standing: Tended = { outcome: done, found: true, findings: [fenced] };
  // what the taint waits for may never come, and then only a reboot ends the fence
  const ifBack = isBack ? [fenced] : [];
  const waitFor = (warning: string): Tended => ({
    outcome: doneFor(recheck.repair),
    found: true,
    findings: [...ifBack, asWarning(warning)],
  });

  if (taken[0] !== undefined) return waitFor(explainIncomplete(fence, taken[0]));
  if (isOutOfService(node) && fence.isInForce === true) return standing;
  const ids = await osdsWithout(
    act.ceph,
    fence,
    add.length === 0 ? osdMap : await osdDump(act.ceph),
  );
  if (ids.length > 0)
    return {
      outcome: doneFor(recheck.change),
      found: true,
      findings: [...ifBack, asNotice(explainWait(fence, { type: "osds", ids }))],
    };
  if (fence.isInForce !== true) {
    const record = await readRecord(act.live, world.context.namespace);
    await writeFence(world, act, record, { ...fence, isInForce: true });
  }
  if (isOutOfService(node)) return standing;

  const wait = await otherVolumesWait(world, act, fence, node);
  if (wait !== undefined) return waitFor(explainWait(fence, wait));
  // The blocklist alone protects the data, so the taint is not worth an outage of the cluster.
  const need = await daemonsWait(world, act, node, osdMap);
  if (need !== undefined)
    return {
      outcome: doneFor(isBack ? recheck.repair : recheck.slowWork),
      found: true,
      findings: [fenced, asWarning(explainWait(fence, need))],
    };
  await setTaints(act, node, [...(node.spec?.taints ?? []), taintFor(fence.bootID)]);
  return {
    ...standing,
    findings: [
      fenced,
      asEvent({ type: "Warning", reason: "NodeFenced", message: explainTainted(fence) }),
    ],
  };
}

async function otherVolumesWait(
  world: World,
  act: Act,
  fence: Fence,
  node: Stored<Node>,
): Promise<TaintWait | undefined> {
  const { unfenced, otherClusters } = usesOf(
    node,
    world.nodes,
    await observeStorage(world, act, node),
    world.context.namespace,
  );
  if (unfenced.length > 0) return { type: "unfenced", volumes: unfenced };
  const isInForce = (other: Fence) =>
    other.node === fence.node && other.bootID === fence.bootID && other.isInForce === true;
  const namespaces: string[] = [];
  for (const other of otherClusters)
    if (!(await fencesIn(act.live, [other])).some(isInForce)) namespaces.push(other);
  return namespaces.length === 0 ? undefined : { type: "clusters", namespaces };
}

async function lift(act: Act, fence: Fence, entries: readonly Blocked[]): Promise<Tended> {
  for (const { address } of entries) await unblock(act.ceph, address);
  return {
    outcome: doneFor(recheck.change),
    findings: [asEvent({ type: "Normal", reason: "NodeUnfenced", message: explainLifted(fence) })],
  };
}
