import { poolOfMgrs } from "../../../ceph/commands/pool.ts";
import { visible } from "../../../ceph/quote.ts";
import { sayMonRequest } from "../../../daemons/mon-request.ts";
import { sayTrouble } from "../../../daemons/trouble/trouble.ts";
import { sayBuiltinMgr } from "../../../hazards/explain-node-loss.ts";
import { marks } from "../../../reconciler/status/message.ts";
import { plural, sayAre, sayObjects } from "../../../text.ts";
import { apps, names } from "../../for-steps/names.ts";
import type { World } from "../../for-steps/world.ts";
import type { PlacedOsd } from "../../storage/placed-osd.ts";
import { sayWiped } from "../../storage/wiped-data.ts";
import { explainOsdExit } from "../explain-exit.ts";
import type { LossRisk, RemovalGoal } from "./decide.ts";
import { buildDecryptConfirmation, decryptAnnotation } from "./decryption.ts";
import { isDataMoving } from "./holding-pools.ts";
import type {
  KeptEncrypted,
  Removal,
  RemovalStage,
  Removals,
  UnconfirmedRequest,
} from "./progress.ts";
import { annotationOf, confirmationsOf } from "./request.ts";
import type { WipeReport } from "./wipe-job.ts";

const verbs: Readonly<Record<RemovalGoal, string>> = {
  replace: "Replacing",
  remove: "Removing",
  migrate: "Migrating",
};

const daemonsOf = (osds: readonly PlacedOsd[]) => sayObjects(osds.map(({ id }) => `osd.${id}`));

/** The progress of the first few removals, or what the next migration waits for. */
export function sayRemovals(world: World, { underWay, queued, waiting }: Removals): string {
  if (underWay.length === 0)
    return `Migrating OSDs: ${queued.length} left; the next one waits until ${sayAwaited(world, waiting)}`;
  const first = underWay.slice(0, 3);
  const others = underWay.slice(3);
  return [
    ...first.map((each) => `${verbs[each.goal]} osd.${each.osd.id}: ${sayStage(world, each)}`),
    ...(others.length === 0 ? [] : [`and ${others.length} more OSDs`]),
    ...(queued.length === 0 ? [] : [`${queued.length} more to migrate`]),
    ...underWay.flatMap((each) => sayAdvice(world, each, underWay)).slice(0, 1),
  ].join("; ");
}

/** Why the count of PGs of a draining OSD does not fall, and what to do; empty while it falls. */
function sayAdvice(world: World, { osd, goal, stage }: Removal, all: readonly Removal[]): string[] {
  if (stage.type !== "draining") return [];
  // its PGs have other OSDs, so neither a further disk nor fewer copies would end the wait
  if (stage.pgsLeft === 0)
    return [
      `osd.${osd.id} keeps running until all PGs are active and none is degraded; keep its disk, and if other OSDs are down, bring them back or replace them`,
    ];
  // The mgr reports remapped PGs some seconds after an OSD is out. Until then, a removal that will
  // end without help looks as if no data moved.
  const isTooEarly = stage.isUp && stage.pools.length === 0 && stage.risk === undefined;
  if (isDataMoving(world) || isTooEarly) return [];
  const isLeaving = ({ id }: PlacedOsd) => all.some((each) => each.osd.id === id);
  const othersDown = stage.othersDown.filter((other) => !isLeaving(other));
  return [sayStalled(osd, goal, { ...stage, othersDown })];
}

function sayAwaited(world: World, [first]: Removals["waiting"]): string {
  if (world.isOverrideUnreadable === true) return "Ceph can read rook-config-override";
  if (first === undefined) return "all OSDs are up and in, and all PGs are clean";
  return `the destroyed osd.${first.id} has a new disk on ${first.hostname}; add one that the spec selects, or run ceph osd purge ${first.id}`;
}

