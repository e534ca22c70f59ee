import { describe, expect, test } from "@jest/globals";
import { hasPython } from "../../test/support/has-python.ts";
import { onFiles } from "../../test/support/on-files.ts";

const withPython = hasPython ? describe : describe.skip; // without python3 the scripts cannot run

withPython("the gate for a device", () => {
  test.each([
    ["allows a write with all evidence", 'Evidence("a user", yes, yes)', "wiped"],
    ["needs a request", "Evidence(None, yes, yes)", "kept unproven"],
    [
      "needs the owner before anything else is touched",
      'Evidence("a user", bool, lambda: 1 / 0)',
      "kept unproven",
    ],
    [
      "needs the owner again once it holds the device",
      'Evidence("a user", [False, True].pop, yes)',
      "kept unproven",
    ],
    ["needs that nothing depends on it", 'Evidence("a user", yes, bool)', "kept unproven"],
    [
      "keeps that condition for an encrypted device",
      'closing_view(device, Evidence("a user", yes, bool))',
      "kept unproven",
    ],
    [
      "refuses if evidence cannot be read",
      'Evidence("a user", yes, lambda: open("/absent"))',
      "kept 2",
    ],
    [
      "refuses a device that another process holds",
      'Evidence("a user", yes, lambda: hold(device))',
      "kept inUse",
    ],
  ])("%s", (_, evidence, expected) => {
    const run = `
device, yes = disk(), lambda: True
def act():
    with writing(device, ${evidence}) as held:
        wipe(held)
print(outcome(device, act))`;
    expect(onFiles("gate", run)).toBe(expected);
  });

  test("is the only way to a write", () => {
    expect(onFiles("gate", "device = disk()\nprint(outcome(device, lambda: wipe(device)))")).toBe(
      "kept 'Device'",
    );
  });
});

withPython("a new OSD on a claim", () => {
  const superblock = "put(volume, 4096, bytes([2, 1, 90, 0, 0, 0]) + bytes(16) + UUID(OURS).bytes)";
  const recreated = 'Cluster.osds = [osd(claim_uuids()[0], state=["exists", "new"])]';

  test.each([
    ["takes an empty volume", "", "wiped osd new"],
    ["takes the remains of an OSD that Ceph has purged", "put(volume, GiB, copy)", "wiped osd new"],
    [
      "spares an OSD of Rook that has lost its first block",
      "put(volume, GiB, copy); Cluster.osds = [osd()]",
      "kept halfWiped",
    ],
    [
      "spares such an OSD without copies of its label",
      `${superblock}; Cluster.osds = [osd()]`,
      "kept halfWiped",
    ],
    [
      "spares such an OSD inside an encrypted volume",
      'views["block"] = disk(GiB); Cluster.osds = [osd()]',
      "kept halfWiped",
    ],
    [
      "spares an OSD that has lost its LUKS header",
      "Cluster.osds = [osd(claim_uuids(True)[0])]",
      "kept halfWiped",
    ],
    [
      "spares a volume that has got an OSD meanwhile",
      'put(volume, 0, copy + WANTED["fsid"].encode() + b"\\n")',
      "kept unproven",
    ],
    [
      "spares an OSD that first started under noin",
      `${recreated}; Cluster.before = dict.fromkeys(range(30), Cluster.osds)`,
      "kept halfWiped",
    ],
    ["spares an OSD whose past the mons no longer have", recreated, "kept halfWiped"],
    [
      "spares an OSD whose id had another uuid only before its start",
      `${recreated}; Cluster.before = {epoch: Cluster.osds if epoch > 20 else [osd()] for epoch in range(30)}`,
      "kept halfWiped",
    ],
    [
      "takes back an id that has not run since it was destroyed",
      `${recreated}; Cluster.before = {29: [osd()]}`,
      "wiped osd destroy-actual 3 osd new",
    ],
    [
      "takes back an id that never ran",
      "Cluster.osds = [osd(claim_uuids()[0], up_from=0)]",
      "wiped osd purge-new 3 osd new",
    ],
    [
      "leaves the unfinished OSD of another device",
      "Cluster.osds = [osd(up_from=0)]",
      "wiped osd new",
    ],
  ])("%s", (_, before, expected) => {
    const run = `
volume, views, copy = disk(), {}, LABEL + b"\\n" + OURS.encode() + b"\\n"
${before}
print(outcome(volume, lambda: create({"block": volume}, views, None)), *sent)`;
    expect(onFiles("prepare_claim", run, { claims: { data: "claim" } })).toBe(expected);
  });
});

