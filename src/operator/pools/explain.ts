import { stretchRule } from "../api/ceph-cluster/stretch.ts";
import { isErasureCoded } from "../ceph/commands/pool.ts";
import { shellWord, visible } from "../ceph/quote.ts";
import { command, sayCommand } from "../daemons/trouble/advice.ts";
import { plural } from "../text.ts";
import type { PoolLeftover } from "./leftovers.ts";
import type { CreationObstacle } from "./plan-creation.ts";
import type { KeptRule, WhyRuleStays } from "./plan-rule.ts";
import type { PoolConflict, SettingsObstacle, SettingsRemark } from "./plan-settings.ts";
import type { PoolPgs, PoolTrouble, RejectedAction } from "./pool-trouble.ts";

/**
 * Explains what is wrong with this pool. `remarks`: accepted differences from its spec, which may
 * be the cause of too few domains.
 */
export function sayTrouble(
  pool: string,
  trouble: Exclude<PoolTrouble, { type: "pgsUnknown" }>,
  remarks: readonly string[] = [],
): string {
  switch (trouble.type) {
    case "notListed":
      return `Creating pool ${pool}`;
    case "noStretchRule":
      return `Pool ${pool} waits until the CephCluster has OSDs in both zones, and enables stretch mode`;
    case "notStretchable":
      return `Pool ${pool}: a stretch cluster has only replicated pools with two replicas in each zone; set replicated.size to 4`;
    case "settingsRejected":
      return `Ceph rejects settings of pool ${pool}: ${trouble.rejected.map(sayRejected).join("; ")}`;
    case "unplaced":
      return `Pool ${pool}: CRUSH rule ${trouble.rule} finds too few OSDs for ${sayPgs(trouble.pgs, "")}; add OSDs that match the rule, or change the rule`;
    case "tooFewDomains": {
      const { has, canWrite } = trouble;
      const effect = canWrite ? "less redundancy than requested" : "clients cannot write";
      const advice =
        "add some, reduce the number of replicas or chunks, or choose a smaller failureDomain";
      return [
        `${sayNeeds(pool, trouble)}, but there ${plural(has, "is", "are")} ${has}: ${effect}`,
        advice,
        ...remarks,
      ].join("; ");
    }
    case "pgsMissing":
      return `Creating pool ${pool}: not all placement groups (${trouble.total}) exist yet (since ${trouble.createTime.slice(0, 19)}Z); if this persists, check ceph osd tree for down OSDs`;
    case "addingCopies":
      return sayAddingCopies(trouble);
    case "budgetOpen":
      return `Pool ${pool} keeps min_size ${trouble.pool.min_size} instead of ${trouble.goal.minSize} until PodDisruptionBudget rook-ceph-osd allows no eviction, so that no drain stops its clients; a drain that has begun must end first`;
    case "osdRestarts":
      return `Pool ${pool} keeps min_size ${trouble.pool.min_size} instead of ${trouble.goal.minSize} while an OSD is being restarted`;
    case "pgsInactive":
      return `Pool ${pool}: ${sayPgs(trouble.pgs, " are inactive")}; check ceph osd tree for down OSDs`;
  }
}

function sayAddingCopies({
  pool,
  goal,
  needed,
  pgs,
}: Extract<PoolTrouble, { type: "addingCopies" }>): string {
  const copies = `${needed} ${isErasureCoded(pool) ? "chunks" : "replicas"}`;
  const progress =
    pgs === undefined
      ? `no mgr says whether its placement groups have ${copies}`
      : `${pgs.done} of ${pgs.total} placement groups have ${copies}`;
  return `Pool ${pool.pool_name} has size ${pool.size} and min_size ${pool.min_size} on its way to ${goal.size} and ${goal.minSize}, so that its clients can go on: ${progress}`;
}

/** For a pool that lacks OSDs while a new cluster is still creating them. */
export function sayAwaitsOsds(
  pool: string,
  lack: Extract<
    PoolTrouble | CreationObstacle,
    { type: "tooFewDomains" | "rootMissing" | "classMissing" }
  >,
): string {
  const waits = "it waits for the OSDs of the new CephCluster";
  if (lack.type === "tooFewDomains")
    return `${sayNeeds(pool, lack)}, and has ${lack.has} so far; ${waits}`;
  const ofClass = lack.type === "classMissing" ? ` of class ${visible(lack.deviceClass)}` : "";
  return `Pool ${pool} needs OSDs${ofClass} under root ${visible(lack.root)}; ${waits}`;
}

