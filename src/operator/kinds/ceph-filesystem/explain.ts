import {
  type CephFilesystem,
  dataPoolsOf,
  metadataPoolOf,
  nameOf,
  ranksOf,
  standbysOf,
} from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { forceDeletion } from "../../api/shared/force-deletion.ts";
import type { MdsMap } from "../../ceph/commands/fs.ts";
import { csiGroup } from "../../ceph/commands/subvolume-groups.ts";
import { explainAway } from "../../daemons/daemon-view.ts";
import { timeOfDay } from "../../daemons/pod/pods.ts";
import { sayEndingPod } from "../../daemons/pod/stuck-pods.ts";
import { command, sayCommand } from "../../daemons/trouble/advice.ts";
import { sayTroubles, type Trouble } from "../../daemons/trouble/trouble.ts";
import { type Dependents, sayAllDependents } from "../../reconciler/deletion/dependents.ts";
import { sayWithoutMds } from "../../reconciler/health/explain.ts";
import { sayServedWithout } from "../../reconciler/health/spare-daemons.ts";
import { counted } from "../../text.ts";
import { mdsType } from "./daemon-type.ts";
import type { MdsHold, MdsVersions } from "./decide.ts";
import type { Loan } from "./loans.ts";
import type { MdsView } from "./mds-view.ts";
import { avoidedBy } from "./spare-placement.ts";
import type { StuckMds } from "./stuck-mdss.ts";

/** Facts to report about a file system. `words` is Ceph's error. */
export type FilesystemFact =
  /** A pool in the spec belongs to another service or file system. */
  | { readonly type: "poolTaken"; readonly pool: string; readonly of: string }
  /**
   * Ceph has no such file system, but its metadata pool still has objects; `more` are further data
   * pools with its tag.
   */
  | { readonly type: "metadataLeft"; readonly more: readonly string[] }
  /**
   * Ceph does not add these data pools, because they have the tag of an earlier file system with
   * its name.
   */
  | { readonly type: "tagsLeft"; readonly more: readonly string[] }
  /** It exists, and uses none of the pools in the spec. */
  | { readonly type: "otherPools"; readonly metadata: string; readonly data: readonly string[] }
  /** Its metadata pool, or its first data pool, is not in the spec. */
  | { readonly type: "otherMetadataPool" | "otherFirstPool"; readonly pool: string }
  /** Its first data pool is in the spec, but after another one. */
  | { readonly type: "reorderedPools"; readonly pool: string }
  /** As `metadataLeft`, but the spec does not begin with the oldest of its data pools. */
  | { readonly type: "firstPoolInDoubt"; readonly oldest: string }
  /** The unnamed entry at `index` asks for less, while the later pool `leftOver` has no entry. */
  | {
      readonly type: "poolHeld";
      readonly pool: string;
      readonly index: number;
      readonly leftOver: string;
    }
  /** Names of data pools that are missing in the spec. */
  | { readonly type: "morePools"; readonly pools: readonly string[] }
  /** A user has taken it from its MDSs; `how` says how. */
  | { readonly type: "takenAway"; readonly how: string }
  | { readonly type: "damaged"; readonly ranks: readonly number[] }
  | {
      readonly type: "settingRefused";
      readonly setting: string;
      readonly value: string;
      readonly words: string;
    }
  | { readonly type: "settingWaits"; readonly setting: string; readonly value: number | boolean }
  | { readonly type: "csiGroupLater"; readonly why: string }
  | { readonly type: "csiGroupRefused"; readonly words: string }
  /** Its pools have objects of files, although Ceph has no file system on them. */
  | { readonly type: "filesLeft"; readonly found: readonly Dependents[] }
  /** Ceph cannot list its contents; `more`: what its MDSs wait for. */
  | { readonly type: "contentsUnknown"; readonly why: string; readonly more: string | undefined }
  | { readonly type: "removing"; readonly words: string }
  | ({ readonly type: "stuckMds" } & StuckMds)
  | { readonly type: "endingMdss"; readonly mdss: readonly string[] };

const sayStuck = ({ mds, pod }: StuckMds) =>
  `Ceph still lists mds.${mds}, and its ${sayEndingPod(pod)}`;

const untagging = (pool: string) => `ceph osd pool application rm ${pool} cephfs data`;