withPython("a new OSD on a node", () => {
  test.each([
    [
      "spares an OSD that first started under noin",
      'device = disk(GiB); Cluster.osds = [osd(state=["exists", "new"])]',
      "halfWiped",
    ],
    [
      "purges no OSD whose uuid an empty disk would get",
      "device = disk(); Cluster.osds = [osd(own_uuids(device)[0])]",
      "osd new",
    ],
    [
      "spares a disk that has got another OSD meanwhile",
      'device = disk(0, fsid=WANTED["fsid"])',
      "",
    ],
  ])("%s", (_, before, expected) => {
    const run = `
${before}
findings = Findings()
print(outcome(device, lambda: use(device, {}, False, Cluster(), findings, None)), *sent, *(why[1] for _, why in findings.refused))`;
    expect(onFiles("prepare_osds", run)).toBe(`kept ${expected}`.trim());
  });

  test.each([
    ["wipes the OSD of another cluster on request", [], '"other", False', "wiped"],
    ["spares it without a request", undefined, '"other", False', "kept"],
    ["spares it while that cluster exists", ["other"], '"other", False', "kept"],
    ["spares a disk that has changed its owner meanwhile", [], '"former", False', "kept"],
    [
      "spares a loop device that the spec does not name",
      [],
      'setattr(device, "name", "loop1") or "other", False',
      "kept",
    ],
  ])("%s", (_, wipeOthersBut, given, expected) => {
    const run = `device = disk(0)\nprint(outcome(device, lambda: make_room(device, ${given})))`;
    expect(onFiles("prepare_osds", run, { wipeOthersBut })).toBe(expected);
  });

  test.each([
    [
      "gets logical volumes on an empty disk and metadata device",
      "",
      "osd new ['block 4', 'db 4'] []",
    ],
    [
      "spares a metadata device with an OSD",
      'put(metadata, 0, LABEL + b"\\nu\\n" + WANTED["fsid"].encode() + b"\\n")',
      "[] ['metadataInUse']",
    ],
    [
      "spares a metadata device of another cluster",
      'volumes.lvm.add(metadata).tags["cluster_fsid"] = "other"',
      "[] ['metadataInUse']",
    ],
  ])("%s", (_, before, expected) => {
    const run = `
device, metadata, findings = disk(), disk(), Findings()
sys.modules["scripts.prepare_osds"].named = lambda entry: metadata
volumes = Volumes([(device, {})], findings)
${before}
use(device, {}, False, Cluster(), findings, volumes)
print(*sent, ["%(type)s %(osd_id)s" % each.tags for each in volumes.lvm.volumes], [why[1] for _, why in findings.refused])`;
    expect(onFiles("prepare_osds", run, { layout: { metadataDevice: "nvme" } })).toBe(expected);
  });

  test.each([
    ["removes the table of a divided disk", '"ours"', "disk()", "True"],
    ["keeps the table of a disk that another cluster has divided", '"other"', "disk()", "False"],
    ["keeps the table of a disk with data on a partition", '"ours"', "disk(0)", "False"],
  ])("%s", (_, owner, partition, expected) => {
    const run = `
device, partition = disk(), ${partition}
vars(sys.modules["scripts.partitions"]).update(partitions_of=lambda _: [partition], divider_of=lambda _: ${owner}, run_checked=log)
print(remove_table(device, "ours", "a user"))`;
    expect(onFiles("partitions", run)).toBe(expected);
  });
});

