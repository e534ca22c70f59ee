import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "@jest/globals";
import type { PythonModule } from "../../src/operator/scripts/python-program.ts";
import { pythonScene } from "../support/python-scene.ts";
import { run } from "./support/run.ts";

const ours = "11111111-2222-4333-8444-555555555555";
const theirs = "99999999-2222-4333-8444-555555555555";
let folder = "";
let disk = "";

/**
 * The kernel and the disk tools are real. An OSD is only a label here; `long/several-osds.test.ts`
 * has real ones.
 */
const withoutCeph = `
ANSWER, DATA, mon_key = WANTED["folder"] + "/answer", WANTED["folder"], "key"
all_devices = devices
def devices():
    return [device for device in all_devices() if re.fullmatch(WANTED["disk"] + "(p[0-9]+)?", device.path)]
def label(path):
    with open(path, "rb") as f:
        block = f.read(4096)
    return json.loads(block[90:].split(b"\\n")[0]) if block.startswith(LABEL) else None
class Cluster:
    def command(self, prefix, **_):
        return {"osds": WANTED.get("known", [])}
def make(device, entry, cluster, taken):
    own = {"ceph_fsid": WANTED["fsid"], "osd_uuid": "%08d-0000-4000-8000-000000000000" % len(taken), "whoami": len(taken)}
    head = b"%s\\n%s\\n" % (LABEL, own["osd_uuid"].encode()) + bytes(22) + device.size().to_bytes(8, "little")
    with open(device.path, "wb") as f:
        for start in (0, GiB):
            f.seek(start)
            f.write(head + json.dumps(own).encode() + b"\\n")
    return osd_on(device, own)
`;

/**
 * Runs a script on the disk, after the Python code `first`; returns its answer with `disk` for the
 * disk's path.
 */
async function answerOf(module: PythonModule, wanted: object, first: string): Promise<string> {
  const program = pythonScene(module, { standIns: withoutCeph + first });
  const WANTED = JSON.stringify({ fsid: ours, node: "node1", folder, disk, ...wanted });
  await run("python3", ["-c", program], { env: { WANTED } });
  return (await readFile(join(folder, "answer"), "utf8")).replaceAll(disk, "disk");
}

async function prepare(wanted: object = {}, first = "") {
  const answer = await answerOf(
    "prepare_osds",
    { devices: [{ name: disk }], osdsPerDevice: "2", ...wanted },
    first,
  );
  const { osds, refused } = JSON.parse(answer) as { osds: string[][]; refused: string[][] };
  return { osds: osds.map(([, , device]) => device), refused };
}

async function clean(first = ""): Promise<unknown> {
  return JSON.parse(
    await answerOf(
      "clean_host",
      { namespace: "rook-ceph", dataDir: "/var/lib/rook", method: "quick" },
      first,
    ),
  );
}

/** Python code that kills the script when a function returns for the first time. */
const killAfter = (name: string) =>
  `original = ${name}\ndef ${name}(*given, **more):\n    original(*given, **more)\n    os._exit(9)`;
const signatures = (device = disk) => run("wipefs", ["--noheadings", "--output", "TYPE", device]);
const both = { osds: ["diskp1", "diskp2"], refused: [] };
/** Filters never select loop devices. */
const asDisk = 'Device.kind = lambda self: "part" if self.is_partition() else "disk"';
const allDevices = { devices: [], deviceFilter: "", devicePathFilter: "", useAllDevices: true };

async function resize(size: string): Promise<void> {
  await run("truncate", [`--size=${size}`, join(folder, "image")]);
  await run("losetup", ["--set-capacity", disk]);
}

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "partitions-"));
  await run("truncate", ["--size=16G", join(folder, "image")]);
  disk = (await run("losetup", ["--find", "--show", "--partscan", join(folder, "image")])).trim();
});

afterEach(async () => {
  await run("losetup", ["--detach", disk]);
  await rm(folder, { recursive: true });
});

