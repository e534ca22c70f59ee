import { type Deployment, monotonicMs, type Stored } from "../../../library/kube/index.ts";
import { observeRoom, type RoomFacts } from "../../../operator/capacity/observe.ts";
import { observeUnscaled } from "../../../operator/capacity/unscaled.ts";
import type { Ceph } from "../../../operator/ceph/ceph.ts";
import { type CephError, isCephError } from "../../../operator/ceph/ceph-error.ts";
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
import { quorumStatus } from "../../../operator/ceph/commands/mon.ts";
import { withTimeout } from "../../../operator/ceph/limits.ts";
import { orUndefined } from "../../../operator/ceph/or-undefined.ts";
import {
  judgeQuorum,
  longSilenceMs,
  mayMajorityRun,
  type Quorum,
  type Reply,
  type Voters,
} from "../../../operator/daemons/quorum.ts";
import { judgedSettings } from "../../../operator/hazards/left-settings.ts";
import { type HealthFacts, observeHealth } from "../../../operator/reconciler/health/observe.ts";
import { missingRightForCeph, reachCeph } from "../../cluster/ceph.ts";
import { known, lackOf } from "../../cluster/fact.ts";
import { type Look, readFact } from "../../cluster/look.ts";
import { type CheckFacts, observeChecks } from "../health-checks/observe.ts";

/** Ceph is not asked if it is external or has no mons, or if the user lacks a right. */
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
      /** It is there if the mons have answered one question, and another one has failed. */
      readonly quorum: Quorum;
      readonly voters: Voters;
      readonly words: string;
      /** The mons have a quorum, which refuses the admin key. */
      readonly isKeyRefused?: true;
    }
  | { readonly type: "notAsked"; readonly lacksIdentity?: boolean };

/** Milliseconds for each question of the first attempt, and at least for those of the second. */
const limitsMs = { first: 3000, second: 4000, withoutMajority: 1500 } as const;

/**
 * Asks Ceph through the Pods of its mons.
 *
 * 1. The first attempt is brief, because its Pod may be on a node that has just died.
 * 2. If it fails, one small question through another Pod gets the full time, unless too many mons
 *    have stopped. That tells slow mons from silent ones.
 * 3. If the mons answer it, a second attempt follows at their pace.
 */
export async function askCeph(
  look: Look,
  mons: readonly Stored<Deployment>[],
  voters: Voters,
): Promise<CephAnswer> {
  if (mons.length === 0) return { type: "notAsked" };
  const mayAnswer = mayMajorityRun(voters);
  const silent = (reply: Reply, words: string) =>
    ({ type: "silent", quorum: judgeQuorum(voters, reply), voters, words }) as const;
  const reached = await readFact(look, reachCeph(look, look.namespace, mons));
  const connection = known(reached);
  if (connection === undefined)
    return mayAnswer
      ? { type: "notAsked", lacksIdentity: "value" in reached }
      : silent("shortSilence", "");

  let hasAnswered = false;
  const attempt = async (timeoutMs: number) => {
    const ceph = withTimeout(connection, timeoutMs);
    const status = await readStatus(ceph);
    hasAnswered ||= status.quorum.length > 0;
    return readDetails(look, ceph, status);
  };
  const attemptPatiently = async () => {
    const sentAt = monotonicMs(look.clock);
    const { quorum } = await quorumStatus(connection, { timeoutMs: longSilenceMs });
    hasAnswered ||= quorum.length > 0;
    const paceMs = Math.ceil(2 * (monotonicMs(look.clock) - sentAt));
    return attempt(Math.min(Math.max(limitsMs.second, paceMs), longSilenceMs));
  };

  try {
    return await attempt(mayAnswer ? limitsMs.first : limitsMs.withoutMajority).catch(
      (error: unknown) => {
        const isFinal = !isCephError(error) || isRefusal(error, look);
        if (isFinal || !(mayAnswer || hasAnswered)) throw error;
        return attemptPatiently();
      },
    );
  } catch (error) {
    if (!isCephError(error)) throw error;
    const right = missingRightForCeph(error, look.namespace);
    if (right !== undefined) {
      look.gaps.push(lackOf(right));
      return mayAnswer ? { type: "notAsked" } : silent("shortSilence", error.words);
    }
    if (isRefusal(error, look)) return { ...silent("answer", error.words), isKeyRefused: true };
    return silent(hasAnswered ? "answer" : "longSilence", error.words);
  }
}

/** Whether Kubernetes refuses the user, or Ceph the key. Asking again would not help. */
const isRefusal = (error: CephError, { namespace }: Look): boolean =>
  missingRightForCeph(error, namespace) !== undefined || isCephError(error, "EACCES", "EPERM");

async function readDetails(look: Look, ceph: Ceph, status: CephStatus): Promise<CephAnswer> {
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
}

export const isQuorumLost = (ceph: CephAnswer): boolean =>
  ceph.type === "silent" && ceph.quorum === "lost";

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
