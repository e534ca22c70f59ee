import { expect, test } from "@jest/globals";
import { plainScreen } from "../../frame/terminal.ts";
import { explainPlan, summarizePlan } from "./explain.ts";
import type { Plan } from "./make-plan.ts";

const namespace = "rook-ceph";
const empty: Plan = {
  irreversible: [],
  objects: [],
  commands: [],
  restarts: [],
  unknown: [],
  statuses: [],
  unanswered: [],
  warnings: [],
};
const many = (prefix: string, length: number) =>
  Array.from({ length }, (_, index) => `${prefix}-${index}`);
const status = (name: string, isReady: boolean) => ({
  kind: "CephBlockPool",
  namespace,
  name,
  isReady,
  reason: "",
  message: "",
});

test("the summary of a plan for 1,000 OSDs fits on one screen", () => {
  const daemons = [
    ...many("rook-ceph-mon", 3),
    ...many("rook-ceph-osd", 1000),
    "rook-ceph-rbd-mirror-a",
  ];
  const plan: Plan = {
    ...empty,
    irreversible: [
      'CephBlockPool "rook-ceph/mgr": The operator will reduce pool .mgr from 3 to 2 replicas',
    ],
    objects: [
      ...daemons.map((name) => ({
        what: "change" as const,
        kind: "Deployment",
        namespace,
        name,
        fields: [{ field: "a", to: 1 }],
      })),
      ...many("job", 200).map((name) => ({
        what: "delete" as const,
        kind: "Job",
        namespace,
        name,
        fields: [],
      })),
    ],
    commands: [{ prefix: "osd set" }],
    restarts: daemons.map((name) => ({ namespace, name, isRestart: true })),
    statuses: [
      ...many("good", 50).map((name) => status(name, true)),
      ...many("bad", 5).map((name) => status(name, false)),
    ],
  };

  expect(
    summarizePlan(plan, plainScreen),
  ).toBe(`The operator would delete 200 objects, change 1004 objects, run 1 Ceph command
and restart 1004 daemons.

These acts cannot be undone:
  CephBlockPool "rook-ceph/mgr": The operator will reduce pool .mgr from 3 to 2
    replicas

The operator would delete:
  Job rook-ceph/job-0, rook-ceph/job-1, rook-ceph/job-2 and 197 more

It would restart these daemons, in this order:
  rook-ceph: 3 mon, 1000 osd, 1 rbd-mirror

In the end:
  50 of 55 objects would be Ready
  CephBlockPool rook-ceph/bad-0 is not Ready
  CephBlockPool rook-ceph/bad-1 is not Ready
  CephBlockPool rook-ceph/bad-2 is not Ready
  and 2 more

--details shows every object, field and command.
`);
});

test("the summary has every act that cannot be undone", () => {
  const irreversible = many("act", 40);
  expect(summarizePlan({ ...empty, irreversible }, plainScreen).match(/act-\d+/g)).toEqual(
    irreversible,
  );
});

test("a command has only the arguments that are set", () => {
  const commands = [{ prefix: "rgw user modify", uid: "ann", "op-mask": undefined }];
  expect(explainPlan({ ...empty, commands })).toContain("\n  ceph rgw user modify uid=ann\n");
});