describe("the script that prepares OSDs, with osdsPerDevice", () => {
  test.each(["512", "4096"])(
    "divides a disk with sectors of %s bytes equally, and keeps the division",
    async (sector) => {
      await run("losetup", ["--sector-size", sector, disk]);
      expect(await prepare()).toEqual(both);
      expect(await run("blockdev", ["--getsize64", `${disk}p1`, `${disk}p2`])).toBe(
        `${8191 * 2 ** 20}\n`.repeat(2),
      );
      for (const osdsPerDevice of ["1", "3"])
        expect(await prepare({ osdsPerDevice })).toEqual(both);
    },
  );

  test.each(["write_table", "partitions_of", "make"])(
    "continues after a kill after %s",
    async (step) => {
      await expect(prepare({}, killAfter(step))).rejects.toThrow("ended with 9");
      expect(await prepare()).toEqual(both);
    },
  );

  test("uses each partition once if the spec selects the disk and its partitions", async () => {
    await expect(prepare(allDevices, `${asDisk}\n${killAfter("make")}`)).rejects.toThrow(
      "ended with 9",
    );
    expect(await prepare(allDevices, asDisk)).toEqual(both);
  });

  test("writes nothing if the parts would be too small", async () => {
    expect(await prepare({ osdsPerDevice: "4" })).toEqual({
      osds: [],
      refused: [["disk", "tooSmallToDivide", "16.0", "4"]],
    });
    expect(await signatures()).toBe("");
  });

  test("does not try the second partition of a disk that hangs", async () => {
    const hangs =
      'original = make\ndef make(*_):\n    install({"make": original})\n    raise Refused("silent", "600")';
    expect(await prepare({}, hangs)).toEqual({
      osds: [],
      refused: both.osds.map((device) => [device, "silent", "600"]),
    });
  });

  test("does not divide a disk with data", async () => {
    await run("mkswap", [disk]);
    expect(await prepare()).toEqual({ osds: [], refused: [["disk", "signature", "swap"]] });
    expect(await signatures()).toBe("swap\n");
  });

  test("neither uses nor divides the empty partition of a user", async () => {
    await run("sfdisk", ["--quiet", disk], { input: "label: gpt\nsize=14G\n" });
    await run("partx", ["--update", disk]);
    const { osds, refused } = await prepare({ devices: [{ name: disk }, { name: `${disk}p1` }] });
    expect([osds, refused.map(([, code]) => code)]).toEqual([[], ["partitions", "indivisible"]]);
  });

  test("does not overwrite OSDs that Ceph knows after a user has wiped the partitions and the table", async () => {
    await prepare();
    await run("wipefs", ["--all", `${disk}p1`, `${disk}p2`]);
    await run("partx", ["--delete", disk]);
    await run("wipefs", ["--all", disk]);
    for (const osd of [0, 1]) {
      const known = [{ osd, uuid: `0000000${osd}-0000-4000-8000-000000000000`, up: 0, up_from: 5 }];
      expect(await prepare({ known, osdsPerDevice: "3" })).toEqual({
        osds: [],
        refused: [["disk", "halfWiped", String(osd)]],
      });
    }
  });

  test.each([
    ["has grown", "16G", 2],
    ["had more than 8 partitions", "64G", 11],
  ])("finds the last OSD on a disk that %s and has lost its table", async (_what, size, count) => {
    await resize(size);
    await prepare({ osdsPerDevice: String(count) });
    await resize("64G");
    await run("wipefs", ["--all", `${disk}p1`]);
    await run("partx", ["--delete", disk]);
    await run("dd", ["if=/dev/zero", `of=${disk}`, "bs=1M", "count=1", "conv=fsync"]);
    await run("wipefs", ["--all", "--force", disk]);
    const osd = count - 1;
    const known = [
      {
        osd,
        uuid: `${String(osd).padStart(8, "0")}-0000-4000-8000-000000000000`,
        up: 0,
        up_from: 5,
      },
    ];
    expect(await prepare({ known })).toEqual({
      osds: [],
      refused: [["disk", "halfWiped", String(osd)]],
    });
  });

  test("does not advise to wipe a divided disk after a user has renamed a partition", async () => {
    await prepare();
    await run("sfdisk", [
      "--quiet",
      "--no-reread",
      "--no-tell-kernel",
      "--part-label",
      disk,
      "2",
      "mine",
    ]);
    expect(await prepare()).toEqual({
      osds: both.osds,
      refused: [["disk", "osdPartitions", expect.stringMatching(/p1, .*p2$/)]],
    });
  });

  test("reuses a disk whose OSDs a user has purged and whose table the user has wiped", async () => {
    await prepare({ fsid: theirs });
    await run("partx", ["--delete", disk]);
    await run("wipefs", ["--all", disk]);
    expect(await prepare()).toEqual({ osds: [], refused: [["disk", "notBlank"]] });
    await run("dd", ["if=/dev/zero", `of=${disk}`, "bs=1M", "count=1", "conv=fsync"]);
    expect(await prepare()).toEqual(both);
  });

  test("takes the divided disk of another cluster only if it may wipe that cluster's devices", async () => {
    await prepare({ fsid: theirs, osdsPerDevice: "3" });
    for (const wanted of [{}, { wipeOthersBut: [theirs] }])
      expect(await prepare(wanted)).toEqual({
        osds: [],
        refused: [["disk", "partitions", expect.any(String)]],
      });
    expect(await signatures(`${disk}p3`)).toBe("ceph_bluestore\n");
    expect(await prepare({ ...allDevices, wipeOthersBut: [] }, asDisk)).toEqual(both);
  });
});

