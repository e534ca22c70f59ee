import { countVoters, judgeQuorum, type Quorum } from "../../daemons/quorum.ts";
import type { World } from "./world.ts";

/** Whether the mons have a quorum, as far as the pass can tell. */
export function judgeQuorumInPass(world: World): Quorum {
  const hasAnswered = world.ceph !== undefined || world.isKeyRefused === true;
  const silence = world.isSilenceLong === true ? "longSilence" : "shortSilence";
  return judgeQuorum(countVoters(world), hasAnswered ? "answer" : silence);
}
