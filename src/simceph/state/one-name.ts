// The mons list one mgr and one MDS of each name; test/e2e/long/one-name-alone.test.ts shows with
// real Ceph what that means for two processes.

import { parseKeyring } from "../../operator/ceph/keyring.ts";
import type { DaemonPod } from "../pods/daemon-pods.ts";
import { logIn } from "./sim-keys.ts";
import type { SimState } from "./sim-state.ts";

/** Milliseconds for which one of two processes is listed. No usual interval is a multiple of it. */
const turnMs = 730;

/** In the place of a key: the process has ended, and no kubelet starts it again. */
const exited = "exited";

/**
 * The running process of each name that the mons list. Two take turns, and each turn counts as a new
 * process: an MDS never gets further than replay, and an active mgr never hears of all PGs.
 */
export function listedProcesses(
  state: SimState,
  type: "mgr" | "mds",
  pods: readonly DaemonPod[],
  now: number,
): DaemonPod[] {
  const keys = state.keysOfPods ?? new Map<string, string>();
  const running = pods.filter(({ uid, ready }) => ready && keys.get(uid) !== exited);
  return [...Map.groupBy(running, ({ id }) => id)].flatMap(([id, all]) => {
    const entity = `${type}.${id}`;
    const secretKey = (pod: DaemonPod) =>
      parseKeyring(pod.keyring() ?? "").find((each) => each.entity === entity)?.key ?? "";
    for (const pod of all.filter(({ hasKubelet }) => all.length > 1 || !hasKubelet))
      if (!keys.has(pod.uid)) keys.set(pod.uid, secretKey(pod));
    if (keys.size > 0) state.keysOfPods = keys;

    // a displaced standby mgr keeps its session; every other daemon has to log in again
    const restarts = all.length > 1 && (type === "mds" || state.mgrs[0]?.name === id);
    for (const pod of all.filter((each) => restarts || isNew(state, each))) {
      if (logIn(state, entity, keys.get(pod.uid) ?? secretKey(pod)) || !restarts) continue;
      // it exits, and only a kubelet starts it again with the present Secret
      keys.set(pod.uid, pod.hasKubelet ? secretKey(pod) : exited);
    }

    const left = all.filter(({ uid }) => keys.get(uid) !== exited);
    if (left.length < 2) return left;
    // no Pod will change when the turn does
    state.seen = "";
    const turn = Math.floor(now / turnMs);
    const listed = left[turn % left.length];
    return listed === undefined ? [] : [{ ...listed, uid: `${listed.uid} ${turn}` }];
  });
}

/** A restore of etcd can bring a deleted Pod back, and its kubelet then starts a new process. */
export function forgetDeletedPods({ keysOfPods }: SimState, pods: readonly DaemonPod[]): void {
  for (const uid of keysOfPods?.keys() ?? [])
    if (!pods.some((pod) => pod.uid === uid)) keysOfPods?.delete(uid);
}

/** Whether this is the UID that a process has for one turn. Early releases recorded none. */
export const isTurn = (uid: string | undefined): boolean => uid?.includes(" ") === true;

const isNew = ({ mgrs, fsMap }: SimState, { uid }: DaemonPod) =>
  !mgrs.some(({ pod }) => pod === uid) && !fsMap.mdss.some((mds) => mds.uid === uid);
