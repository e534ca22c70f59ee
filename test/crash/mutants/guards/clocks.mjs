import { inFile } from "../in-file.mjs";

const ofClocks = "src/operator/reconciler/clock/cluster-clock.test.ts";

/** What keeps a wrong clock from replacing mons. */
export const mutants = [
  ...inFile("src/library/kube/server-time.ts", ofClocks, [
    ["clock-is-trusted", "11 minutes ahead of the others", "? time : range.from", "? time : time"],
  ]),
  ...inFile("src/operator/reconciler/clock/cluster-clock.ts", ofClocks, [
    [
      "clock-of-the-api-server-is-trusted",
      "the operator shares it",
      "ofNodes.to < earliest.to ? ofNodes : earliest",
      "earliest",
    ],
    [
      "clock-of-the-latest-server-counts",
      "one of two API servers",
      "ofNodes.to < earliest.to ? ofNodes : earliest",
      "ofNodes",
    ],
  ]),
];
