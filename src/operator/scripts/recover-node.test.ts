import { execFileSync } from "node:child_process";
import { describe, expect, test } from "@jest/globals";
import { hasPython } from "../../../test/support/has-python.ts";
import { pythonScene } from "../../../test/support/python-scene.ts";

const withPython = hasPython ? describe : describe.skip; // without python3 the program cannot run

/**
 * A node with the store of mon a, and OSDs of two clusters. Ceph's tools do nothing but note their
 * names.
 */
const standIns = `
import atexit, subprocess
DATA, SCRATCH = tempfile.mkdtemp(), tempfile.mkdtemp()
for folder in (DATA, SCRATCH):
    atexit.register(shutil.rmtree, folder)
def write(path, text):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w") as file:
        file.write(text)
write(DATA + "/mon-a/data/store.db/LOCK", "original")
opened_osds, kinds = [], {"own": "disk", "other": "crypt"}
def tool(*command):
    if "prime-osd-dir" in command:
        opened_osds.append(os.path.basename(command[3]))
def run(*command):
    return subprocess.CompletedProcess(command, 94, '"current_epoch": 7', "")
def make_only_mon(copy, name, addresses):
    write(copy + "/store.db/LOCK", name)
def facts_of(copy):
    write(copy + "/store.db/LOCK", "read")
    return {"osds": []}
def osds_on_volumes(passphrases, unlocks_of):
    return []
def osd_labels():
    for fsid in ("own", "other"):
        write(SCRATCH + "/" + fsid, "")
    return [{"path": SCRATCH + "/" + fsid, "osd_uuid": fsid, "ceph_fsid": fsid, "whoami": "0", "kind": kinds[fsid]} for fsid in ("own", "other")]
def stores():
    return {path[len(DATA) + 1 :].split("/data")[0]: read(path) for path in glob.glob(DATA + "/**/LOCK", recursive=True)}
def start_mon():
    hold = "import fcntl, sys; f = open(sys.argv[1], 'r+'); fcntl.lockf(f, fcntl.LOCK_EX); print(flush=True); sys.stdin.read()"
    global mon
    mon = subprocess.Popen([sys.executable, "-c", hold, DATA + "/mon-a/data/store.db/LOCK"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    mon.stdout.readline()
def failure(action, request):
    try:
        action(request)
    except (GivesUp, OSError) as why:
        return getattr(why, "strerror", None) or str(why)
new = {"store": "a", "name": "d", "addresses": "[v2:10.0.0.1:3300]", "recovery": "uid"}
aside = {"stores": ["a"], "folder": "set-aside/now"}`;

function answer(expression: string, before = ""): unknown {
  const program = pythonScene("recover_node", {
    standIns,
    run: `${before}\nprint(json.dumps(${expression}))`,
  });
  return JSON.parse(
    execFileSync("python3", ["-c", program], {
      env: { ...process.env, WANTED: "{}" },
      encoding: "utf8",
    }),
  );
}

withPython("the program of jackdaw recover", () => {
  test("reads and prepares only copies, and moves the original", () => {
    expect(answer("stores()", "find_stores({}); prepare(new); set_aside(aside)")).toEqual({
      "mon-d": "d",
      "set-aside/now/mon-a": "original",
    });
  });

  test("reads the release of a store", () => {
    const write = 'with open(store_of("a") + "/min_mon_release", "w") as f: print("reef", file=f)';
    expect(answer('find_stores({})["stores"][0]["release"]', write)).toBe("reef");
  });

  test("knows which recovery has prepared a store", () => {
    expect(answer('find_stores({})["stores"]', "prepare(new)")).toEqual([
      { name: "a", state: "stopped", release: "", preparedBy: "", osds: [] },
      { name: "d", state: "stopped", release: "", preparedBy: "uid", osds: [] },
    ]);
  });

  test("overwrites no store", () => {
    expect(answer('[failure(prepare, {**new, "name": "a"}), stores()["mon-a"]]')).toEqual([
      "Directory not empty",
      "original",
    ]);
  });

  test("neither takes nor moves the store of a running mon", () => {
    expect(
      answer(
        '[failure(prepare, new), failure(set_aside, aside), find_stores({})["stores"][0]["state"]]',
        "start_mon()",
      ),
    ).toEqual(["mon a still runs", "mon a still runs", "running"]);
  });

  test("opens only the OSDs of the cluster that it is asked for", () => {
    expect(answer("opened_osds", "find_osds({})")).toEqual([]);
    expect(answer('[find_osds({"opensOsdsOf": "own"})["osds"][0]["epoch"], opened_osds]')).toEqual([
      7,
      ["own"],
    ]);
  });

  test.each([
    [19, [expect.stringContaining("needs Ceph 20, but cephVersion.image has 19"), []]],
    [20, [null, ["own"]]],
  ])("opens no OSD with an earlier release than its own: the image has %i", (release, expected) => {
    const upgraded = `
import scripts.recover_node as node
labelled = [{**own, "require_osd_release": "20"} for own in osd_labels()]
node.osd_labels = lambda: labelled
node.run = lambda *command: subprocess.CompletedProcess(command, 0, 'ceph version ${release}.2.3 "current_epoch": 7', "")`;
    expect(
      answer(
        '[find_osds({"opensOsdsOf": "own"})["osds"][0].get("unreadable"), opened_osds]',
        upgraded,
      ),
    ).toEqual(expected);
  });

  test.each([
    ["a copy", "naa.2", ["/dev/sdb", "/dev/sdc"]],
    ["a second name", "naa.1", null],
  ])("names the disks of an OSD only if there are several: %s", (_what, serial, expected) => {
    const twice = `
import scripts.recover_node as node
own = osd_labels()[0]
node.osd_labels = lambda: [{**own, "path": "/dev/sdb", "serial": "naa.1"}, {**own, "path": "/dev/sdc", "serial": "${serial}"}]`;
    expect(answer('[osd.get("disks") for osd in find_osds({})["osds"]]', twice)).toEqual([
      expected,
    ]);
  });

  test("says which OSDs are encrypted", () => {
    expect(
      answer('[osd["uuid"] for osd in find_osds({})["osds"] if osd.get("isEncrypted")]'),
    ).toEqual(["other"]);
  });
});

