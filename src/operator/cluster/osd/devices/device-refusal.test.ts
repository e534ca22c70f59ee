import { readFileSync } from "node:fs";
import { describe, expect, test } from "@jest/globals";
import { readAnswer } from "../../../daemons/trouble/script-answer.ts";
import { explainRefusal, explainRefusalOfClaim, refusalCodes } from "./device-refusal.ts";

const scripts = [
  "devices",
  "disk_names",
  "gate",
  "local_volumes",
  "hidden_data",
  "multipath",
  "pod_volumes",
  "program",
  "lvm_osds",
  "new_osd",
  "prepare_claim",
  "prepare_osds",
]
  .map((name) => readFileSync(new URL(`../../../scripts/${name}.py`, import.meta.url), "utf8"))
  .join("\n");

/** The codes in the scripts: in a refusal, for a signature, and next to a device's path. */
const answered = [
  /Refused\("(\w+)"/g,
  /super\(\).__init__\("(\w+)", /g,
  /return \(?"(\w+)", /g,
  /attempt\("(\w+)"/g,
].flatMap((pattern) => [...scripts.matchAll(pattern)].flatMap(([, code]) => code ?? []));

const device = "/dev/sdc";
const wipe =
  "wipe it with talosctl wipe disk, or on its node with: wipefs --all /dev/sdc && dd if=/dev/zero of=/dev/sdc bs=1M count=1 conv=fsync";

describe("why a device is not used", () => {
  test("every code in the scripts is known, and the only others are the operator's", () => {
    expect([...new Set(answered)].sort()).toEqual(
      Object.keys(refusalCodes)
        .filter((code) => !["removed", "neverKnown", "ofOtherCluster", "untold"].includes(code))
        .sort(),
    );
  });

  test.each([
    ["absent", [], "does not exist on this node", "attach it, or correct its name"],
    [
      "foreign",
      ["f-1"],
      "contains an OSD of another cluster (fsid f-1)",
      "to get that cluster back after a reinstallation, run jackdaw recover; wipe the device only if nobody needs that cluster's data",
    ],
    [
      "removed",
      ["3"],
      "contains OSD 3, which this cluster no longer has",
      `if you have removed that OSD, and want to use the device again, ${wipe}`,
    ],
    [
      "udevSignature",
      ["mpath_member"],
      "has a signature of mpath_member, according to the node's udev",
      expect.stringMatching(/^do not wipe/),
    ],
    [
      "metadataInUse",
      ["sdc", "an OSD"],
      "has the metadataDevice sdc, which is not empty (an OSD)",
      "choose another",
    ],
    [
      "loop",
      [],
      "is a loop device that devices does not name",
      "name it in devices, for tests only",
    ],
    ["type", ["crypt"], "is a device of type crypt", "use a whole disk or a partition instead"],
    ["mounted", ["/data"], "is mounted at /data", "keep it, and use an empty disk instead"],
    [
      "partitions",
      ["sdc1, sdc2"],
      "has partitions (sdc1, sdc2)",
      `if nothing on it is needed, ${wipe}`,
    ],
    ["fileSystem", ["ext4"], "has an ext4 file system", `if nothing on it is needed, ${wipe}`],
    ["fileSystem", ["btrfs"], "has a btrfs file system", `if nothing on it is needed, ${wipe}`],
    ["tooSmall", ["1.0"], "is too small: 1.0 GiB, the minimum is 5 GiB", "use a larger one"],
    [
      "mkfsFailed",
      ["1", "io_setup(2) failed with EAGAIN"],
      "could not be set up as an OSD: ceph-osd --mkfs exited with 1: io_setup(2) failed with EAGAIN",
      "raise fs.aio-max-nr on the node, for example: sysctl -w fs.aio-max-nr=1048576",
    ],
  ])("%s %j", (code, given, what, help) => {
    const refusal = readAnswer(refusalCodes, code, given);
    expect(refusal === undefined ? undefined : explainRefusal({ device, refusal })).toMatchObject({
      what,
      help,
    });
  });

  test("the command for a metadata device has its link, and the advice its serial number", () => {
    const disks = new Map([["nvme0n1", { serial: "S6B0", link: "/dev/disk/by-id/nvme-a b" }]]);
    const refusal = { code: "metadataInUse", device: "nvme0n1", words: "notBlank" } as const;

    expect(explainRefusal({ device, refusal, disks }).help).toBe(
      "choose another; or, if nothing on it is needed, wipe the metadataDevice (serial number S6B0) with talosctl wipe disk, or on its node with: wipefs --all '/dev/disk/by-id/nvme-a b' && dd if=/dev/zero of='/dev/disk/by-id/nvme-a b' bs=1M count=1 conv=fsync",
    );
  });

  test("text from an older script is not a code", () => {
    expect(readAnswer(refusalCodes, "has an ext4 file system", [])).toBeUndefined();
  });

  test("every code has a text", () => {
    for (const code of Object.keys(refusalCodes)) {
      const refusal = readAnswer(refusalCodes, code, ["one", "two"]);
      expect(refusal === undefined ? "" : explainRefusal({ device, refusal }).what).toMatch(
        /^(is|are|has|contains|could not|cannot|did not|does not|were|may) /,
      );
    }
  });
});

test.each([
  ["fileSystem", "ext4", true],
  ["signature", "crypto_LUKS", false],
  ["signature", "mpath_member", false],
] as const)(
  "the advice for a claim with the %s %s is to delete it: %s",
  (code, name, isDeleted) => {
    const { help } = explainRefusalOfClaim({ code, name });

    expect(help.includes("delete the PVC")).toBe(isDeleted);
  },
);
