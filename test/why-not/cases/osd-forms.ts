import { Deployment, Node, Pod, Secret } from "../../../src/library/kube/kinds.ts";
import type { CephClusterSpec } from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import type { DiskContent } from "../../../src/simceph/pods/sim-disks.ts";
import type { CrashWorld } from "../../crash/crash-world.ts";
import { editObject, setClusterSpec, withMetadata } from "../../crash/user-acts.ts";
import { withSet } from "../../support/osd-world.ts";
import type { Row, WhyNotCase } from "../why-not-case.ts";
import { fewDaemons, lookAgain, namespace, podsOf, setDisks } from "./plant.ts";

const config = { metadataDevice: "nvme0n1", databaseSizeMB: "2048" };

const metadataDevice = (
  row: Row,
  disks: string,
  values: Record<string, string> = {},
): WhyNotCase => ({
  ...row,
  isThereBefore: true,
  nodes: 1,
  spec: {
    ...fewDaemons,
    storage: { nodes: [{ name: "node1", config, devices: [{ name: "sdb" }] }] },
  },
  disks: () => `sdb ${disks}`,
  plant: () => {},
  cure: (world) => {
    setDisks(world, "node1", "sdb nvme0n1:20");
    lookAgain(world, "node1");
  },
  values: { node: "node1", device: "/dev/sdb", name: "nvme0n1", ...values },
});

const onClaims: CephClusterSpec = {
  ...fewDaemons,
  storage: withSet({ count: 1, encrypted: true }),
};

function setPassphrase(
  world: CrashWorld,
  data: Record<string, string> | undefined,
): Record<string, string> | undefined {
  const secret = world.user
    .list(Secret, namespace)
    .find(({ metadata }) => metadata.name?.includes("encryption-key"));
  editObject(world, Secret, secret?.metadata.name ?? "", (each) => ({ ...each, data: data ?? {} }));
  for (const pod of podsOf(world, { app: "osd" })) world.user.remove(Pod, pod);
  return secret?.data;
}

const annotate = (world: CrashWorld, annotations: Record<string, string>) =>
  editObject(world, Deployment, "rook-ceph-osd-1", (osd) => withMetadata(osd, { annotations }));

function writeOnDisks({ user, sim }: CrashWorld, content: DiskContent): void {
  for (const node of user.list(Node)) for (const disk of sim.disks.on(node)) disk.content = content;
}

/** Causes in metadata devices, passphrases and replacements. */
export const osdFormCases: readonly WhyNotCase[] = [
  metadataDevice(
    {
      cause: "a metadata device that does not exist",
      reason: "DevicesRefused",
      message:
        "<node> <device> has the metadataDevice <name>, which does not exist on this node; attach that, or correct its name",
    },
    "",
  ),
  metadataDevice(
    {
      cause: "a metadata device without room",
      reason: "DevicesRefused",
      message:
        "<node> <device> has the metadataDevice <name>, which has only <size> MiB left; reduce databaseSizeMB to that",
    },
    "nvme0n1:1.5",
    { size: "1536" },
  ),
  {
    cause: "a wrong passphrase of an OSD",
    reason: "StartingOSDs",
    message:
      "exit code 1: the passphrase in Secret <name> does not open OSD <id>; do not reboot its node, whose open device may be the last access to the data; restore the right one",
    spec: onClaims,
    plant: (world) => {
      const right = setPassphrase(world, { "dmcrypt-key": btoa("another") });
      return () => void setPassphrase(world, right);
    },
    values: { id: "0" },
  },
  {
    cause: "a key management service other than Vault",
    reason: "StorageNotSupported",
    message: "the operator supports only vault, and Secrets without security.kms",
    spec: onClaims,
    plant: (world) => {
      setClusterSpec(world, { security: { kms: { connectionDetails: { KMS_PROVIDER: "kmip" } } } });
      return () => setClusterSpec(world, { security: undefined });
    },
  },
  {
    cause: "the data of a replaced OSD has nowhere to go",
    reason: "RemovingOSDs",
    message:
      "Replacing <osd>: <count> PGs are left to move; no data is moving now; if the other OSDs cannot take all replicas of pool <pool>, add a disk first",
    spec: fewDaemons,
    plant: (world) => {
      annotate(world, { "osd.rook.io/replace": "yes-really-replace-osd-1" });
      return () => annotate(world, {});
    },
    values: { osd: "osd.1", count: "1", pool: ".mgr" },
  },
  {
    cause: "the disk of a removed or replaced OSD",
    reason: "DevicesRefused",
    message:
      "<node> <device> is the wiped disk of OSD <id> of this or an earlier cluster; swap it; to use it again instead, wipe it with talosctl wipe disk, or on its node with: wipefs --all <device> && dd if=/dev/zero of=<device> bs=1M count=1 conv=fsync",
    isThereBefore: true,
    nodes: 1,
    spec: { ...fewDaemons, storage: { nodes: [{ name: "node1", devices: [{ name: "sdb" }] }] } },
    plant: (world) => writeOnDisks(world, { type: "obstacle", why: ["retired", "1"] }),
    cure: (world) => {
      writeOnDisks(world, { type: "empty" });
      lookAgain(world, "node1");
    },
    values: { node: "node1", device: "/dev/sdb", id: "1" },
  },
];
