import { describe, expect, test } from "@jest/globals";
import { hanging, problemsOf } from "../../../test/support/application-scene.ts";
import { rookScene } from "../../../test/support/rook-scene.ts";
import { remediesOf } from "../../../test/support/status-scene.ts";
import { keyOf } from "../../../test/support/store-objects.ts";
import { Deployment, Pod } from "../../library/kube/index.ts";
import { CephError } from "../../operator/ceph/ceph-error.ts";
import { errorsIn } from "./logs.ts";

const ofCeph = (level: number, words: string) =>
  `debug 2026-01-01T10:00:00.047+0000 7fd8b5397cc0 ${level} ${words}`;
const ofDriver = (words: string) => `E0101 10:00:00.000000       1 utils.go:270] ${words}`;
const dump = [
  "--- logging levels ---",
  "   0/ 5 none",
  "  log_file /var/lib/ceph/crash/log",
  "--- end dump of recent events ---",
];
const tenMinutes = 600_000;

describe("a program that has ended", () => {
  test("by a signal is shown with its thread and function", async () => {
    const { crash, see } = await rookScene();
    await crash({ "ceph-osd-id": "2" }, 139);
    const stack = [
      " in thread 7f00 thread_name:tp_osd_tp",
      " 1: /lib64/libc.so.6(+0x54db0) [0x7f]",
      " 2: (PGLog::trim(int)+0x12) [0x55]",
    ];
    const status = await see([
      ofCeph(-1, "failed to read a hint"),
      ofCeph(-1, "*** Caught signal (Segmentation fault) **"),
      ...stack,
      ...dump,
    ]);

    expect(problemsOf(status)[0]).toMatchObject({
      detail:
        "exit code 139: Caught signal (Segmentation fault) in thread tp_osd_tp, in PGLog::trim",
      evidence: [expect.stringMatching(/ of Pod rook-ceph-osd-2\S+ logs: failed to read a hint$/)],
    });
    expect(remediesOf(status)).toMatch(/Ceph itself has crashed.*--previous/s);
  });

  test("with a newer Ceph than the others names the update", async () => {
    const { kube, crash, see } = await rookScene();
    await crash({ "ceph-osd-id": "2" }, 1);
    expect(remediesOf(await see())).not.toContain("update");

    await kube.mergePatch(Deployment, keyOf("rook-ceph-osd-2"), {
      metadata: { labels: { "ceph-version": "20.2.6-0" } },
    });
    expect(remediesOf(await see())).toContain(
      "it fails with Ceph 20.2.6, while other daemons still run 20.2.5",
    );
    expect(remediesOf(await see())).toContain("a newer patch version");
    expect(remediesOf(await see(["bdev(/dev/sdb) read: (5) Input/output error"]))).not.toContain(
      "update",
    );
  });

  test("by an illegal instruction has one remedy, with or without a log", async () => {
    const { crash, see } = await rookScene();
    await crash({ "ceph-osd-id": "2" }, 132);

    for (const log of [[], ["*** Caught signal (Illegal instruction) **"]])
      expect(remediesOf(await see(log))).toMatch(/^this image needs a newer CPU/);
  });

  test("is the driver, and not its sidecar", async () => {
    const { addDriverPod, setStatus, see, asked } = await rookScene();
    const containerStatuses = ["csi-attacher", "csi-rbdplugin"].map((name) => ({
      name,
      state: { terminated: { exitCode: 1 } },
    }));
    await setStatus(Pod, await addDriverPod("csi-rbdplugin", "node1", {}), { containerStatuses });

    expect(
      remediesOf(
        await see(
          ["modprobe: ERROR: could not insert 'rbd': Exec format error", "modprobe failed"],
          tenMinutes,
        ),
      ),
    ).toContain("compressed");
    expect(asked.filter((path) => !path.includes("operator"))).toEqual([
      expect.stringContaining("container=csi-rbdplugin"),
    ]);
  });

  test.each([
    ["RECENT_CRASH", "the last crash was of osd.1 at the assertion r == 0, in BlueFS::mount"],
    ["RECENT_MGR_MODULE_CRASH", "the last crash was of nfs: NoOrchestrator: none is configured"],
  ])("and raised %s has the error of its report", async (code, line) => {
    const { world, answer, see } = await rookScene();
    world.ceph.setHealth(code, { severity: "HEALTH_WARN", message: "1 has crashed" });
    answer("crash ls-new", [
      {
        entity_name: "osd.1",
        assert_condition: "r == 0",
        backtrace: ["(ceph::__ceph_assert_fail(char)+0x1)", "(BlueFS::mount()+0x1)"],
      },
      {
        entity_name: "mgr.a",
        mgr_module: "nfs",
        backtrace: ["  File x", "NoOrchestrator: none is configured"],
      },
    ]);

    expect(problemsOf(await see())[0]?.evidence[0]).toBe(line);
  });
});

