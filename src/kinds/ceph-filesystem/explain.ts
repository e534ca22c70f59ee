import {
  type CephFilesystem,
  dataPoolsOf,
  metadataPoolOf,
  nameOf,
  ranksOf,
  standbysOf,
} from "../../api/ceph-filesystem/ceph-filesystem.ts";
import type { MdsMap } from "../../ceph/commands/fs.ts";
import { csiGroup } from "../../ceph/commands/subvolume-groups.ts";
import { shellWord } from "../../ceph/quote.ts";
import { deploymentTrouble } from "../../daemons/diagnosis/daemon-trouble.ts";
import { sayTrouble } from "../../daemons/diagnosis/trouble.ts";
import { readySince, timeOfDay } from "../../daemons/pod/pods.ts";
import { sayHold } from "../../daemons/rollout/explain.ts";
import type { Rollout } from "../../daemons/rollout/roll-out.ts";
import { forceDeletion } from "../../reconcile/is-forced.ts";
import { mdsType } from "./daemon-type.ts";
import type { MdsVersions } from "./decide.ts";
import type { MdsHold } from "./mds-rollout.ts";
import type { MdsView } from "./mds-view.ts";
import type { View } from "./observe.ts";

/** Facts to report about a file system. `words` is Ceph's error. */
export type FilesystemFact =
  /** The image of the mons is not known yet. */
  | { readonly type: "noImage" }
  /** A pool in the spec belongs to another service or file system. */
  | { readonly type: "poolTaken"; readonly pool: string; readonly of: string }
  /** It exists, and uses none of the pools in the spec. */
  | { readonly type: "otherPools"; readonly metadata: string; readonly data: readonly string[] }
  /** Its metadata pool, or its first data pool, is not in the spec. */
  | { readonly type: "otherMetadataPool" | "otherFirstPool"; readonly pool: string }
  /** Names of data pools that are missing in the spec. */
  | { readonly type: "morePools"; readonly pools: readonly string[] }
  /** A user has taken it from its MDSs; `how` says how. */
  | { readonly type: "takenAway"; readonly how: string }
  | { readonly type: "damaged"; readonly ranks: readonly number[] }
  | { readonly type: "settingRefused"; readonly setting: string; readonly value: string; readonly words: string }
  | { readonly type: "csiGroupLater"; readonly why: string }
  | { readonly type: "csiGroupRefused"; readonly words: string }
  /** Subvolumes were created after the last check. */
  | { readonly type: "subvolumesCame" }
  /** Ceph cannot list its contents; `more`: what its MDSs wait for. */
  | { readonly type: "contentsUnknown"; readonly why: string; readonly more: string | undefined }
  | { readonly type: "removing"; readonly words: string }
  | { readonly type: "endingMdss"; readonly mdss: readonly string[] };