withPython("a logical volume", () => {
  const unfinished = 'cluster_fsid=WANTED["fsid"], osd_fsid=OURS, osd_id="null"';
  const foreign = (selected: string) =>
    `remove_foreign(lvm, first, "a user", [each.number for each in ${selected}])`;

  test.each([
    ["of an unfinished OSD is removed", unfinished, "clear_unfinished(lvm, Cluster)", "wiped kept"],
    [
      "of an unfinished OSD that has run stays",
      unfinished,
      'setattr(Cluster, "osds", [osd()]) or clear_unfinished(lvm, Cluster)',
      "kept kept",
    ],
    [
      "of a finished OSD never counts as unfinished",
      unfinished.replace("null", "3"),
      "remove_volume(lvm, volume, as_unfinished(lvm, Cluster(), volume))",
      "kept unproven kept",
    ],
    [
      "of another cluster goes with its group",
      'cluster_fsid="other"',
      foreign("[first, second]"),
      "wiped wiped",
    ],
    [
      "of another cluster stays if its group has a disk that is not selected",
      'cluster_fsid="other"',
      foreign("[first]"),
      "kept unproven kept",
    ],
    [
      "of this cluster is never foreign",
      unfinished,
      foreign("[first, second]"),
      "kept unproven kept",
    ],
    [
      "keeps its group",
      unfinished,
      'remove_group(lvm, volume.group, "a user", "mark")',
      "kept kept",
    ],
    [
      "that is retired keeps its group without a mark",
      'retired="3"',
      'remove_group(lvm, volume.group, "a user")',
      "kept kept",
    ],
    [
      "leaves a user's group behind",
      'name="mine", x="1"',
      'lvm.volumes.clear() or remove_group(lvm, volume.group, "a user")',
      "kept kept",
    ],
  ])("%s", (_, tags, act, expected) => {
    const run = `
lvm, first, second = Lvm(), disk(), disk()
volume = lvm.add(first, second, ${tags})
print(outcome(lvm.activate(volume), lambda: ${act}), outcome(second, log))`;
    expect(onFiles("lvm_osds", run)).toBe(expected);
  });
});