const risks: Readonly<Record<LossRisk, string>> = {
  noMgr: "no mgr reports the state of the PGs",
  oneCopy: "a pool has size 1",
  inactive: "not all PGs are active",
  unfound: "objects are unfound",
  degraded: "PGs are degraded",
};

function sayStalled(
  { id }: PlacedOsd,
  goal: RemovalGoal,
  { risk, pools, isUp, othersDown }: Extract<RemovalStage, { type: "draining" }>,
): string {
  const ofPools =
    pools.length === 0
      ? ""
      : ` of ${plural(pools.length, "pool")} ${sayObjects(pools.map(visible))}`;
  const down = othersDown.map(
    ({ id, hostname }) => `osd.${id}${hostname ? ` on ${hostname}` : ""}`,
  );
  const bringBack =
    down.length === 0
      ? ""
      : `${sayAre(down)} down, so bring ${plural(down.length, "it", "them")} back before anything else; `;
  const stalled = `no data is moving now; ${bringBack}if the other OSDs cannot take all replicas${ofPools}, add a disk first`;
  if (risk !== undefined)
    return `${stalled}; keep the disk of osd.${id}: it may hold the only copy of some data, because ${risks[risk]}`;
  // no disk follows a removed one, so the copies would be missing for good
  if (goal === "remove" && isUp) {
    const forMgrs = pools.includes(poolOfMgrs) ? `, for ${poolOfMgrs} in ${sayBuiltinMgr}` : "";
    return `${stalled}, or lower replicated.size${forMgrs}`;
  }
  const force = `scale Deployment ${names.osd(id)} to 0 and run ceph osd destroy ${id} --force`;
  return `${stalled}, or accept fewer replicas for a while: ${force}`;
}

function sayStage({ now }: World, { osd, stage }: Removal): string {
  switch (stage.type) {
    case "beginning":
      return "marking it out";
    case "cancelling":
      return "cancelled, marking it in again";
    case "draining":
      if (stage.pgsLeft !== undefined) return `${stage.pgsLeft} PGs are ${marks.leftToMove}`;
      return stage.isUp
        ? "waiting for a mgr"
        : "it is down, and Ceph has not restored all replicas of its data yet";
    case "stopping":
      return stage.trouble ? `it ${sayTrouble(stage.trouble, now)}` : "stopping it";
    case "wiping":
      return stage.trouble
        ? `Job ${apps.osdWipe}-${osd.id} ${sayTrouble(explainOsdExit(stage.trouble), now)}`
        : "wiping its devices";
    case "refused":
      return stage.refusal.message;
    case "deletingClaims":
      return "waiting for Kubernetes to delete its PVCs";
    case "ending":
      return "deleting its Deployment";
  }
}

function explainWipe(
  { hostname, device, claims }: PlacedOsd,
  report: WipeReport | "unknown" | "nodeGone",
): string {
  const disk = claims ? "its volumes" : `${visible(device) || "its disk"} on ${hostname}`;
  if (report === "nodeGone") return `did not wipe ${disk}, because the node is gone`;
  if (report === "unknown") return `cannot tell whether its Job has wiped ${disk}`;
  const { wiped, left, fates } = report;
  const named = (devices: readonly string[]) =>
    claims
      ? `${plural(devices.length, "volume")} ${sayObjects(devices.map(visible))}`
      : `${sayObjects(devices.map(visible))} on ${hostname}`;
  const results = [
    ...(wiped.length > 0 ? [sayWiped(wiped, fates, named)] : []),
    ...(left.length > 0 ? [`could not wipe ${named(left)}, where its data may remain`] : []),
  ];
  return results.join(", but ") || `did not find ${disk}, so its data may remain there`;
}

/** The Job mounts no claim that is deleted afterwards, so it finds only what the node still has. */
function explainDeletedClaims(osd: PlacedOsd, report: WipeReport | "unknown" | "nodeGone"): string {
  const hasFound = typeof report === "object" && report.wiped.length + report.left.length > 0;
  return hasFound
    ? `deleted its PVCs; it ${explainWipe(osd, report)}`
    : "deleted its PVCs (their data may remain until their provisioner erases it)";
}

