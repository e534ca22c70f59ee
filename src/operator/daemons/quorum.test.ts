import { expect, test } from "@jest/globals";
import { judgeQuorum, type Quorum, type Reply } from "./quorum.ts";

test.each<[running: number, doubtful: number, stopped: number, Reply, Quorum]>([
  [0, 0, 3, "answer", "there"],
  [3, 0, 0, "longSilence", "unknown"],
  [2, 0, 1, "longSilence", "unknown"],
  [1, 1, 1, "shortSilence", "unknown"],
  [1, 1, 1, "longSilence", "lost"],
  [1, 0, 2, "shortSilence", "lost"],
  [2, 0, 2, "shortSilence", "lost"],
])(
  "with %d mons running, %d doubtful and %d stopped, after %s, the quorum is %s",
  (running, doubtful, stopped, reply, quorum) => {
    expect(judgeQuorum({ running, doubtful, stopped }, reply)).toBe(quorum);
  },
);