/** Explains an obstacle of this pool with a remedy. */
export function sayObstacle(pool: string, obstacle: CreationObstacle | SettingsObstacle): string {
  switch (obstacle.type) {
    case "typeMissing":
      return `Pool ${pool}: CRUSH has no bucket type ${visible(obstacle.failureDomain)}; failureDomain must be one of ${obstacle.known.join(", ")}`;
    case "subTypeMissing":
      return `Pool ${pool}: CRUSH has no bucket type ${visible(obstacle.subType)} below ${obstacle.failureDomain} (available: ${obstacle.known.join(", ") || "none"}); set replicated.subFailureDomain to a smaller type than failureDomain`;
    case "rootMissing":
      return `Pool ${pool}: CRUSH has no root ${visible(obstacle.root)}; correct crushRoot, or add OSDs with that root`;
    case "classMissing":
      return `Pool ${pool}: no OSD under root ${obstacle.root} has device class ${visible(obstacle.deviceClass)} (available: ${obstacle.known.join(", ") || "none"}); correct deviceClass, or add such devices`;
    case "ruleTaken":
      return sayTaken(pool, `CRUSH rule ${obstacle.rule}`);
    case "profileTaken":
      return sayTaken(pool, `erasure code profile ${obstacle.profile}`);
    case "poolOfAnother":
      return `Pool ${pool} belongs to ${obstacle.owner}, but the spec needs a pool for ${visible(obstacle.application)}; choose another name, or correct application`;
    case "poolTypeConflict":
      return `Pool ${pool} ${sayConflict(obstacle.conflict)}; revert the spec, or create a new pool and move the data`;
    case "sizeUnsafe":
      return `Pool ${pool} keeps its size: its CRUSH rule puts ${obstacle.copies} replicas into each ${obstacle.failureDomain}, so size ${obstacle.size} would leave all replicas in one; revert replicated.size, or change the rule: ${sayHowToSpread}`;
  }
}

const sayHowToSpread =
  "set replicated.replicasPerFailureDomain: 1 and enableCrushUpdates: true, or replace a custom rule by parameters.crush_rule";

/** Explains an accepted difference between this pool and its spec. */
export function sayRemark(pool: string, remark: SettingsRemark): string {
  switch (remark.type) {
    case "ruleKept":
      return sayKeptRule(pool, remark);
    case "ruleUnnamed":
      return `pool ${pool} keeps its custom CRUSH rule ${remark.rule}, which is not in its spec; to add it, set parameters.crush_rule: ${remark.rule}`;
    case "leftToAutoscaler":
      return `the autoscaler manages parameter ${remark.parameter}: use pg_num_min instead, or set pg_autoscale_mode to off`;
  }
}

/**
 * Lists settings of this pool in Ceph that are not in its spec, and how to clear them; may be
 * empty.
 */
export function sayLeftovers(pool: string, leftovers: readonly PoolLeftover[]): string[] {
  const settings = leftovers.flatMap((left) => (left.type === "setting" ? [left] : []));
  const apps = leftovers.flatMap((left) => (left.type === "application" ? [left.application] : []));
  const list = settings
    .map(({ field, is, clearedBy }) => `${field} ${is} (${clearedBy} clears it)`)
    .join(", ");
  return [
    ...(settings.length === 0
      ? []
      : [
          `pool ${pool} has settings in Ceph that are not in its spec: ${list}; add those that you want to keep to the spec`,
        ]),
    ...apps.map(
      (app) => `pool ${pool} also has application ${visible(app)}${sayHowToDisable(pool, app)}`,
    ),
  ];
}

/**
 * Nothing for one of Ceph's own applications: it may have data in the pool, and its clients may
 * have their rights through it.
 */
function sayHowToDisable(pool: string, app: string): string {
  if (["cephfs", "rgw", "mgr", "nfs", "rbd"].includes(app)) return ", which may have data in it";
  return `; to remove it, run ceph osd pool application disable ${shellWord(pool)} ${shellWord(app)} --yes-i-really-mean-it`;
}

/** The event for a pool that Ceph had earlier. */
export function sayLost(pool: string): string {
  return `Pool ${pool} no longer exists in Ceph, so the operator creates it again, without its data; unless the pool was only renamed, restore its volumes or buckets from a backup`;
}

/** Reports that Ceph refuses to remove this pool; `words` is Ceph's error message. */
export function sayRemovalRefused(pool: string, words: string): string {
  return `Removing pool ${pool}: ${words}`;
}

