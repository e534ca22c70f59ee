// A user who purges an OSD by hand may leave its Deployment. Ceph gives the id to the next new
// disk, whose Deployment needs the same name.

import { Deployment, deleteStored } from "../../../library/kube/index.ts";
import { hasHadOsd, type OsdMap } from "../../ceph/commands/osd.ts";
import { parseStamp } from "../../ceph/stamp.ts";
import { presenceOf } from "../../daemons/daemon-state.ts";
import { appLabels } from "../../daemons/labels.ts";
import { withOsdId } from "../../daemons/lookups.ts";
import { gate, nothing } from "../../reconciler/deletion/gate.ts";
import type { Act } from "../for-steps/act.ts";
import { apps, names } from "../for-steps/names.ts";
import type { World } from "../for-steps/world.ts";
import { osdOfDeployment, type PlacedOsd, successorOf } from "../storage/placed-osd.ts";
import { type NodeAnswer, shows } from "./moved-disks.ts";
import type { RefusedDevice } from "./osd-findings.ts";

/** Milliseconds for which a node's answer counts as evidence of a new disk. */
const freshForMs = 600_000;

/** What a pass knows of the OSDs that may have taken the ids of purged ones. */
export interface SuccessorEvidence {
  readonly dump: OsdMap;
  readonly answers: readonly NodeAnswer[];
  readonly found: readonly PlacedOsd[];
  readonly refused: readonly Pick<RefusedDevice, "refusal">[];
}

/** Whether Ceph's map has had the OSD's id, and has no OSD or another one under it now. */
export function isPurged(osd: PlacedOsd, dump: OsdMap): boolean {
  if (withOsdId(dump.osds, osd.id).length === 0) return hasHadOsd(dump, osd.id);
  return successorOf(osd, dump) !== undefined;
}

/**
 * The uuid of the OSD that has taken this one's id, and waits for its first start. One that has run
 * may be the earlier of the two, in the map of mons that were restored from an old store.
 */
function waitingUuid(osd: PlacedOsd, dump: OsdMap): string | undefined {
  const successor = successorOf(osd, dump);
  return successor?.up_from === 0 ? successor.uuid : undefined;
}

/** The nodes that show such an OSD in an answer that is too old to decide with. */
export function nodesToAskAgain(
  { now }: Pick<World, "now">,
  osd: PlacedOsd,
  { dump, answers }: Pick<SuccessorEvidence, "dump" | "answers">,
): string[] {
  const uuid = waitingUuid(osd, dump);
  if (uuid === undefined) return [];
  return answers
    .filter((answer) => shows(answer, { ...osd, uuid }) && now - answer.findings.at > freshForMs)
    .map(({ hostname }) => hostname);
}

/**
 * The nodes whose answer may be from before one of their OSDs was created again, as after a restore
 * of etcd: the answer shows an OSD whose successor has run, and has no Deployment.
 */
export async function confirmReplacedOsds(
  { context: { namespace } }: World,
  { live }: Act,
  evidence: Pick<SuccessorEvidence, "dump" | "answers">,
  deployed: readonly PlacedOsd[],
): Promise<string[]> {
  if (findNodesWithReplacedOsds(evidence, deployed).length === 0) return [];
  // a cache that is behind lacks the successor's Deployment, too
  const now = await live.list(Deployment, { namespace, labels: appLabels(apps.osd, namespace) });
  return findNodesWithReplacedOsds(
    evidence,
    now.flatMap((each) => osdOfDeployment(each) ?? []),
  );
}

function findNodesWithReplacedOsds(
  { dump, answers }: Pick<SuccessorEvidence, "dump" | "answers">,
  deployed: readonly PlacedOsd[],
): string[] {
  const uuids = new Set(deployed.map(({ uuid }) => uuid));
  const orphans = dump.osds.filter(
    ({ uuid, up_from, state }) => up_from > 0 && !state.includes("destroyed") && !uuids.has(uuid),
  );
  const isReplaced = ({ id, uuid }: { readonly id: number; readonly uuid: string }) =>
    orphans.some((orphan) => orphan.osd === id && !orphan.uuid.startsWith(uuid));
  const changedAt = parseStamp(dump.modified) ?? 0;
  return answers
    .filter(({ startedAt, findings }) => startedAt <= changedAt && findings.osds.some(isReplaced))
    .map(({ hostname }) => hostname);
}

/** Whether Ceph's map and a disk agree that a new OSD needs the name of this one's Deployment. */
export function isLeftover(
  world: Pick<World, "now" | "unmanaged">,
  osd: PlacedOsd,
  evidence: SuccessorEvidence,
): boolean {
  const uuid = waitingUuid(osd, evidence.dump);
  if (uuid === undefined || world.unmanaged.has(`osd.${osd.id}`)) return false;
  const outdated = nodesToAskAgain(world, osd, evidence);
  const isOnDisk = evidence.found.some(
    (each) => each.uuid === uuid && !outdated.includes(each.hostname),
  );
  // mons that have lost their store give away the ids of OSDs that nobody has purged
  const isStoreLost = evidence.refused.some(({ refusal }) => refusal.code === "neverKnown");
  return isOnDisk && !isStoreLost;
}

/** Deletes the Deployments that are leftovers; the next pass creates those of the new OSDs. */
export async function removeLeftovers(
  world: World,
  act: Act,
  existing: readonly PlacedOsd[],
  evidence: SuccessorEvidence,
): Promise<void> {
  for (const osd of existing.filter((each) => isLeftover(world, each, evidence))) {
    const name = names.osd(osd.id);
    const deployment = await act.live.get(Deployment, { namespace: world.context.namespace, name });
    // the cache may still have the former Deployment
    if (deployment === undefined || osdOfDeployment(deployment)?.uuid !== osd.uuid) continue;
    // the Pod of an encrypted OSD may be the last access to its data, even if it only sleeps
    if (osd.isEncrypted && presenceOf(deployment).readyPods > 0) continue;
    const permit = await gate(act, {
      what: `replace Deployment ${name}`,
      request: { yes: `a new disk has become osd.${osd.id}` },
      ownership: { yes: `the Deployment is that of the purged OSD ${osd.uuid}` },
      contents: nothing,
    });
    if (permit.state === "permitted")
      await permit.run(() => deleteStored(act.kube, Deployment, deployment));
  }
}
