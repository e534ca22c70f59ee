import { expect, test } from "@jest/globals";
import { splitMessage, stepsOf } from "./remedy.ts";

const commandsOf = (help: string, target: Parameters<typeof stepsOf>[1] = { namespace: "rook-ceph" }) =>
  stepsOf([help], target).flatMap(({ commands }) => commands);

test("a message is split at its first remedy", () => {
  expect(splitMessage("Starting OSDs: 2 of 3 up; node1 sdb has ext4; wipe it; inspected at 12:00")).toEqual({
    cause: "Starting OSDs: 2 of 3 up; node1 sdb has ext4",
    help: "wipe it; inspected at 12:00",
  });
  expect(splitMessage("Updating OSDs: 1 of 3; osd.1 is being changed").help).toBe("");
  expect(splitMessage("It has expired; renew it; Updating RGWs: 0 of 1")).toEqual({
    cause: "It has expired; Updating RGWs: 0 of 1",
    help: "renew it",
  });
});

test("a command keeps its condition above it, and what follows it below", () => {
  expect(stepsOf(["keep it; or run ceph osd purge 3, which Ceph may refuse"], { namespace: "rook-ceph" })).toEqual([
    { text: "keep it; or run", commands: ["jackdaw tools ceph osd purge 3"] },
    { text: "which Ceph may refuse", commands: [] },
  ]);
});

test.each([
  ["see kubectl logs -n a p --previous; it will be replaced", ["kubectl logs -n a p --previous"]],
  ["kubectl uncordon node2", ["kubectl uncordon node2"]],
  [`if it is gone, run "kubectl patch x y -p '{"a":null}'"`, [`kubectl -n rook-ceph patch x y -p '{"a":null}'`]],
  ["see the error: ceph osd dump: no answer (timedOut)", []],
  ["restore the quorum (jackdaw recover, or kubectl rook-ceph mons restore-quorum)", []],
])("the commands in %s", (help, commands) => {
  expect(commandsOf(help)).toEqual(commands);
});

test("each command reaches the cluster that the user looks at", () => {
  const target = { namespace: "storage", context: "my lab", program: "kubectl jackdaw" };
  expect(commandsOf("a: kubectl get x | kubectl apply -f -; b: ceph df; c: jackdaw recover --dry-run", target)).toEqual([
    "kubectl --context 'my lab' -n storage get x | kubectl --context 'my lab' apply -f -",
    "kubectl jackdaw tools -n storage --context 'my lab' ceph df",
    "kubectl jackdaw recover --dry-run -n storage --context 'my lab'",
  ]);
});
