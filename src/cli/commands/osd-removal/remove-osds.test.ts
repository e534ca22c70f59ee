import { beforeEach, describe, expect, test } from "@jest/globals";
import {
  createTestWorld,
  type TestWorld,
  type TestWorldState,
} from "../../../../test/support/test-world.ts";
import { Deployment } from "../../../library/kube/kinds.ts";
import { osdDump } from "../../../operator/ceph/commands/osd.ts";
import { type RemovalTools, removeOsds } from "./remove-osds.ts";

const namespace = "rook-ceph";
const name = "rook-ceph-osd-1";
const identity = { namespace, fsid: "", monHost: "", user: "client.admin", key: "" };

describe("rook ceph osd remove", () => {
  let saved: TestWorldState | undefined;
  let world: TestWorld;
  let said: string[];
  let refused: string[];
  let tools: RemovalTools;

  beforeEach(async () => {
    const devices = { node1: ["sdb", "sdc"], node2: ["sdb"], node3: ["sdb"], node4: ["sdb"] };
    world = await createTestWorld({ devices, nodes: 4, ...(saved ? { from: saved } : {}) });
    if (saved === undefined) await world.settle();
    saved ??= world.save();
    [said, refused] = [[], []];
    tools = {
      ceph: world.ceph.admin(),
      kube: world.kube,
      clock: world.clock,
      signal: new AbortController().signal,
      say: (line) => void said.push(line),
      refuse: (line) => void refused.push(line),
    };
  });

  const stop = async () => {
    await world.kube.mergePatch(Deployment, { namespace, name }, { spec: { replicas: 0 } });
    await world.clock.advance(30_000);
  };
  const ids = async () => (await osdDump(world.ceph.admin())).osds.map(({ osd }) => osd);

  test("removes an OSD that is down, with its Deployment, and the operator does not bring it back", async () => {
    await stop();

    expect(await removeOsds(tools, { ids: [1], force: false, identity })).toBe(true);
    expect(said).toEqual([
      expect.stringMatching(/^The operator will purge osd.1: /),
      "purged osd.1",
      `deleted Deployment ${name}`,
    ]);
    await world.settle();
    expect(await ids()).not.toContain(1);
    expect(await world.names(Deployment)).not.toContain(name);
  });

  test("keeps an OSD that is up, and goes on with the next one", async () => {
    await stop();

    expect(await removeOsds(tools, { ids: [0, 1], force: true, identity })).toBe(false);
    expect(refused[0]).toBe(
      "osd.0 is up and is kept; stop it first: kubectl -n rook-ceph scale deployment rook-ceph-osd-0 --replicas=0",
    );
    expect(await ids()).toEqual([0, 2, 3, 4]);
  });

  test("waits until Ceph no longer needs the OSD", async () => {
    await stop();
    let asked = 0;
    const ceph: RemovalTools["ceph"] = {
      ...tools.ceph,
      command: async (command, options) => {
        if (command.prefix === "osd safe-to-destroy" && (asked += 1) < 3)
          return { safe_to_destroy: [] } as never;
        return tools.ceph.command(command, options);
      },
    };
    const removed = removeOsds({ ...tools, ceph }, { ids: [1], force: false, identity });
    await world.clock.advance(60_000);

    expect(await removed).toBe(true);
    expect(said.filter((line) => line.includes("not safe to destroy"))).toHaveLength(2);
  });

  test.each([
    ["whose id another OSD has taken", { uuid: "another" }, "the id 1 belongs to another OSD now"],
    ["that has started again", { up: 1 }, "OSDs that are up: [osd.1]"],
  ])("does not even force the purge of an OSD %s meanwhile", async (_, change, why) => {
    await stop();
    let dumps = 0;
    const ceph: RemovalTools["ceph"] = {
      ...tools.ceph,
      command: async (command, options) => {
        if (command.prefix !== "osd dump" || (dumps += 1) === 1)
          return tools.ceph.command(command, options);
        const dump = await osdDump(tools.ceph);
        return { ...dump, osds: dump.osds.map((osd) => ({ ...osd, ...change })) } as never;
      },
    };

    expect(await removeOsds({ ...tools, ceph }, { ids: [1], force: true, identity })).toBe(false);
    expect(refused).toEqual([expect.stringContaining(why)]);
    expect(await ids()).toContain(1);
  });

  test("deletes the Deployment of an OSD that Ceph no longer has", async () => {
    await stop();
    await removeOsds(tools, {
      ids: [1],
      force: true,
      identity: { ...identity, namespace: "elsewhere" },
    });
    said = [];

    expect(await removeOsds(tools, { ids: [1], force: false, identity })).toBe(true);
    expect(said).toEqual(["osd.1 does not exist in Ceph", `deleted Deployment ${name}`]);
  });
});