describe("a program that runs", () => {
  test("as a mon without a quorum is quoted, without its harmless errors", async () => {
    const { world, see } = await rookScene();
    world.ceph.intercept(({ prefix }) => {
      throw new CephError("timedOut", prefix, "no answer");
    });
    const status = await see([
      ofCeph(0, "mon.a@0(probing) e3 handle_probe ignoring fsid 1 != 2"),
      ofCeph(1, "failed to assign global_id"),
    ]);

    expect(problemsOf(status)[0]?.evidence[0]).toMatch(
      / of Pod rook-ceph-mon-a\S+ logs: .*ignoring fsid/,
    );
    expect(remediesOf(status)).toMatch(/^this mon and .*different clusters.*LimitNOFILE/s);
  });

  test("and fails its probe is quoted", async () => {
    const { world, kube, see } = await rookScene();
    world.sim.faults.onStart(() => ({
      type: "unready",
      warning: { reason: "Unhealthy", message: "Startup probe failed: no" },
    }));
    for (const { metadata } of await kube.list(Pod, { labels: { "ceph-osd-id": "2" } }))
      await kube.delete(Pod, keyOf(metadata.name));
    await world.clock.advance(100_000);

    expect(
      remediesOf(await see([ofCeph(-1, "unable to obtain rotating service keys; retrying")])),
    ).toMatch(/^its node's clock differs/);
  });

  test("as a driver has the cause of a call that seems to hang, if it is about that claim", async () => {
    const { addDriverPod, addClaim, tell, see } = await rookScene();
    await addDriverPod("csi-rbdplugin-provisioner", "node1");
    const claim = await addClaim("block");
    await tell(claim, "ProvisioningFailed", `rpc error: code = Aborted desc = ${hanging}`);
    const codeWith = async (uid: string | undefined) =>
      problemsOf(
        await see(
          [ofDriver(`ID: 7 Req-ID: pvc-${uid} rados: ret=-13, Permission denied`)],
          tenMinutes,
        ),
      )[0]?.code;

    expect([await codeWith(claim.metadata.uid), await codeWith("other")]).toEqual([
      "KeyRefused",
      "DriverHangs",
    ]);
  });

  test("as a sidecar has the cause of a claim without events", async () => {
    const { addDriverPod, addClaim, see } = await rookScene();
    await addDriverPod("csi-rbdplugin-provisioner", "node1");
    await addClaim("block");
    const refusal = ofDriver(
      'leases "x" is forbidden: User "system:serviceaccount:rook-ceph:csi" cannot get resource "leases"',
    );

    expect(remediesOf(await see([refusal], tenMinutes))).toContain(
      "its ServiceAccount lacks this right",
    );
  });
});

test("a field in a mon's print of an MDS map is no error", () => {
  const map = [ofCeph(0, "mon.a@0(leader).mds e7 print_map"), "in\t0", "failed\t", "failed\t0,1"];
  const errors = ["failed to fetch mon config", "MemoryError"];

  expect(errorsIn([...map, ...errors])).toEqual(errors);
});
