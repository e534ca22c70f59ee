import { globSync, readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { whyNotCases } from "../why-not/cases/index.ts";

const root = new URL("../../", import.meta.url).pathname;

/** A command with its arguments, up to the end of its clause, its string or its stage of a pipe. */
const kubectl = /\bkubectl (?:-n|[a-z-]+) [^;,|`"\n]+/g;

/** The commands about objects without a namespace, and those whose files have the namespaces. */
const needsNone =
  /^kubectl (apply|cordon|uncordon|drain|taint|\S+ (nodes?|pv|objectbucket|storageclass|namespace))\b/;

const withoutNamespace = (text: string): string[] =>
  (text.match(kubectl) ?? []).filter(
    (command) => !needsNone.test(command) && !/ (-n|--namespace|-A)\b/.test(command),
  );

test.each([
  ["kubectl annotate deployment rook-ceph-osd-1 a=b; see kubectl logs -n storage x", 1],
  ["kubectl rook-ceph mons restore-quorum", 1],
  ["kubectl -n storage create secret tls a -o yaml | kubectl apply -f -", 0],
  ["kubectl uncordon node1, kubectl describe node node1", 0],
])("the search for commands without a namespace finds in %s: %d", (text, count) => {
  expect(withoutNamespace(text)).toHaveLength(count);
});

/** `jackdaw status` adds the namespace to the remedies of reasons, which the reference also has. */
const remedyOfReason = /\bhelps:\s+".*"/g;
const comment = /^\s*(\/\/|\/?\*).*$/gm;

test("every kubectl command in the operator's code has its namespace", () => {
  const files = globSync(
    "src/operator/{api,capacity,cluster,csi,daemons,hazards,kinds,pools,reconciler,rgw}/**/*.ts",
    {
      cwd: root,
    },
  ).filter((file) => !file.endsWith(".test.ts"));
  const found = files.flatMap((file) => {
    const code = readFileSync(root + file, "utf8")
      .replaceAll(comment, "")
      .replaceAll(remedyOfReason, "");
    return withoutNamespace(code).map((command) => `${file}: ${command}`);
  });

  expect(files).toContain("src/operator/cluster/osd/explain-exit.ts");
  expect(found).toEqual([]);
});

test("every kubectl command in a documented message has its namespace", () => {
  const messages = Object.values(whyNotCases).flatMap((cases) => cases.map((each) => each.message));

  expect(messages.flatMap(withoutNamespace)).toEqual([]);
});