withPython("the Job that wipes an OSD", () => {
  test.each([
    ["wipes its disk, and says so", "device = disk(0)", 'wiped {"wiped": ["disk"], "left": []}'],
    [
      "spares the disk of another OSD",
      "device = disk(0, uuid=OTHER)",
      'kept {"wiped": [], "left": []}',
    ],
    [
      "spares an OSD that Ceph has",
      "device = disk(0); Cluster.osds = [osd()]",
      "kept notDestroyed",
    ],
    [
      "spares an OSD that Ceph never had",
      "device = disk(0); Cluster.max_osd = 3",
      "kept neverKnown",
    ],
  ])("%s", (_, before, expected) => {
    expect(onFiles("wipe_osd", `${before}\nprint(outcome(device, main), read(ANSWER))`)).toBe(
      expected,
    );
  });

  test.each([
    [
      "wipes the claim of a migrating OSD, and deletes its passphrase",
      "volume = disk(0)",
      "wiped deleted",
    ],
    [
      "wipes such a claim if it is encrypted",
      'volume = disk(); header = {"SUBSYSTEM": "ceph_fsid=" + WANTED["fsid"]}',
      "wiped deleted",
    ],
    ["spares a claim with another OSD, and its passphrase", "volume = disk(0, uuid=OTHER)", "kept"],
    [
      "spares a claim that another cluster has encrypted",
      'volume = disk(); header = {"SUBSYSTEM": "ceph_fsid=other"}',
      "kept",
    ],
    [
      "wipes a claim whose header names it",
      'volume = disk(); header = {"LABEL": "pvc_name=claim"}',
      "wiped deleted",
    ],
    [
      "spares a claim whose header names another claim",
      'volume = disk(); header = {"LABEL": "pvc_name=other"}',
      "kept",
    ],
    [
      "spares a claim whose OSD has a successor that has run",
      'volume = disk(); header = {"LABEL": "pvc_name=claim"}; Cluster.osds = [osd(OTHER)]',
      "kept notDestroyed",
    ],
    [
      "wipes a claim whose OSD has a successor that has never run",
      "volume = disk(0); Cluster.osds = [osd(OTHER, up_from=0)]",
      "wiped deleted",
    ],
    ["spares a claim with a signature", 'volume = disk(); run("mkswap", volume.path)', "kept"],
    [
      "spares a claim whose OSD has come back meanwhile",
      "volume = disk(0); Cluster.osds = [osd()]",
      "kept notDestroyed",
    ],
  ])("%s", (_, before, expected) => {
    const run = `
import types
header = None
${before}
vault = types.SimpleNamespace(delete=lambda: sent.append("deleted"))
vars(sys.modules["scripts.wipe_osd"]).update(claim_devices=lambda: {"block": volume}, header_of=lambda _: header, Vault=lambda: vault)
print(outcome(volume, wipe_claims), *sent)`;
    expect(onFiles("wipe_osd", run, { claims: { data: "claim" }, vault: {} })).toBe(expected);
  });

  test("keeps the passphrase in Vault of an OSD that has come back meanwhile", () => {
    const run = `
Cluster.osds = [osd()]
vars(sys.modules["scripts.wipe_osd"]).update(claim_devices=dict, Vault=lambda: sent.append("reached"))
print(outcome(disk(), wipe_claims), *sent)`;
    expect(onFiles("wipe_osd", run, { claims: { data: "claim" }, vault: {} })).toBe(
      "kept notDestroyed",
    );
  });

  test("spares the logical volume of an OSD that has come back meanwhile", () => {
    const run = `
lvm, Cluster.osds = Lvm(), [osd()]
volume = lvm.add(disk(), type="block", osd_fsid=OURS)
print(outcome(lvm.activate(volume), lambda: wipe_volume(lvm, volume)))`;
    expect(onFiles("wipe_osd", run, { retires: true })).toBe("kept notDestroyed");
  });

  test.each([
    ["wipes the volume below the view of its claim", "OURS", "wiped"],
    ["spares the volume below the view of another OSD", "OTHER", "kept unproven"],
  ])("%s", (_, uuid, expected) => {
    const run = `
volume = disk()
vars(sys.modules["scripts.wipe_osd"]).update(below=lambda _: volume, close=log)
print(outcome(volume, lambda: wipe_view(disk(0, uuid=${uuid}))))`;
    expect(onFiles("wipe_osd", run)).toBe(expected);
  });

  test.each([
    ["keeps the space of a retired volume from the other OSDs of its disk", "OURS", "wiped 2"],
    ["spares the volume of another OSD", "OTHER", "kept unproven 2"],
  ])("%s", (_, uuid, expected) => {
    const run = `
lvm = Lvm()
volume = lvm.add(disk(), type="block", osd_fsid=${uuid})
lvm.add_volume(volume.group, "osd-block-v", {"type": "block"})
print(outcome(lvm.activate(volume), lambda: wipe_volume(lvm, volume)), volume.group.tags["osds"])`;
    expect(onFiles("wipe_osd", run, { retires: true })).toBe(expected);
  });
});