/** The sentence for a fact. */
export function explainFilesystem(filesystem: CephFilesystem, fact: FilesystemFact): string {
  const name = nameOf(filesystem);
  switch (fact.type) {
    case "poolTaken":
      return `Pool ${fact.pool} already exists and belongs to ${fact.of}; choose another pool name in the spec`;
    case "metadataLeft":
      return `Pool ${metadataPoolOf(filesystem)} has the metadata of an earlier file system ${name}; to get its files back, run ${[`ceph fs new ${name} ${metadataPoolOf(filesystem)} ${dataPoolsOf(filesystem)[0]} --force --recover`, ...fact.more.map(untagging), `ceph fs set ${name} joinable true`].map((command) => `"${command}"`).join(", then ")}; read docs/recover/rebuild.md#restore-a-file-system first, because a missing --recover loses them; for an empty file system, give the pools other names in the spec`;
    case "firstPoolInDoubt":
      return `Pool ${metadataPoolOf(filesystem)} has the metadata of an earlier file system ${name}, which needs its former first data pool: spec.dataPools begins with ${dataPoolsOf(filesystem)[0]}, but the oldest data pool is ${fact.oldest}; to get its files back, follow docs/recover/rebuild.md#restore-a-file-system with the pool that it was created with; for an empty file system, give the pools other names in the spec`;
    case "tagsLeft":
      return `Ceph does not add data pools that an earlier file system ${name} had; to add them with their data, run ${fact.more.map((pool) => `"${untagging(pool)}"`).join(", then ")}`;
    case "otherPools":
      return `File system ${name} uses pools ${[fact.metadata, ...fact.data].join(", ")}, and none of those in the spec (${[metadataPoolOf(filesystem), ...dataPoolsOf(filesystem)].join(", ")}): Ceph cannot replace the pools of a file system; name its pools in the spec, or create a file system with another name`;
    case "otherMetadataPool":
      return `spec.metadataPool has no effect, because it names pool ${metadataPoolOf(filesystem)}, and Ceph cannot replace the metadata pool ${fact.pool}; name that pool in the spec`;
    case "otherFirstPool":
      return `the first data pool ${fact.pool} is not in the spec, and stays: Ceph cannot remove it, and uses it for files without another layout; to manage it, add it to spec.dataPools`;
    case "reorderedPools":
      return `the first data pool stays ${fact.pool}, although spec.dataPools begins with ${dataPoolsOf(filesystem)[0]}: Ceph cannot change it; list it first, so that the spec tells a recovery the right pool`;
    case "poolHeld": {
      const ownName = filesystem.spec.preservePoolNames ? fact.pool : `data${fact.index}`;
      return `pool ${fact.pool} keeps its replicas and quotas, because spec.dataPools[${fact.index}] has no name and may be meant for another pool: ${fact.leftOver} has left the spec; give each entry the name of its pool, such as name: ${ownName} for ${fact.pool}`;
    }
    case "morePools":
      return `data pools that are not in the spec stay: ${fact.pools.join(", ")}; to manage them, add them to spec.dataPools`;
    case "takenAway":
      return `File system ${name} ${fact.how}`;
    case "damaged":
      return `File system ${name}: rank ${fact.ranks.join(", ")} is damaged, so no MDS can serve it; see ceph health detail for what is lost`;
    case "settingRefused":
      return `Ceph refuses to set ${fact.setting} to ${fact.value}: ${fact.words}${sayConfirmation(name, fact)}`;
    case "settingWaits":
      return `the operator sets ${fact.setting} to ${fact.value} once all ranks are active`;
    case "csiGroupLater":
      return `Creating group ${csiGroup} of file system ${name}: ${fact.why}`;
    case "csiGroupRefused":
      return `cannot create group ${csiGroup}, because the mgr module volumes does not respond: ${fact.words}`;
    case "filesLeft":
      return `The pools of file system ${name} are not empty: ${sayAllDependents(fact.found)}; to keep them, set spec.preservePoolsOnDelete; to delete them with all their data, set the annotation ${forceDeletion}: "true"`;
    case "contentsUnknown":
      return `Cannot check file system ${name} for subvolumes: ${fact.why}${fact.more === undefined ? "" : `; ${fact.more}`}; to keep it, set spec.preserveFilesystemOnDelete; to delete it with all its data, set the annotation ${forceDeletion}: "true"`;
    case "removing":
      return `Removing file system ${name}: ${fact.words}`;
    case "stuckMds":
      return `Removing file system ${name}: ${sayStuck(fact)}`;
    case "endingMdss":
      return `Removing MDSs of ${name}: ${fact.mdss.join(", ")}`;
  }
}

/** Why surplus MDSs still exist. */
export type SurplusFact =
  /** A wanted MDS does not run yet. */
  | { readonly type: "otherFirst"; readonly mds: string }
  | { readonly type: "ranksFirst" }
  | { readonly type: "specChanged" }
  /** `words` is Ceph's reason. */
  | { readonly type: "hasRank"; readonly mds: string; readonly words: string }
  /** It keeps its rank `until` then, in milliseconds since 1970. */
  | { readonly type: "newSpare"; readonly mds: string; readonly until: number }
  | { readonly type: "ending"; readonly stuck?: StuckMds | undefined };

/** The sentence for surplus MDSs. */
export function explainSurplus(
  filesystem: CephFilesystem,
  left: readonly string[],
  fact: SurplusFact,
): string {
  return `Removing surplus MDSs of ${nameOf(filesystem)}: ${left.join(", ")}; ${saySurplus(fact)}`;
}