function sayRejected({ action, error }: RejectedAction): string {
  return action.type === "set"
    ? `spec.${action.field}: ${visible(action.name)} = ${visible(action.value)}: ${error}`
    : error;
}

function sayPgs({ count, total, first }: PoolPgs, state: string): string {
  return `${count} of ${total} placement groups${state}, such as ${first.pgid} (${first.state})`;
}

function sayNeeds(
  pool: string,
  { places, needs }: Extract<PoolTrouble, { type: "tooFewDomains" }>,
): string {
  const { root, failureDomain, deviceClass, within } = places;
  const { domains, osdsEach } = needs;
  const ofClass = deviceClass === undefined ? "" : ` of class ${visible(deviceClass)}`;
  const several =
    within === undefined || within.type === "osd"
      ? `${osdsEach} OSDs each`
      : `${osdsEach} ${within.type} buckets each that have OSDs`;
  const what =
    failureDomain === "osd"
      ? `${domains} OSDs${ofClass}`
      : `${domains} failure domains of type ${failureDomain} with ${osdsEach > 1 ? several : "OSDs"}${ofClass}`;
  return `Pool ${pool} needs ${what} under root ${root}`;
}

function sayTaken(pool: string, what: string): string {
  return `Pool ${pool}: another pool uses ${what}, which has different settings; choose another name for this pool`;
}

function sayConflict(conflict: PoolConflict): string {
  switch (conflict.type) {
    case "isErasureCoded":
      return "is erasure coded, but the spec asks for a replicated pool";
    case "isReplicated":
      return "is replicated, but the spec asks for an erasure coded pool";
    case "otherChunks": {
      const { has, asked } = conflict;
      return `has ${has.data ?? "?"} data and ${has.coding ?? "?"} coding chunks, but the spec asks for ${asked.data} and ${asked.coding}`;
    }
    case "otherTechnique":
      return `uses erasure code technique ${conflict.has}, but the spec asks for ${visible(conflict.asked)}`;
    case "otherPlugin":
      return `uses erasure code plugin ${conflict.has}, but the spec asks for ${visible(conflict.asked)}`;
  }
}

function sayKeptRule(pool: string, { differs, why }: KeptRule): string {
  const places = differs.map(
    ({ field, is, isUnnamed }) =>
      `${field} ${is ?? (field === "hybridStorage" ? "off" : "any")}${isUnnamed ? " (not in its spec)" : ""}`,
  );
  return `pool ${pool} still has ${places.join(", ")}: ${sayWhyRuleStays(pool, why)}`;
}

/** The profile serves only to create the rule; the pool keeps its own. */
function sayHowToMove(
  pool: string,
  { rule, profile }: Extract<WhyRuleStays, { type: "erasureCoded" }>,
): string {
  const setProfile = command`ceph osd erasure-code-profile set ${rule}`;
  const settings = Object.entries(profile)
    .filter(([key]) => key === "k" || key === "m" || key.startsWith("crush-"))
    .map(([key, value]) => `${key}=${value}`);
  const commands = [
    { ...setProfile, args: [...setProfile.args, ...settings] },
    command`ceph osd crush rule create-erasure ${rule} ${rule}`,
    command`ceph osd erasure-code-profile rm ${rule}`,
    command`ceph osd pool set ${pool} crush_rule ${rule}`,
  ];
  if (!commands.every(({ isSound }) => isSound)) return "give it another CRUSH rule in Ceph";
  return `run: ${commands.map((each) => sayCommand(each)).join(" && ")}`;
}

function sayWhyRuleStays(pool: string, why: WhyRuleStays): string {
  switch (why.type) {
    case "erasureCoded":
      return `the operator moves no erasure coded pool; to move all its data, ${sayHowToMove(pool, why)}`;
    case "ruleNamed":
      // the operator has named this rule, and one for a device class would keep the pool from
      // serving with one site
      if (why.rule === stretchRule)
        return "stretch mode supports no device classes, and gives all pools one CRUSH rule";
      return `parameters.crush_rule: ${visible(why.rule)} takes precedence`;
    case "ruleOfOthers":
      return `the operator does not replace the custom CRUSH rule ${why.rule}; to keep it or to choose another one, set parameters.crush_rule`;
    case "copiesUnnamed":
      return "add replicated.replicasPerFailureDomain to the spec; with 1 and enableCrushUpdates: true, Ceph moves each replica to its own failure domain";
    case "tooFewDomains":
      return `it needs ${why.needs} failure domains, but the placement in its spec has only ${why.has}`;
    case "updatesOff":
      return "to move it with all its data, set enableCrushUpdates: true";
  }
}
