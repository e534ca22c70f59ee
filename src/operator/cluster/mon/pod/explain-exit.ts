import { advise, command } from "../../../daemons/trouble/advice.ts";
import { type ExitWords, explainExit } from "../../../daemons/trouble/explain-exit.ts";
import {
  type AnswerCodes,
  readAnswerLine,
  type ScriptAnswer,
} from "../../../daemons/trouble/script-answer.ts";
import { type Trouble } from "../../../daemons/trouble/trouble.ts";
import { sayObjects } from "../../../text.ts";

/** The answers of mon.sh. `claim` is empty for a mon whose store is in dataDirHostPath. */
export const monCodes = {
  foreignStore: ["mon", "node", "claim"],
  lostStore: ["mon", "node", "claim"],
  storeNotCreated: ["node"],
} as const satisfies AnswerCodes;

type MonAnswer = ScriptAnswer<typeof monCodes>;
type StoreAnswer = Exclude<MonAnswer, { code: "storeNotCreated" }>;

/**
 * Why a mon's start script has refused to run it: the store is another cluster's, or there is none.
 * Undefined for any other trouble.
 */
export function storeAnswerOf(trouble: Trouble | undefined): StoreAnswer | undefined {
  const answer = readAnswerLine(monCodes, trouble?.exit?.message.trim() ?? "");
  return answer?.code === "storeNotCreated" ? undefined : answer;
}

/**
 * A mon's trouble with words for the answer of its start script. `all` are the troubles of all
 * mons, including this one. Those whose stores have the same fault get the same words, with one
 * remedy for all of them.
 */
export function explainMonExit(trouble: Trouble, all: readonly Trouble[] = [trouble]): Trouble {
  const explained = explainExit(trouble, monCodes, (answer): ExitWords => {
    if (answer.code === "storeNotCreated")
      return { what: `ceph-mon --mkfs created no store on node ${answer.node}` };
    const alike = all
      .flatMap((each) => storeAnswerOf(each) ?? [])
      .filter(({ code }) => code === answer.code);
    return sayStores(answer.code, alike);
  });
  // one mon may have been restarted already, and another one not yet
  return storeAnswerOf(trouble) === undefined ? explained : { ...explained, what: "cannot start" };
}

/**
 * The way back comes first: the OSDs of the earlier cluster have all its data, and a removed store
 * makes it harder to get that.
 */
function sayStores(code: StoreAnswer["code"], answers: readonly StoreAnswer[]): ExitWords {
  const places = sayObjects(
    answers.map(({ mon, node, claim }) =>
      claim === "" ? `folder mon-${mon} on ${node}` : `PVC ${claim}`,
    ),
  );
  if (code === "lostStore")
    return {
      what: "it has no store, but its cluster exists and no quorum of other mons answers",
      help: [
        advise(
          "to restore the quorum from the stores or OSDs that are left",
          command`jackdaw recover`,
        ),
        advise(`or bring back ${places}`),
      ],
    };
  const hasFolder = answers.some(({ claim }) => claim === "");
  return {
    what: `its store${hasFolder ? " in dataDirHostPath" : ""} belongs to another cluster`,
    help: [
      advise(
        "to get that cluster back with its data, as after a reinstallation",
        command`jackdaw recover`,
      ),
      ...(hasFolder ? [advise("to leave it as it is, use another dataDirHostPath")] : []),
      advise(`only if nobody needs that cluster's data, remove ${places}`),
    ],
  };
}
