import { inFile } from "../in-file.mjs";

const folder = "src/operator/cluster/mon";
const test = `${folder}/placement/in-the-way.test.ts`;

/** The guards before a mon leaves for its successor under a user's rule, and before its Pod goes. */
export const mutants = [
  ...inFile(`${folder}/placement/place.ts`, test, [
    [
      "mon-makes-way-for-a-refused-successor",
      "is too small",
      " &&\n    input.refuses(node, id) === undefined",
      "",
    ],
    [
      "mon-leaves-although-a-stop-is-enough",
      "stopping it frees",
      "mon.out === undefined ? others : present",
      "others",
    ],
    [
      "mon-makes-way-as-tie-breaker",
      "tie-breaker",
      " && !isLastInItsSite(input, present, mon)",
      "",
    ],
  ]),
  ...inFile(`${folder}/decide.ts`, test, [
    [
      "mon-makes-way-before-it-is-lost",
      "comes back in time",
      "lost.findLast((mon) => ruleInTheWay(seen, mon) !== undefined && makesWay(seen, mon))",
      "members.findLast((mon) => ruleInTheWay(seen, mon) !== undefined)",
    ],
    [
      "mon-keeps-a-shut-out-successor",
      "keeps Pending",
      " || next.shutOut?.includes(failed.id)",
      "",
    ],
  ]),
  ...inFile("src/operator/cluster/dead-nodes/stuck-pods.ts", test, [
    ["mon-pod-forced-without-need", "in nobody's way", " && keepsMonPending(world, pod)", ""],
    ["mon-pod-forced-before-its-time", "grace period", "isStuck(pod, world) && ", ""],
    [
      "mon-pod-forced-on-a-ready-node",
      "left to the kubelet",
      "isStuck(pod, world) && ",
      'Date.parse(pod.metadata.deletionTimestamp ?? "") <= world.now && ',
    ],
    [
      "mon-pod-forced-in-the-monmap",
      "in its own way",
      "const inTheWay = removed.filter(",
      "const inTheWay = world.pods.filter(",
    ],
  ]),
];
