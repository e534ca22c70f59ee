import { type ExitWords, explainExit } from "../../../../daemons/diagnosis/explain-exit.ts";
import type { AnswerCodes, ScriptAnswer } from "../../../../daemons/diagnosis/script-answer.ts";
import type { Trouble } from "../../../../daemons/diagnosis/trouble.ts";

/** The answers of mon.sh. `claim` is empty for a mon whose store is in dataDirHostPath. */
export const monCodes = {
  foreignStore: ["mon", "node", "claim"],
  lostStore: ["mon", "node", "claim"],
  storeNotCreated: ["node"],
} as const satisfies AnswerCodes;

/** A mon's trouble with words for the answer of its start script. */
export const explainMonExit = (trouble: Trouble): Trouble => explainExit(trouble, monCodes, sayAnswer);

/** A CephCluster that was deleted by mistake no longer exists either, and its OSDs are useless without the mons' maps. */
const onlyIfGivenUp =
  "only if nobody needs that cluster's data; to get that cluster back, restore its Secret rook-ceph-mon, or see docs/disasters.md";

function sayAnswer(answer: ScriptAnswer<typeof monCodes>): ExitWords {
  switch (answer.code) {
    case "foreignStore":
      return answer.claim === ""
        ? {
            what: `the mon store in dataDirHostPath on node ${answer.node} belongs to another cluster`,
            help: `remove its folder mon-${answer.mon} ${onlyIfGivenUp}; or use another dataDirHostPath for this CephCluster`,
          }
        : {
            what: `volume claim ${answer.claim} contains the mon store of another cluster`,
            help: `delete the claim ${onlyIfGivenUp}`,
          };
    case "lostStore": {
      const [place, store] =
        answer.claim === ""
          ? [`in dataDirHostPath on node ${answer.node}`, `its folder mon-${answer.mon}`]
          : [`on volume claim ${answer.claim}`, "the claim"];
      return {
        what: `mon ${answer.mon} has no store ${place}, but its cluster exists and no quorum of other mons answers`,
        help: `restore ${store}, or restore the quorum from a mon that still has its store (jackdaw recover, or kubectl rook-ceph mons restore-quorum)`,
      };
    }
    case "storeNotCreated":
      return { what: `ceph-mon --mkfs created no store on node ${answer.node}` };
  }
}