/** Why spare MDSs exist, what keeps one from running, and what their removal waits for. */
export function explainSpares(
  { object, now }: { readonly object: CephFilesystem; readonly now: number },
  spares: readonly MdsView[],
  fact: SurplusFact,
): string {
  const nodes = new Set(spares.flatMap(({ found }) => avoidedBy(found)));
  return [
    `Spare MDSs of ${nameOf(object)}: ${spares.map(({ name }) => name).join(", ")}, because ${[...nodes].join(", ")} had lost contact with Ceph`,
    ...spares
      .filter(({ role }) => role === "none")
      .flatMap((spare) => explainAway(mdsType, { ...spare, inCeph: undefined }, now) ?? []),
    saySurplus(fact),
  ].join("; ");
}

function saySurplus(fact: SurplusFact): string {
  switch (fact.type) {
    case "otherFirst":
      return `waiting for ${fact.mds} to run`;
    case "ranksFirst":
      return "waiting for their ranks to stop";
    case "specChanged":
      return "the CephFilesystem has changed";
    case "hasRank":
      return `${fact.mds} still has a rank, and Ceph refuses to stop it: ${fact.words}`;
    case "newSpare":
      return `${fact.mds} keeps its rank until ${timeOfDay(fact.until)}, in case the fault returns`;
    case "ending":
      return fact.stuck === undefined ? "they are stopping" : sayStuck(fact.stuck);
  }
}

/** Why an MDS must not be stopped, as a clause. */
export function explainMdsHold(hold: MdsHold): string {
  switch (hold.type) {
    case "moving":
      return "it is taking over or handing over a rank";
    case "ranks":
      return "a file system that these MDSs serve still has several ranks or a standby-replay MDS";
    case "mgr":
      return `mgr ${hold.name} has restarted, and has not yet reported to the mons`;
    case "refused":
      return [`Ceph refuses to stop it: ${hold.words}`, ...sayWithoutMds(hold.others)].join("; ");
  }
}

/** The warning about standbys that cannot run. */
export function explainLostStandbys(
  lost: readonly { readonly name: string; readonly trouble: Trouble }[],
  now: number,
): string[] {
  const daemons = lost.map(({ name }) => `mds.${name}`);
  const troubled = lost.map(({ name, trouble }) => ({ object: `mds ${name}`, trouble }));
  return sayServedWithout(daemons, sayTroubles(troubled, now));
}

/** What an MDS does for another file system. */
export function explainLoan({ mds, borrower, hasRank }: Loan): string {
  const role = hasRank ? `has rank ${mds.rank}` : "is a standby-replay MDS";
  return `mds ${mds.name} ${role} of file system ${borrower.mdsmap.fs_name}`;
}

/** The MDSs that a file system lacks because others have them, and what brings them back. */
export function explainMissedLoans(loans: readonly Loan[]): string[] {
  if (loans.length === 0) return [];
  return [
    ...loans.map(explainLoan),
    "this file system gets its MDS back when the MDSs of the other file system run again; if that does not happen, see docs/troubleshoot/daemons.md#an-mds-serves-another-file-system",
  ];
}

/** Numbers of active ranks and standby MDSs. */
export function sayRanks(
  object: CephFilesystem,
  mdsmap: MdsMap,
  standbys: number,
  versions: MdsVersions,
): string {
  const serving = Object.values(mdsmap.info).filter(({ state }) => state !== "up:standby-replay");
  const active = serving.filter(({ state }) => state === "up:active");
  const moving = serving
    .filter(({ state }) => state !== "up:active")
    .map((mds) => `rank ${mds.rank} is ${mds.state} (mds ${mds.name})`);
  const without = mdsmap.in
    .filter((rank) => !serving.some((mds) => mds.rank === rank))
    .map((rank) => `rank ${rank} has no MDS`);
  const wanted = standbysOf(object);
  return [
    `File system ${nameOf(object)}: ${counted(active.length, "rank")} active, ${ranksOf(object)} wanted`,
    ...(wanted === 0 || standbys >= wanted ? [] : [`${standbys} of ${wanted} standby MDSs`]),
    ...moving,
    ...without,
    ...(versions === "mixed"
      ? ["the other ranks and standby-replay MDSs return once all MDSs run the same Ceph version"]
      : []),
  ].join("; ");
}

/** Ceph wants a confirmation for max_mds while an MDS has a health warning. */
function sayConfirmation(
  name: string,
  { setting, value }: { readonly setting: string; readonly value: string },
): string {
  if (setting !== "max_mds") return "";
  const confirm = command`ceph fs set ${name} max_mds ${value} --yes-i-really-mean-it`;
  return `; fix the warning, or run ${sayCommand(confirm)}`;
}
