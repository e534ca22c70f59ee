import { inFile } from "../in-file.mjs";

const ofOperators = "src/reconcile/cluster/other-operator.test.ts";

/** What keeps the operator away from the work of people and of other operators. */
export const mutants = [
  ...inFile("src/reconcile/cluster/other-operator.ts", ofOperators, [
    [
      "second-operator-never-yields",
      "writes nothing while",
      "return isHeld ? named : undefined;",
      "return undefined;",
    ],
    ["named-operator-yields", "the oldest mon decides", " || named === operatorNamespace", ""],
  ]),
];
