import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import type { Deployment } from "../../../library/kube/kinds.ts";
import type { OsdTree } from "../../ceph/commands/osd.ts";
import type { DrainRegime } from "./decide.ts";
import { type LeftOpenFacts, leftOpen } from "./left-open.ts";
import {
  type BudgetAction,
  type BudgetWorld,
  type OsdBudget,
  openDomain,
  planBudgets,
  planNoBudgets,
} from "./plan-budgets.ts";

const domains = ["node1", "node2", "node3"];
const all = (maxUnavailable = 1): OsdBudget => ({
  type: "any",
  name: "rook-ceph-osd",
  uid: "any",
  maxUnavailable,
});
const blocked = (domain: string, domainType = "host"): OsdBudget => ({
  type: "domain",
  name: `rook-ceph-osd-${domainType}-${domain}`,
  uid: domain,
  domainType,
  domain,
});
const world = (budgets: readonly OsdBudget[], ...noout: string[]): BudgetWorld => ({
  budgets,
  domains,
  domainType: "host",
  noout: new Set(noout),
  leftOpen: [],
});
const drain = (domain: string, noout = true): DrainRegime => ({
  type: "domain",
  domain,
  noout,
  until: 0,
  waiting: [],
});
const any = (maxUnavailable: number): DrainRegime => ({ type: "any", maxUnavailable });

const allow = (maxUnavailable: number): BudgetAction => ({ type: "allowAny", maxUnavailable });
const block = (domain: string): BudgetAction => ({ type: "block", domain });
const removed = (budget: OsdBudget): BudgetAction => ({
  type: "remove",
  name: budget.name,
  uid: budget.uid,
});
const set = (domain: string): BudgetAction => ({ type: "setNoout", domain });
const unset = (domain: string): BudgetAction => ({ type: "unsetNoout", domain });

describe("the order in which budgets change", () => {
  test.each<[string, DrainRegime, BudgetWorld, BudgetAction[]]>([
    ["a new cluster", any(1), world([]), [allow(1)]],
    ["no change", any(1), world([all()]), [allow(1)]],
    [
      "a drain starts",
      drain("node2"),
      world([all()]),
      [block("node1"), block("node3"), removed(all())],
    ],
    [
      "a drain starts while another waits",
      drain("node2"),
      { ...world([all()]), cordoned: new Set(["node1", "node2"]) },
      [block("node3"), block("node1"), removed(all())],
    ],
    [
      "a drain ends while another waits",
      any(0),
      { ...world([blocked("node1"), blocked("node3")]), cordoned: new Set(["node3"]) },
      [allow(0), removed(blocked("node3")), removed(blocked("node1"))],
    ],
    [
      "then Ceph leaves its data in place",
      drain("node2"),
      world([blocked("node1"), blocked("node3")]),
      [block("node1"), block("node3"), set("node2")],
    ],
    [
      "the operator continues after an interruption",
      drain("node2"),
      world([all(), blocked("node1")]),
      [block("node1"), block("node3"), removed(all())],
    ],
    [
      "the drain continues",
      drain("node2"),
      world([blocked("node1"), blocked("node3")], "node2"),
      [block("node1"), block("node3")],
    ],
    [
      "noout has reached its time limit",
      drain("node2", false),
      world([blocked("node1"), blocked("node3")], "node2"),
      [unset("node2"), block("node1"), block("node3")],
    ],
    [
      "another node's turn",
      drain("node3"),
      world([blocked("node1"), blocked("node3")], "node2"),
      [unset("node2"), block("node1"), block("node2"), removed(blocked("node3"))],
    ],
    [
      "it ends",
      any(1),
      world([blocked("node1"), blocked("node3")], "node2"),
      [unset("node2"), allow(1), removed(blocked("node1")), removed(blocked("node3"))],
    ],
    [
      "the operator continues after an interruption at the end",
      any(1),
      world([all(), blocked("node3")]),
      [allow(1), removed(blocked("node3"))],
    ],
    ["a user's own noout without a drain", any(1), world([all()], "node1"), [allow(1)]],
    [
      "a user's own noout on a node that is not drained",
      any(1),
      world([blocked("node1"), blocked("node3")], "node1"),
      [allow(1), removed(blocked("node1")), removed(blocked("node3"))],
    ],
    [
      "new pools rely on zones",
      drain("a"),
      {
        budgets: [blocked("node1"), blocked("node3")],
        domains: ["a", "b"],
        domainType: "zone",
        noout: new Set(),
        leftOpen: ["node2"],
      },
      [unset("node2"), block("b"), removed(blocked("node1")), removed(blocked("node3"))],
    ],
    [
      "the drained domain no longer exists",
      any(1),
      {
        ...world([blocked("node1"), blocked("node3")]),
        domains: ["node1", "node3"],
        leftOpen: ["node2"],
      },
      [unset("node2"), allow(1), removed(blocked("node1")), removed(blocked("node3"))],
    ],
    ["the existing budgets stay", { type: "asItIs" }, world([all(0)]), [allow(0)]],
    [
      "the existing budgets stay during a drain too",
      { type: "asItIs" },
      world([blocked("node1"), blocked("node3")]),
      [],
    ],
    ["no budget exists that could stay", { type: "asItIs" }, world([]), [allow(1)]],
  ])("%s", (_what, regime, now, actions) => {
    expect(planBudgets(regime, now)).toEqual(actions);
  });

  test("unmanaged budgets are removed, after noout", () => {
    expect(planNoBudgets(world([blocked("node1"), blocked("node3")], "node2", "node3"))).toEqual([
      unset("node2"),
      removed(blocked("node1")),
      removed(blocked("node3")),
    ]);
  });
});

