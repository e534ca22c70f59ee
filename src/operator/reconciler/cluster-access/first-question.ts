import { appOf } from "../../daemons/labels.ts";
import { apps } from "../../daemons/names.ts";
import { mayRunSince } from "../../daemons/pod/pods.ts";
import {
  countVoters,
  doesMajorityRun,
  longSilenceMs,
  mayMajorityRun,
  type VoterObjects,
} from "../../daemons/quorum.ts";

/** Milliseconds to wait if too many mons have stopped: Kubernetes may be behind. */
const withoutMajorityMs = 1500;

/**
 * When each mon's Pod started. Includes Pods that are not ready: the quorum forms seconds before
 * the kubelet runs the probes. Also includes the evicted Pods of silent kubelets.
 */
const listMonStarts = ({ pods, now }: Pick<VoterObjects, "pods" | "now">): number[] =>
  pods.filter((pod) => appOf(pod) === apps.mon).flatMap((pod) => mayRunSince(pod, now) ?? []);

/** Whether a question may get an answer. A mon outlives its Pod if that was deleted by force. */
export function mayMonsAnswer(objects: VoterObjects): boolean {
  if (listMonStarts(objects).length > 0) return true;
  const voters = countVoters(objects);
  return voters.doubtful > 0 && mayMajorityRun(voters);
}

/**
 * How many milliseconds a pass waits for Ceph's first answer.
 *
 * 1. While the mons form their quorum, it waits only briefly, because the quorum triggers the next
 *    pass anyway. The longer they have been running, the longer it waits, because they may be slow.
 * 2. If too many mons have stopped, the status should say so soon.
 * 3. If the majority depends on a doubtful mon, only a long wait tells whether there is a quorum.
 */
export function limitFirstQuestion(objects: VoterObjects): number {
  const voters = countVoters(objects);
  const byAgeMs = (objects.now - Math.min(...listMonStarts(objects))) / 6;
  if (doesMajorityRun(voters)) return Math.min(longSilenceMs, byAgeMs);
  return mayMajorityRun(voters) ? longSilenceMs : Math.min(withoutMajorityMs, byAgeMs);
}
