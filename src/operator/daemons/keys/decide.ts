// The one decision about a key that Ceph, a Secret and Pods share. Ceph holds a key and at most one
// pending key, and accepts both. A commit ends the older one. Ceph also commits by itself within 5 s
// of any login that does not have the older key, even of a failed one.

import type { Deployment, Pod } from "../../../library/kube/index.ts";
import type { AuthEntry } from "../../ceph/commands/auth.ts";
import { heldBy } from "../daemon-state.ts";
import { hasEnded, hasOnlyNewPods, runningSince } from "../pod/pods.ts";
import {
  type FormerProcess,
  findFormer,
  findSuccessor,
  measureSuccessorTime,
  type Processes,
  restartAnnotation,
  restartTimeFor,
  watchedMs,
} from "./former-process.ts";
import { type KeyRecord, keyIdOf } from "./key-record.ts";

/** All that decides about a key. */
export interface KeyFacts {
  readonly user: AuthEntry;
  /** What the Secret contains. */
  readonly secret: { readonly key: string | undefined; readonly record: KeyRecord | undefined };
  /** Those that mount the Secret. */
  readonly deployments: readonly Deployment[];
  /** Set if the spec requests a later generation. `isTurn`: these daemons restart next. */
  readonly rotation?: { readonly isTurn: boolean } | undefined;
  /** Of a mgr or an MDS. Without them, its key is neither committed nor replaced for a lock-out. */
  readonly processes?: Processes | undefined;
}

/** The next thing to do about a key. Each write of an action can be lost and repeated. */
export type KeyAction =
  /** Make a pending key, and write it into the Secret with the requested generation. */
  | { readonly type: "rotate" }
  /** Write this key into the Secret. */
  | { readonly type: "store"; readonly key: string }
  /** End the older key. */
  | { readonly type: "commit" }
  /**
   * Make a pending key, write it into the Secret, and restart the successor. The former process
   * keeps a valid key, in case the successor does not come back.
   */
  | { readonly type: "lockOut"; readonly formerPod: string }
  /** The former process has an invalid key, but still has its session. */
  | { readonly type: "endSession" }
  /** A lock-out is due, but a user holds the Deployment. */
  | { readonly type: "awaitUser"; readonly formerPod: string }
  | { readonly type: "nothing" };

/**
 * The rules, in their order:
 *
 * 1. A pending key that the Secret has is committed once no process that is to stay needs the older
 *    key. The operator leaves that to Ceph if a login will do it.
 * 2. A former process that the mons list beside a running successor is locked out.
 * 3. A rotation begins in its turn. It takes over a key that is still pending.
 * 4. The Secret has a key that Ceph accepts.
 */
export function decideKey(facts: KeyFacts): KeyAction {
  if (mayCommit(facts)) return { type: "commit" };
  const remedy = decideFight(facts);
  if (remedy !== undefined) return remedy;
  if (facts.rotation?.isTurn === true) return { type: "rotate" };
  const key = chooseKeyForSecret(facts);
  return key === facts.secret.key ? { type: "nothing" } : { type: "store", key };
}

function chooseKeyForSecret({ user, secret, deployments, rotation }: KeyFacts): string {
  const { key, pending_key: pending } = user;
  if (pending === undefined) return key;
  if (secret.key === pending) return pending;
  // The Secret was lost during a lock-out.
  if (deployments.some(({ spec }) => restartsWith(spec?.template, pending))) return pending;
  // An interrupted rotation has not written its key yet, and goes on in its turn.
  if (rotation !== undefined) return key;
  // The Secret was lost during a rotation, or a second operator has written the older key into it.
  return isOwnRecord(secret.record) ? pending : key;
}

function isOwnRecord(record: KeyRecord | undefined): record is KeyRecord {
  return record !== undefined && record.isInherited !== true;
}

function mayCommit({ user, secret: { key, record }, deployments, processes }: KeyFacts): boolean {
  if (key === undefined || key !== user.pending_key) return false;
  const hasGeneration = (each: Deployment) =>
    isOwnRecord(record) && keyIdOf(each)?.generation === record.keyGeneration;
  // A crash collector may not log in for months, and old RGWs need their key during an update.
  if (user.entity.startsWith("client."))
    return (
      isOwnRecord(record) &&
      deployments.every((each) => hasGeneration(each) && hasOnlyNewPods(each))
    );

  const [deployment] = deployments;
  if (deployment === undefined || processes === undefined) return false;
  const { pods, listed } = processes;
  // No Pod will log in, and any Pod or process of this name may be a user's repair.
  if (heldBy(deployment) === "scale")
    return hasGeneration(deployment) && listed === undefined && pods.every(hasEnded);
  // After a rotation, the new Pod has its key committed; see await-commit.sh. In a lock-out, the
  // former process is the only daemon until the mons list a successor with the new key.
  const successor = findSuccessor(processes);
  if (successor === undefined || runningSince(successor) === undefined) return false;
  return restartsWith(successor, key) && listed?.podName === successor.metadata.name;
}

/** Milliseconds in which a new process reports to the mons, and so replaces a dead one. */
const reportsWithinMs = 10_000;

/**
 * The same for a process whose Pod is gone, as after every ordinary restart. A mgr on a slow node
 * reports late, but the mons drop a dead one after 30 s.
 */
const dropsDeadWithinMs = 45_000;

function decideFight({ user, secret, deployments, processes }: KeyFacts): KeyAction | undefined {
  const [deployment] = deployments;
  if (deployment === undefined || processes === undefined) return undefined;
  const former = findFormer(processes);
  const successor = findSuccessor(processes);
  const timeMs = measureSuccessorTime(processes);
  if (former === undefined || successor === undefined || timeMs === undefined) return undefined;
  if (timeMs < (former.pod === undefined ? dropsDeadWithinMs : reportsWithinMs)) return undefined;
  const formerPod = former.podName;
  if (heldBy(deployment) !== undefined) return { type: "awaitUser", formerPod };

  const newest = user.pending_key ?? user.key;
  const hasOwnKey =
    secret.key === newest && restartsWith(successor, newest) && !isTwinOf(former, successor);
  if (!hasOwnKey) return { type: "lockOut", formerPod };
  if (user.pending_key !== undefined) return undefined;
  // A Pod that is gone does not show its key. If the end of its session does not help, it is valid.
  return timeMs < watchedMs ? { type: "endSession" } : { type: "lockOut", formerPod };
}

/** Whether a lock-out has made this Pod or template start with this key. */
function restartsWith(
  object: { readonly metadata?: Pod["metadata"] | undefined } | undefined,
  key: string,
): boolean {
  return object?.metadata?.annotations?.[restartAnnotation] === restartTimeFor(key);
}

/** Whether the former process has started with the same lock-out's key as its successor. */
function isTwinOf({ podName, pod }: FormerProcess, { metadata }: Pod): boolean {
  // The names of the Pods of one template differ only in their last five characters.
  if (pod === undefined) return podName.slice(0, -5) === metadata.name?.slice(0, -5);
  return (
    pod.metadata.annotations?.[restartAnnotation] === metadata.annotations?.[restartAnnotation]
  );
}