/** The event at the end of a removal. */
export function sayEnded(
  osd: PlacedOsd,
  goal: RemovalGoal,
  report: WipeReport | "unknown" | "nodeGone",
): string {
  const { id, claims } = osd;
  const done =
    claims && goal !== "migrate" ? explainDeletedClaims(osd, report) : explainWipe(osd, report);
  const next = {
    remove: "",
    migrate: "; creating it again",
    replace: claims ? "; new PVCs take its id" : "; the next new disk of that node takes its id",
  };
  return `${goal === "remove" ? "Purged" : "Destroyed"} osd.${id} and ${done}${next[goal]}`;
}

/** The event for a request that is older than the OSD which has the id now. */
export const sayDropped = ({ id, uuid }: PlacedOsd, goal: RemovalGoal): string =>
  `The operator drops an old request to ${goal} osd.${id}, and keeps its PVCs, because the request was for uuid ${uuid}, and another OSD has run with that id since; repeat the request only if you mean that one`;

/**
 * What the event at the end of a removal adds if mons run on a node that has no OSD any more;
 * empty without mons.
 */
export function sayMonsLeft(
  namespace: string,
  { hostname }: PlacedOsd,
  mons: readonly string[],
): string {
  if (mons.length === 0) return "";
  const requests = mons.map((id) => sayMonRequest(namespace, id)).join(" and ");
  return `; ${hostname} has no OSD left, but still runs mon ${sayObjects(mons)}; before you remove the node, cordon it and run ${requests}`;
}

/** The remarks about annotations that request nothing. */
export function sayUnconfirmed(requests: readonly UnconfirmedRequest[]): string[] {
  return requests.slice(0, 3).map(({ goal, value, osd }) => {
    const [own] = confirmationsOf(goal, osd);
    return `annotation ${annotationOf(goal)} of Deployment ${names.osd(osd.id)} is ${JSON.stringify(value.slice(0, 80))} and has no effect: set it to ${own}`;
  });
}

/** The remarks about OSDs that the spec would create with another encryption. */
export function sayDiffering(osds: readonly PlacedOsd[]): string[] {
  return [...Map.groupBy(osds, ({ isEncrypted }) => isEncrypted === true)].map(
    ([isEncrypted, some]) => {
      const state = `${plural(some.length, "is", "are")} ${isEncrypted ? "" : "not "}encrypted, unlike new OSDs`;
      return `${daemonsOf(some)} ${state}: set storage.migration.confirmation to yes-really-migrate-osds to create them again`;
    },
  );
}

/** The remark about OSDs whose migration needs a confirmation for each OSD. */
export function sayKeptEncrypted(namespace: string, kept: readonly KeptEncrypted[]): string[] {
  const [first] = kept;
  if (first === undefined) return [];
  const { osd, confirmation } = first;
  const state = `${daemonsOf(kept.map((each) => each.osd))} ${plural(kept.length, "remains", "remain")} encrypted, although the spec asks for no encryption`;
  const request =
    confirmation === "missing"
      ? `run kubectl -n ${namespace} annotate --overwrite deployment ${names.osd(osd.id)} ${decryptAnnotation}=${buildDecryptConfirmation(osd)}`
      : `delete Deployment ${names.osd(osd.id)}, which is older than the OSD, and annotate the new Deployment`;
  return [
    `${state}: if the spec is outdated, correct it; to remove the encryption of osd.${osd.id}, ${request}`,
  ];
}

/** The remark about OSDs that a confirmed migration leaves as they are. */
export function sayPassedOver(osds: readonly PlacedOsd[]): string[] {
  if (osds.length === 0) return [];
  return [
    `the operator does not migrate ${daemonsOf(osds)}, because the spec may not select the disks again: to migrate them, name them in devices`,
  ];
}
