import { describe, expect, test } from "@jest/globals";
import { createSettledWorld } from "../../../../test/support/test-world.ts";
import type { Ceph } from "../../../ceph/ceph.ts";
import { CephError } from "../../../ceph/ceph-error.ts";
import { clusterStatus } from "../../../ceph/commands/cluster.ts";
import { askToStopOsds } from "./ask-to-stop-osds.ts";
import { whyNotStop } from "./why-not-stop.ts";

const { signal } = new AbortController();

describe("whether OSDs may stop", () => {
  const connected = async () => {
    const world = await createSettledWorld({ devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] } });
    const connection = world.ceph.admin();
    return { world, ceph: connection, status: await clusterStatus(connection) };
  };

  test("without an mgr the operator neither asks nor reports a missing answer", async () => {
    const { world, ceph, status } = await connected();
    world.ceph.clearCommands();
    const withoutMgr = { ...status, mgrmap: { ...status.mgrmap, available: false } };

    const verdict = await askToStopOsds({ status: withoutMgr }, { ceph, signal }, [0]);

    expect(verdict.ok ? "" : whyNotStop(verdict.refusal, [])).toBe("without an active mgr, Ceph cannot say whether it is safe to stop");
    expect(world.ceph.commands().map(({ prefix }) => prefix)).not.toContain("osd ok-to-stop");
  });

  test("no answer from the mgr does not count as permission", async () => {
    const { status } = await connected();
    const timedOut = new CephError("timedOut", "osd ok-to-stop", "no answer within 5 s");
    const silent: Ceph = { command: () => Promise.reject(timedOut), close: () => Promise.resolve() };

    const verdict = await askToStopOsds({ status }, { ceph: silent, signal }, [0]);

    expect(verdict.ok ? "" : whyNotStop(verdict.refusal, [])).toBe(
      "the active mgr does not answer whether it is safe to stop: no answer within 5 s",
    );
  });
});