withPython("the rebuild of jackdaw recover", () => {
  test("collects no maps from an OSD of another cluster", () => {
    expect(answer('[failure(collect, {"fsid": "own", "uuids": ["other"]}), opened_osds]')).toEqual([
      "no device has the OSD other any more",
      [],
    ]);
  });

  test("creates a file system on its pools only with --recover, and with its former id", () => {
    const notingMon = `
import scripts.recover_node as node
asked, tagged = [], {"first", "more"}
def ask(*words):
    asked.append(" ".join(words))
    if words[:4] == ("osd", "pool", "application", "rm"):
        tagged.remove(words[4])
    if words[1] == "add_data_pool" and words[3] in tagged:
        raise GivesUp("the pool is already used by a file system")
    return {"auth_dump": []}
@contextmanager
def noting(store):
    yield ask
node.running_alone = noting
filesystems = [{"name": "fs", "metadataPool": "meta", "dataPools": ["first", "more"], "id": 3}]
rebuild({**new, "fsid": "own", "maps": None, "keys": {"mon.": "key", "client.admin": "key"}, "filesystems": filesystems})`;
    expect(answer('[line for line in asked if line.startswith("fs ")]', notingMon)).toEqual([
      "fs new fs meta first --force --recover --fscid 3",
      "fs add_data_pool fs more",
      "fs set fs joinable true",
    ]);
  });

  test("lets the first OSD add its maps twice, and the others once", () => {
    const noting = `
import scripts.recover_node as node
added = []
def adding(*command):
    if "update-mon-db" in command:
        added.append(1)
        os.makedirs(command[-1] + "/store.db", exist_ok=True)
node.tool, node.osdmap_of = adding, lambda store: {"osds": [], "pools": [], "created": ""}
collect({"fsid": "own", "uuids": ["own", "own"]})`;
    expect(answer("len(added)", noting)).toBe(3);
  });
});

withPython("the search of jackdaw recover for stores", () => {
  describe("verifies a store with OSDs", () => {
    const checking = `
import scripts.mon_stores as mon_stores, scripts.recover_node as node
from types import SimpleNamespace
listing = "paxos / 1\\nzzzz / end"
mon_stores.tool = lambda *command: listing
node.facts_of = lambda copy: {"osds": [0], "isStretched": False}
node.saved_in = lambda copy: "all"
node.passphrases_in = lambda copy: "passphrases"
def exiting(copy):
    raise GivesUp("the mon has exited")
`;
    const look = (before: string) => answer('look_at_store("a")', `${checking}${before}`);

    test("to its end", () => {
      expect(look("")).not.toHaveProperty("damage");
      expect(look('listing = "auth / 1"')).toMatchObject({
        damage: "RocksDB cannot read it to its end",
        saved: "all",
      });
      expect(answer('failure(keys, {"store": "a"})', `${checking}listing = ""`)).toBe(
        "RocksDB cannot read it to its end",
      );
    });

    test("with a mon, and still gives the passphrases if none starts", () => {
      expect(look("node.saved_in = exiting")).toMatchObject({
        damage: "the mon has exited",
        saved: { configKeys: "passphrases" },
      });
    });

    test.each([
      ["a crash", "", "", true],
      ["an abort on damaged data", "Corruption: block checksum mismatch", "", undefined],
      ["a crash on a store with a wrong checksum", "", 'listing = "auth / 1"', undefined],
    ])("and tells a tool's fault from damage: %s", (_what, log, before, hasCrashed) => {
      const crashing = `
def crashing(copy):
    raise failure_of(-11, "${log}", "the tool has ended")
node.facts_of = crashing
${before}`;
      const store = look(crashing) as Record<string, unknown>;
      expect([store.unreadable, store.hasCrashed]).toEqual(["the tool has ended", hasCrashed]);
    });

    test("only if there is room for the copies", () => {
      expect(look("shutil.disk_usage = lambda path: SimpleNamespace(free=20)")).toMatchObject({
        lacksRoom: true,
      });
    });
  });

  describe("with a claim", () => {
    const ofMon = `
import scripts.recover_node as node
node.MON_CLAIM, node.CLAIM = DATA + "/claim", {"mon": "c", "devices": {}}
write(DATA + "/claim/data/store.db/LOCK", "on the claim")
`;

    test("sees only that", () => {
      expect(answer('[find_stores({})["folders"], find_stores({})["stores"]]', ofMon)).toEqual([
        ["c"],
        [{ name: "c", state: "stopped", release: "", preparedBy: "", osds: [] }],
      ]);
    });

    test("prepares the new mon on the node, and sets the original aside on its volume", () => {
      const steps = `${ofMon}prepare({**new, "store": "c"}); set_aside({**aside, "stores": ["c"]})`;
      expect(answer("stores()", steps)).toEqual({
        "mon-a": "original",
        "mon-d": "d",
        "claim/set-aside/now/mon-c": "on the claim",
      });
    });
  });

  test("reads the addresses of a monmap", () => {
    const monmap =
      "epoch 3\n0: [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0] mon.a\n1: v2:[fd00::2]:3300/0 mon.b; crush_location {zone=x}\n";
    expect(answer(`mons_in(${JSON.stringify(monmap)})`)).toEqual({ a: "10.0.0.1", b: "fd00::2" });
  });
});
