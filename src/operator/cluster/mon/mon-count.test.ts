import { describe, expect, test } from "@jest/globals";
import {
  allAre,
  change,
  live,
  monsOf,
  request,
  sayOf,
  setCount,
  startWith,
} from "../../../../test/support/mon-world.ts";
import { Node } from "../../../library/kube/kinds.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephError } from "../../ceph/ceph-error.ts";

describe("the number of mons", () => {
  test("goes from one to three to five to three to one, one mon at a time, with new letters", async () => {
    const world = await startWith(5, { mon: { count: 1 } });
    for (const [count, letters, last] of [
      [3, "abc", "2"],
      [5, "abcde", "4"],
      [3, "abc", "4"],
      [4, "abcf", "5"],
      [1, "a", "5"],
    ] as const) {
      await setCount(world, count);
      await world.settle();
      expect(await monsOf(world)).toEqual(allAre(letters, last));
      expect(await sayOf(world)).toMatchObject({ status: "True" });
    }
  });

  test("may exceed the number of nodes: mons that keep others off are updated first, and no mon that shares its node has to do so", async () => {
    const world = await startWith(3);
    const setMon = (mon: object) => world.kube.mergePatch(CephCluster, request, { spec: { mon } });
    await setMon({ count: 5, allowMultiplePerNode: true });
    await world.reconcile(request);
    expect((await sayOf(world)).message).toContain(
      "node1 has mon a, whose Pod still keeps other mons off",
    );
    await world.settle();
    expect(await monsOf(world)).toEqual(allAre("abcde", "4"));
    expect(await sayOf(world)).toMatchObject({ status: "True" });

    await setMon({ allowMultiplePerNode: false });
    await live(world, 120);
    expect(await monsOf(world)).toEqual(allAre("abcde", "4"));
    expect((await sayOf(world)).message).toMatch(
      /^mon d on node1 keeps running there, although its node also has mon a, and mon.allowMultiplePerNode is not set; .*; set it, /,
    );

    await setMon({ count: 3 });
    await world.settle();
    expect(await monsOf(world)).toEqual(allAre("abc", "4"));
    expect(await sayOf(world)).toMatchObject({ status: "True" });
  });

  test("falls with an event for each removed mon, also if Ceph's answer is lost", async () => {
    const world = await startWith(3);
    world.ceph.intercept(({ prefix }, when) => {
      if (prefix === "mon rm" && when === "after")
        throw new CephError("timedOut", prefix, "no answer");
    });
    await setCount(world, 1);
    await world.settle();

    expect(await monsOf(world)).toEqual(allAre("a", "2"));
    expect(
      world.events().flatMap(({ reason, message }) => (reason === "MonRemoved" ? [message] : [])),
    ).toEqual(["mon c is removed from the monmap", "mon b is removed from the monmap"]);
  });

  test("may be even, with a remark", async () => {
    const world = await startWith(4);
    await setCount(world, 4);
    await world.settle();

    expect(await sayOf(world)).toMatchObject({
      status: "True",
      message:
        "Cluster created successfully; mon.count is 4: 4 mons tolerate no more failures than 3; use an odd number",
    });
    expect(world.events()).toContainEqual(expect.objectContaining({ reason: "EvenMonCount" }));
    expect(world.events().filter(({ reason }) => reason === "MonAdded")).toEqual([
      expect.objectContaining({ message: "mon d on node4 is added" }),
    ]);
  });

  test("waits for nodes and reports why each cannot take a mon, while the rest continues", async () => {
    const world = await startWith(4);
    await change(world, Node, "node4", { spec: { unschedulable: true } });
    await setCount(world, 5);
    await world.settle();

    expect(await sayOf(world)).toMatchObject({
      status: "False",
      reason: "NotEnoughNodes",
      message: expect.stringContaining(
        "mon.count is 5, but no node can take another mon: node1 has mon a, node2 has mon b, node3 has mon c, node4 is cordoned",
      ),
    });
    expect(await monsOf(world)).toEqual(allAre("abc", "2"));
  });

  test("reports each step, and writes the endpoints before a mon starts and before it leaves", async () => {
    const world = await startWith(4);
    await setCount(world, 4);
    await world.reconcile(request);

    expect(await sayOf(world)).toMatchObject({
      reason: "StartingMons",
      message: "Adding a mon: 3 of 4 in quorum, 4 wanted; mon d on node4 is joining",
    });
    expect(await monsOf(world)).toMatchObject({
      endpoints: "abcd",
      members: "abcd",
      monmap: "abc",
    });
    const order = world.kube.writes().map(({ kind, name }) => `${kind} ${name}`);
    expect(order.indexOf("Service rook-ceph-mon-d")).toBeLessThan(
      order.indexOf("ConfigMap rook-ceph-mon-endpoints"),
    );
    expect(order.indexOf("ConfigMap rook-ceph-mon-endpoints")).toBeLessThan(
      order.indexOf("Deployment rook-ceph-mon-d"),
    );
    await world.settle();

    await setCount(world, 3);
    await world.reconcile(request);
    expect(await sayOf(world)).toMatchObject({
      reason: "RemovingMon",
      message: "Removing mon d on node4: mon.count is 3",
    });
    expect(await monsOf(world)).toMatchObject({
      endpoints: "abc",
      members: "abc",
      monmap: "abcd",
      deployments: "abcd",
    });
    await world.reconcile(request);
    expect(await monsOf(world)).toMatchObject({ monmap: "abc", deployments: "abcd" });
    await world.reconcile(request);
    expect(await monsOf(world)).toMatchObject({ deployments: "abc", services: "abc" });
  });
});