describe("flags that an earlier drain left behind", () => {
  const budgets = [blocked("node1"), blocked("node3")];
  const deployment = (host: string, zone: string): Deployment => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { labels: { "topology-location-host": host, "topology-location-zone": zone } },
  });
  const deployments = [
    deployment("node1", "a"),
    deployment("node2", "b"),
    deployment("node3", "b"),
  ];
  const without2 = deployments.filter(
    ({ metadata }) => metadata.labels?.["topology-location-host"] !== "node2",
  );
  const tree = (status: "up" | "down"): OsdTree => ({
    nodes: [
      { id: -1, name: "default", type: "root", type_id: 11, children: [-2, -3] },
      { id: -2, name: "node2", type: "host", type_id: 1, children: [2] },
      { id: -3, name: "rack9", type: "rack", type_id: 3 },
      { id: 2, name: "osd.2", type: "osd", type_id: 0, status },
    ],
    stray: [],
  });
  const noout = (...names: string[]) => new Set(names);

  test.each<[string, string[], Partial<LeftOpenFacts>, ("up" | "down")?]>([
    ["none in an ordinary drain", [], { flagged: noout("node2") }],
    ["none without a drain", [], { budgets: [all()], domainType: "zone", flagged: noout("node2") }],
    [
      "the domain that was drained before pools relied on zones",
      ["node2"],
      { domainType: "zone", flagged: noout("node2") },
    ],
    [
      "not a flag that a user set on a blocked domain",
      ["node2"],
      { domainType: "zone", flagged: noout("node1", "node2") },
    ],
    [
      "a drained domain whose OSDs were removed",
      ["node2"],
      { deployments: without2, flagged: noout("node2") },
    ],
    [
      "not a domain with an OSD that is up: another client set its flag",
      [],
      { deployments: without2, flagged: noout("node2") },
      "up",
    ],
    ["not a bucket of a type without budgets", [], { flagged: noout("rack9", "default") }],
  ])("%s", async (_what, expected, facts, status = "down") => {
    const all = { budgets, domainType: "host", deployments, flagged: noout(), ...facts };
    expect(await leftOpen(all, () => Promise.resolve(tree(status)))).toEqual(expected);
  });
});

/** Applies one action to a world. */
function after(before: BudgetWorld, action: BudgetAction): BudgetWorld {
  const without = (name: string) => before.budgets.filter((budget) => budget.name !== name);
  switch (action.type) {
    case "allowAny":
      return { ...before, budgets: [...without("rook-ceph-osd"), all(action.maxUnavailable)] };
    case "block":
      return {
        ...before,
        budgets: [...without(`rook-ceph-osd-host-${action.domain}`), blocked(action.domain)],
      };
    case "remove":
      return { ...before, budgets: without(action.name) };
    case "setNoout":
      return { ...before, noout: new Set([...before.noout, action.domain]) };
    case "unsetNoout":
      return {
        ...before,
        noout: new Set([...before.noout].filter((domain) => domain !== action.domain)),
      };
  }
}

describe("interrupted after any action, in any sequence of regimes", () => {
  const regime = fc.oneof(
    fc.integer({ min: 0, max: 2 }).map(any),
    fc.constant<DrainRegime>({ type: "asItIs" }),
    fc
      .record({ domain: fc.constantFrom(...domains), noout: fc.boolean() })
      .map(({ domain, noout }) => drain(domain, noout)),
  );
  const rows = fc.array(fc.record({ regime, cutAfter: fc.nat(8) }), { maxLength: 12 });

  test("two domains are never open, and noout is the operator's only on the open one", async () => {
    await fc.assert(
      fc.property(rows, fc.constantFrom(undefined, ...domains), (row, users) => {
        let now: BudgetWorld = world([all()], ...(users === undefined ? [] : [users]));
        const own = new Set<string>();
        for (const { regime, cutAfter } of row)
          for (const action of planBudgets(regime, now).slice(0, cutAfter)) {
            now = after(now, action);
            if (action.type === "setNoout") own.add(action.domain);
            if (action.type === "unsetNoout") own.delete(action.domain);
            const open = now.budgets.some((budget) => budget.type === "any")
              ? []
              : domains.filter(
                  (domain) =>
                    !now.budgets.some(
                      (budget) => budget.type === "domain" && budget.domain === domain,
                    ),
                );
            expect(open.length).toBeLessThanOrEqual(1);
            for (const domain of own) expect(openDomain(now)).toBe(domain);
          }
        // at the end nothing of the operator remains
        for (const action of planBudgets(any(1), now)) now = after(now, action);
        expect(now.budgets).toEqual([all()]);
        for (const domain of now.noout) expect(domain).toBe(users);
      }),
    );
  });
});
