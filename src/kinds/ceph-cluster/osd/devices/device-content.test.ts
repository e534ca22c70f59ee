import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { hasPython } from "../../../../../test/support/has-python.ts";
import { pythonScene } from "../../../../../test/support/python-scene.ts";

const standIns = `
UDEV, DISK = os.environ["ROOT"], os.environ["ROOT"] + "/disk"
def number_of(path):
    return "8:16"
`;
const run = `
import sys
try:
    result = eval(sys.argv[1])
except Refused as why:
    result = why.answer
print(json.dumps(result))
`;
const program = pythonScene("prepare_osds", { standIns, run });

interface Scene {
  /** Bytes on the disk, and their offset. */
  readonly bytes?: readonly [Buffer, number];
  /** The disk's record in udev's database. */
  readonly udev?: string;
  /** Programs of the image, as shell commands. By default blkid finds nothing. */
  readonly tools?: Readonly<Record<string, string>>;
  readonly wanted?: object;
}

let root: string;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "device-content-"));
  mkdirSync(join(root, "data"));
});
afterAll(() => rmSync(root, { recursive: true }));

/**
 * The value of a Python expression about a file that stands for the disk; or the refusal that it
 * raises.
 */
function evaluate(expression: string, { bytes, udev = "", tools, wanted }: Scene): unknown {
  const content = Buffer.alloc(8192);
  bytes?.[0].copy(content, bytes[1]);
  writeFileSync(join(root, "disk"), content);
  writeFileSync(join(root, "data/b8:16"), udev);
  for (const [name, commands] of Object.entries({ blkid: "exit 2", ...tools }))
    writeFileSync(join(root, name), `#!/bin/sh\n${commands}\n`, { mode: 0o755 });
  const env = {
    ...process.env,
    ROOT: root,
    PATH: `${root}:${process.env["PATH"] ?? ""}`,
    WANTED: JSON.stringify({ fsid: "f", ...wanted }),
  };
  const { stdout, stderr } = spawnSync("python3", ["-S", "-c", program, expression], {
    env,
    encoding: "utf8",
  });
  expect(stderr).toBe("");
  return JSON.parse(stdout.trimEnd().split("\n").at(-1) ?? "");
}

const withPython = hasPython ? describe : describe.skip; // without python3 the script cannot run
const bcachefs = [Buffer.from("c68573f666ce90a9d96a60cf803df7ef", "hex"), 4120] as const;
const aio =
  "bdev(0x1 /dev/sdb) _aio_start io_setup(2) failed with EAGAIN; try increasing /proc/sys/fs/aio-max-nr";

withPython("a disk on which the image's blkid finds nothing", () => {
  test.each<[string, Scene, string[] | null]>([
    ["is empty", { udev: "E:ID_FS_TYPE=\nE:ID_SERIAL=1\n" }, null],
    ["has bcachefs", { bytes: bcachefs }, ["fileSystem", "bcachefs"]],
    [
      "has bcachefs on a partition",
      { bytes: bcachefs, tools: { blkid: "echo PART_ENTRY_NUMBER=1" } },
      ["fileSystem", "bcachefs"],
    ],
    [
      "has what the node's udev found",
      { udev: "S:disk/by-id/a\nE:ID_FS_TYPE=vdo\n" },
      ["udevSignature", "vdo"],
    ],
    ["is empty just after its OSD was wiped", { udev: "E:ID_FS_TYPE=ceph_bluestore\n" }, null],
  ])("%s", (_what, scene, found) => {
    // the second function decides whether the partition table around it may be removed
    expect(evaluate("[signature(DISK), has_signature(Device(DISK))]", scene)).toEqual([
      found,
      found !== null,
    ]);
  });
});

withPython("a label that Ceph's tool", () => {
  const bytes = [Buffer.from("bluestore block device\n"), 0] as const;

  test.each<[string, string, unknown]>([
    ["reads is the result", `echo '{"/dev/sdb": {"osd_uuid": "u"}}'`, { osd_uuid: "u" }],
    [
      "cannot read for lack of resources is unreadable, with the cause",
      `echo '{"/dev/sdb": {}}'; echo '2026-01-01T00:00:00.000+0000 7f00 -1 ${aio}' >&2; echo 'unable to read label' >&2; exit 1`,
      ["labelUnreadable", aio],
    ],
    [
      "crashes on is unreadable",
      "exit 134",
      ["labelUnreadable", "ceph-bluestore-tool show-label exited with 134"],
    ],
  ])("%s", (_what, tool, result) => {
    expect(evaluate("label(DISK)", { bytes, tools: { "ceph-bluestore-tool": tool } })).toEqual(
      result,
    );
  });
});

withPython("the script", () => {
  test("lets mkfs ask the mons, and passes defaults that they override", () => {
    const wanted = { mkfsDefaults: { bluestore_elastic_shared_blobs: "false" } };
    const [, , command] = evaluate('mkfs(3, "u", "/data", "key")', {
      wanted,
      tools: { "ceph-osd": 'echo "$*" >&2; exit 1' },
    }) as string[];

    expect(command).toMatch(
      /^--mkfs -i 3 .* --default-bluestore_elastic_shared_blobs=false .* --keyring \/data\/keyring /,
    );
    expect(command).not.toContain("--no-mon-config");
  });

  test("reads the inf and nan in Ceph's JSON as null, but not in strings", () => {
    const answer = String.raw`{"a": [inf,-inf, nan, -nan, -1e3], "info": "inf \" nan"}`;

    expect(evaluate(`ceph_json(rb'${answer}')`, {})).toEqual({
      a: [null, null, null, null, -1000],
      info: 'inf " nan',
    });
  });
});
