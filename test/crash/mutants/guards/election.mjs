import { inFile } from "../in-file.mjs";

const ofElection = "src/library/runtime/election/leader-election.test.ts";

/** What keeps a process from acting without its Lease. */
export const mutants = [
  ...inFile("src/library/runtime/election/lease-claim.ts", ofElection, [
    [
      "lease-led-after-a-late-claim",
      "after another has taken over",
      "refuseIfSlow(renewedAt);",
      "",
    ],
    [
      "lease-counted-from-the-answer",
      "from the sending of a renewal",
      "renewedAt = sentAt;",
      "renewedAt = monotonicMs(clock);",
    ],
    ["lease-taken-by-a-slow-process", "too slow to keep it", "refuseIfSlow(askedAt);", ""],
  ]),
];