describe("the script that cleans a node", () => {
  test("leaves a divided disk empty", async () => {
    await prepare();
    expect(await clean()).toMatchObject({ wiped: ["diskp1", "diskp2", "disk"], kept: [] });
    expect(await prepare({ osdsPerDevice: "1" })).toEqual({ osds: ["disk"], refused: [] });
  });

  test("continues after a kill when the kernel has forgotten the partitions", async () => {
    await prepare();
    await expect(clean(killAfter("run_checked"))).rejects.toThrow("ended with 9");
    expect(await clean()).toMatchObject({ wiped: ["disk"] });
    expect(await signatures()).toBe("");
  });

  test("wipes OSDs on partitions that the kernel does not know", async () => {
    await prepare();
    await run("partx", ["--delete", disk]);
    expect(await clean()).toMatchObject({ wiped: ["diskp1", "diskp2", "disk"], kept: [] });
  });

  test("keeps a table that it can read only once", async () => {
    await prepare();
    const once =
      'answers = [partition_names(Device(WANTED["disk"]))]\npartition_names = lambda disk: answers.pop() if answers else {}';
    await expect(clean(once)).rejects.toThrow("ended with 1: unwritable");
    expect(await signatures()).toContain("gpt");
  });

  test("keeps the table if a user has put data on a partition", async () => {
    await prepare();
    await run("mkswap", ["--force", `${disk}p2`]);
    expect(await clean()).toMatchObject({ wiped: ["diskp1"], kept: [["disk", "otherData"]] });
    expect(await signatures(`${disk}p2`)).toBe("swap\n");
  });

  test("keeps the table if a user puts data on a partition while the script waits", async () => {
    await prepare();
    const meanwhile =
      'wait_for_udev = lambda: run_checked("mkswap", "--force", WANTED["disk"] + "p2")';
    expect(await clean(meanwhile)).toMatchObject({ kept: [["disk", "otherData"]] });
    expect(await signatures(`${disk}p2`)).toBe("swap\n");
  });

  test("keeps the table of another cluster, even without OSDs", async () => {
    await expect(prepare({ fsid: theirs }, killAfter("partitions_of"))).rejects.toThrow(
      "ended with 9",
    );
    expect(await clean()).toMatchObject({ wiped: [] });
    expect(await signatures()).toContain("gpt");
  });
});