withPython("the clean-up of a node", () => {
  test.each([
    ["wipes a disk of the cluster", 'WANTED["fsid"]', "wiped"],
    ["spares a disk of another cluster", '"other"', "kept"],
    ["spares a disk without an fsid whose OSD the cluster does not know", '""', "kept"],
  ])("%s", (_, fsid, expected) => {
    expect(
      onFiles(
        "clean_host",
        `device = disk(0, fsid=${fsid})\nprint(outcome(device, lambda: clean(device, set())))`,
      ),
    ).toBe(expected);
  });

  test.each([
    ["wipes the encrypted volume below a view of the cluster", "{}", "wiped"],
    ["spares the device below a view if it has no LUKS header", "None", "kept"],
  ])("%s", (_, header, expected) => {
    const run = `
view, volume = disk(0, fsid=WANTED["fsid"]), disk()
view.shown = "claim-block-dmcrypt"
vars(sys.modules["scripts.clean_host"]).update(below=lambda _: volume, header_of=lambda _: ${header})
print(outcome(volume, lambda: clean(view, set())))`;
    expect(onFiles("clean_host", run)).toBe(expected);
  });

  test("takes only the logical volumes with the cluster's fsid", () => {
    const run = `
lvm = Lvm()
for fsid in (WANTED["fsid"], "other"):
    lvm.add(disk(), cluster_fsid=fsid, osd_fsid=OURS, type="block")
print([volume.tags["cluster_fsid"] == WANTED["fsid"] for volume in own_volumes(lvm)])`;
    expect(onFiles("clean_host", run)).toBe("[True]");
  });

  const store = { "mon-a/data/keyring": "[mon.]\nkey = key\n", "mon-a/data/store.db/LOCK": "" };
  const running = `
mon = subprocess.Popen([sys.executable, "-c", "import fcntl, sys; f = open(sys.argv[1], 'w'); fcntl.lockf(f, 2); print(flush=True); sys.stdin.read()", DATA + "/mon-a/data/store.db/LOCK"], stdin=-1, stdout=-1)
mon.stdout.readline()`;

  test.each([
    [
      "removes the cluster's folders",
      { ...store, "rook-ceph/log/a": "", "exporter/socket": "" },
      "",
      "",
    ],
    ["keeps the store of a mon that runs", store, running, "a mon still uses it mon-a"],
    [
      "keeps a user's folder with the name of a mon",
      { "mon-backup/store.tar": "" },
      "",
      "mon-backup",
    ],
    [
      "keeps a user's files, and the sockets of other clusters",
      { "rook-ceph/notes": "", "exporter/socket": "" },
      "",
      "exporter rook-ceph",
    ],
  ])("%s", (_, files, before, expected) => {
    const run = `
for path, text in WANTED["files"].items():
    os.makedirs(os.path.dirname(DATA + "/" + path), exist_ok=True)
    with open(DATA + "/" + path, "w") as file:
        file.write(text)
${before}
try:
    clean_folders()
except OSError as error:
    print(error.strerror, end=" ")
print(*entries(DATA))`;
    expect(onFiles("clean_host", run, { files })).toBe(expected);
  });
});

withPython("the raw block volume of a Pod", () => {
  test.each<[string, Parameters<typeof onFiles>[0], string, string]>([
    [
      "outlives the removal of an OSD",
      "wipe_osd",
      "put(device, 0, own)\nprint(outcome(device, main))",
      "kept podVolume",
    ],
    [
      "outlives the clean-up",
      "clean_host",
      "put(device, 0, own)\nprint(clean(device, set()).split()[-1], outcome(device, log))",
      "volume=pvc-1 kept",
    ],
    [
      "keeps a partition table",
      "partitions",
      `vars(sys.modules["scripts.partitions"]).update(partitions_of=lambda _: [], divider_of=lambda _: "ours")
print(remove_table(device, "ours", "a user"))`,
      "False",
    ],
    [
      "becomes no metadata device",
      "prepare_osds",
      'print(outcome(device, lambda: Volumes([], Findings()).take_metadata(device, "sdb", Cluster())))',
      "kept metadataInUse",
    ],
    [
      "keeps the logical volumes of another cluster",
      "prepare_osds",
      `volumes = Volumes([(device, {})], Findings())
volume = volumes.lvm.add(device, cluster_fsid="other")
print(examine_all(volumes.others(volumes.pairs), False)[0][-1][0], outcome(volumes.lvm.activate(volume), log))`,
      "podVolume kept",
    ],
    [
      "is open to the Job that has its claim",
      "prepare_claim",
      `sys.modules["scripts.gate"].claim_devices = lambda: {"block": device}
WANTED["claims"] = {"data": "claim"}
print(outcome(device, lambda: create({"block": device}, {}, None)))`,
      "wiped",
    ],
  ])("%s", (_, module, act, expected) => {
    const run = `
device, own = disk(), b"\\n".join([LABEL, OURS.encode(), WANTED["fsid"].encode(), b""])
give_to_pod(device)
${act}`;
    expect(onFiles(module, run, { wipeOthersBut: [] })).toBe(expected);
  });
});