/** The sentence for a fact. */
export function explainFilesystem(filesystem: CephFilesystem, fact: FilesystemFact): string {
  const name = nameOf(filesystem);
  switch (fact.type) {
    case "noImage":
      return "Waiting for the mons of the CephCluster: the MDSs need to know their image";
    case "poolTaken":
      return `Pool ${fact.pool} already exists and belongs to ${fact.of}; choose another pool name in the spec`;
    case "otherPools":
      return `File system ${name} uses pools ${[fact.metadata, ...fact.data].join(", ")}, and none of those in the spec (${[metadataPoolOf(filesystem), ...dataPoolsOf(filesystem)].join(", ")}): Ceph cannot replace the pools of a file system; name its pools in the spec, or create a file system with another name`;
    case "otherMetadataPool":
      return `spec.metadataPool has no effect, because it names pool ${metadataPoolOf(filesystem)}, and Ceph cannot replace the metadata pool ${fact.pool}; name that pool in the spec`;
    case "otherFirstPool":
      return `the first data pool ${fact.pool} is not in the spec, and stays: Ceph cannot remove it, and uses it for files without another layout; to manage it, add it to spec.dataPools`;
    case "morePools":
      return `data pools that are not in the spec stay: ${fact.pools.join(", ")}; to remove one that contains no files, run ceph fs rm_data_pool ${name} ${shellWord(fact.pools[0] ?? "")}`;
    case "takenAway":
      return `File system ${name} ${fact.how}`;
    case "damaged":
      return `File system ${name}: rank ${fact.ranks.join(", ")} is damaged, so no MDS can serve it; see ceph health detail for what is lost`;
    case "settingRefused":
      return `Ceph refuses to set ${fact.setting} to ${fact.value}: ${fact.words}`;
    case "csiGroupLater":
      return `Creating group ${csiGroup} of file system ${name}: ${fact.why}`;
    case "csiGroupRefused":
      return `cannot create group ${csiGroup}, because the mgr module volumes does not respond: ${fact.words}`;
    case "subvolumesCame":
      return `File system ${name} has new subvolumes or files`;
    case "contentsUnknown":
      return `Cannot check file system ${name} for subvolumes: ${fact.why}${fact.more === undefined ? "" : `; ${fact.more}`}; to delete it with all its data, set the annotation ${forceDeletion}: "true"`;
    case "removing":
      return `Removing file system ${name}: ${fact.words}`;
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
  | { readonly type: "ending" };

/** The sentence for surplus MDSs. */
export function explainSurplus(filesystem: CephFilesystem, left: readonly string[], fact: SurplusFact): string {
  return `Removing surplus MDSs of ${nameOf(filesystem)}: ${left.join(", ")}; ${saySurplus(fact)}`;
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
    case "ending":
      return "they are stopping";
  }
}

/** Progress of the MDSs, and the obstacle of each one that is not back; `now` in milliseconds since 1970. */
export function sayMdss(
  { object, now }: { readonly object: CephFilesystem; readonly now: number },
  view: Pick<View, "mdss">,
  open: readonly MdsView[],
  { progress, held, rejected }: Rollout<MdsHold>,
): string {
  const all = view.mdss.length;
  const what =
    progress === undefined
      ? `Starting MDSs of ${nameOf(object)}: ${view.mdss.filter(({ isBack }) => isBack).length} of ${all} running`
      : `Updating MDSs of ${nameOf(object)}: ${all - open.length} of ${all} updated`;
  // a Deployment that the API server rejects is not being created
  const troubles = open.filter(({ found }) => found !== undefined || rejected === undefined).flatMap((mds) => troubleOf(mds, now) ?? []);
  return [what, ...(held === undefined ? [] : [sayHold(held, sayMdsHold)]), ...troubles].join("; ");
}

/** Why an MDS must not be stopped, as a clause. */
function sayMdsHold(hold: MdsHold): string {
  switch (hold.type) {
    case "othersFirst":
      return `the ${hold.first} daemons restart first; see the CephCluster`;
    case "moving":
      return "it is taking over or handing over a rank";
    case "ranks":
      return "its file system still has several ranks or a standby-replay MDS";
    case "refused":
      return `Ceph refuses to stop it: ${hold.words}`;
  }
}

/** What keeps an MDS from being back; undefined if it is back. */
function troubleOf({ name, isBack, found, pod, role, state }: MdsView, now: number): string | undefined {
  if (isBack) return undefined;
  if (found === undefined) return `mds ${name} is being created`;
  const where = pod?.spec?.nodeName === undefined ? "" : ` on ${pod.spec.nodeName}`;
  const trouble = deploymentTrouble(found, pod === undefined ? [] : [pod], { now, fields: mdsType.fields });
  if (trouble !== undefined) return `mds ${name}${where} ${sayTrouble(trouble, now)}`;
  if (pod === undefined) return `mds ${name} has no Pod`;
  const since = `since ${timeOfDay(readySince(pod))}`;
  if (role === "none") return `mds ${name}${where} is not registered in Ceph yet (${since})`;
  return `mds ${name}${where} is ${role === "moving" ? state : "not ready"} (${since})`;
}

/** Numbers of active ranks and standby MDSs. */
export function sayRanks(object: CephFilesystem, mdsmap: MdsMap, standbys: number, versions: MdsVersions): string {
  const serving = Object.values(mdsmap.info).filter(({ state }) => state !== "up:standby-replay");
  const active = serving.filter(({ state }) => state === "up:active");
  const moving = serving.filter(({ state }) => state !== "up:active").map((mds) => `rank ${mds.rank} is ${mds.state} (mds ${mds.name})`);
  const without = mdsmap.in.filter((rank) => !serving.some((mds) => mds.rank === rank)).map((rank) => `rank ${rank} has no MDS`);
  const wanted = standbysOf(object);
  return [
    `File system ${nameOf(object)}: ${active.length} ranks active, ${ranksOf(object)} wanted`,
    ...(wanted === 0 || standbys >= wanted ? [] : [`${standbys} of ${wanted} standby MDSs`]),
    ...moving,
    ...without,
    ...(versions === "mixed" ? ["the other ranks and standby-replay MDSs return once all MDSs run the same Ceph version"] : []),
  ].join("; ");
}
