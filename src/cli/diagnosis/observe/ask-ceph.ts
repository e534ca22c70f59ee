import type { Deployment, Stored } from "../../../library/kube/index.ts";
import { observeRoom, type RoomFacts } from "../../../operator/capacity/observe.ts";
import { observeUnscaled } from "../../../operator/capacity/unscaled.ts";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import { isCephError } from "../../../operator/ceph/ceph-error.ts";
import { type CephStatus, clusterStatus } from "../../../operator/ceph/commands/cluster.ts";
import { type ConfigSetting, configDump } from "../../../operator/ceph/commands/config.ts";
import { type CrushMap, crushDump } from "../../../operator/ceph/commands/crush.ts";
import {
  type CephDevice,
  commitLatencies,
  type Latencies,
  listDevices,
} from "../../../operator/ceph/commands/devices.ts";
import type { FsMap } from "../../../operator/ceph/commands/fs.ts";
import { withTimeout } from "../../../operator/ceph/limits.ts";
import { orUndefined } from "../../../operator/ceph/or-undefined.ts";
import { judgedSettings } from "../../../operator/hazards/left-settings.ts";
import { type HealthFacts, observeHealth } from "../../../operator/reconciler/health/observe.ts";
import { missingRightForCeph, reachCeph } from "../../cluster/ceph.ts";
import { known, lackOf } from "../../cluster/fact.ts";
import { type Look, readFact } from "../../cluster/look.ts";
import { type CheckFacts, observeChecks } from "../health-checks/observe.ts";

/**
 * `hasMajority`: the Pods of most mons are ready or have just started, or the mons have shown their
 * quorum. Ceph is not asked if it is external or has no mons, or if the user lacks a right.
 */
export type CephAnswer =
  | {
      readonly type: "answered";
      readonly health: HealthFacts;
      readonly checks: CheckFacts;
      readonly crush?: CrushMap | undefined;
      /** Those of the mons' settings that hazards depend on. */
      readonly settings?: readonly ConfigSetting[] | undefined;
      /** These three are undefined if no mgr answers. */
      readonly space?: RoomFacts | undefined;
      readonly latencies?: Latencies | undefined;
      readonly devices?: readonly CephDevice[] | undefined;
    }
  | {
      readonly type: "silent";
      readonly hasMajority: boolean;
      readonly words: string;
      /** The mons have given their status, and only a later question has failed. */
      readonly hasQuorum?: true;
      /** The mons have a quorum, which refuses the admin key. */
      readonly isKeyRefused?: true;
    }
  | { readonly type: "notAsked"; readonly lacksIdentity?: boolean };

/**
 * Milliseconds for each attempt to reach Ceph. The second one uses another mon's Pod: the first may
 * be on a node that has just died.
 */
const attemptsMs = { withMajority: [3000, 4000], withoutMajority: [1500] } as const;

/** Asks Ceph through the Pods of its mons, of which `stopped` do not run. */
export async function askCeph(
  look: Look,
  mons: readonly Stored<Deployment>[],
  stopped: number,
): Promise<CephAnswer> {
  if (mons.length === 0) return { type: "notAsked" };
  const hasMajority = stopped * 2 < mons.length;
  const reached = await readFact(look, reachCeph(look, look.namespace, mons));
  const connection = known(reached);
  if (connection === undefined)
    return hasMajority
      ? { type: "notAsked", lacksIdentity: "value" in reached }
      : { type: "silent", hasMajority, words: "" };
  let words = "";
  let hasQuorum = false;
  for (const timeoutMs of hasMajority ? attemptsMs.withMajority : attemptsMs.withoutMajority) {
    const ceph = withTimeout(connection, timeoutMs);
    try {
      const status = await readStatus(ceph);
      hasQuorum = status.quorum.length > 0;
      const health = await observeHealth(ceph, status, look.clock.now());
      const { osdMap } = health;
      const hasMgr = status.mgrmap.available;
      const askingCrush = orUndefined(crushDump(ceph));
      const [checks, crush, settings, unscaled] = await Promise.all([
        observeChecks(look, ceph, health),
        askingCrush,
        orUndefined(configDump(ceph).then(judgedSettings)),
        askingCrush.then((map) => (hasMgr ? observeUnscaled(ceph, map, osdMap?.pools) : [])),
      ]);
      // This comes last, because a mgr that does not answer ends the session for all questions.
      const known = { crush, osdMap: checks.osdMap, use: checks.use, status, unscaled };
      const [space, latencies, devices] = hasMgr
        ? await Promise.all([
            orUndefined(observeRoom(ceph, known)),
            orUndefined(commitLatencies(ceph)),
            orUndefined(listDevices(ceph)),
          ])
        : [];
      return {
        type: "answered",
        health,
        checks: { ...checks, unscaled },
        crush,
        settings,
        space,
        latencies,
        devices,
      };
    } catch (error) {
      if (!isCephError(error)) throw error;
      words = error.words;
      const right = missingRightForCeph(error, look.namespace);
      if (right === undefined && isCephError(error, "EACCES", "EPERM"))
        return { type: "silent", hasMajority, words, isKeyRefused: true };
      if (right === undefined) continue;
      look.gaps.push(lackOf(right));
      if (hasMajority) return { type: "notAsked" };
    }
  }
  return hasQuorum
    ? { type: "silent", hasMajority: true, hasQuorum, words }
    : { type: "silent", hasMajority, words };
}

/**
 * In an election, a mon answers with an empty quorum, whose age means nothing. Only mons with a
 * quorum admit a client, so that election has just begun.
 */
async function readStatus(ceph: Ceph): Promise<CephStatus> {
  const status = await clusterStatus(ceph);
  return status.quorum.length === 0 ? { ...status, quorum_age: 0 } : status;
}

/**
 * Whether Ceph's maps lack a daemon, or count it as down. Ceph names no standby mgr, so mgrs count
 * only if none is active.
 */
export function isMissed(
  ceph: CephAnswer,
  fsMap: FsMap | undefined,
  type: string,
  id: string,
): boolean {
  if (ceph.type !== "answered") return ceph.type === "silent" && type === "mon";
  const { quorum_names, mgrmap } = ceph.health.status;
  if (type === "mon") return !quorum_names.includes(id);
  if (type === "mgr") return !mgrmap.available;
  if (type === "osd")
    return ceph.checks.osdMap?.osds.some(({ osd, up }) => String(osd) === id && up === 0) === true;
  const mdss = fsMap && [
    ...fsMap.standbys,
    ...fsMap.filesystems.flatMap(({ mdsmap }) => Object.values(mdsmap.info)),
  ];
  return type === "mds" && mdss?.every(({ name }) => name !== id) === true;
}
