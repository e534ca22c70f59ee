import { execFileSync } from "node:child_process";
import { describe, expect, test } from "@jest/globals";
import { hasPython } from "../../test/support/has-python.ts";
import { pythonScene } from "../../test/support/python-scene.ts";

const withPython = hasPython ? describe : describe.skip; // without python3 the program cannot run

/** A node after a reboot: osd.0 with a volume for its database, osd.1 of another cluster, and a plain osd.2. A view shows its OSD's label. */
const standIns = `
from types import SimpleNamespace
def volume(uuid, **tags):
    return SimpleNamespace(uuid=uuid, tags=tags)
def block(number, fsid, encrypted="1", **more):
    tags = dict(osd_id=str(number), osd_fsid=f"u{number}", cluster_fsid=fsid, block_uuid=f"block{number}", encrypted=encrypted)
    return volume(f"block{number}", type="block", **tags, **more)
on_disks, active, views = {"block0": "zero", "db0": "zero", "block1": "one"}, set(), []
class Lvm:
    volumes = [block(0, "own", db_uuid="db0"), volume("db0", type="db", encrypted="1", osd_id="0"), block(1, "other"), block(2, "own", "0")]
    def activate(self, volume):
        active.add(volume.uuid)
        return volume.uuid
def opens(device, passphrase):
    return on_disks[device] == passphrase
def unlock(device, name, passphrase):
    views.append(name)
sys.modules["scripts.encrypted_osds"].opened = lambda device: device if device in views else None
def device_at(path):
    return None
def osd_labels():
    return [{"osd_uuid": "u0", "ceph_fsid": "own", "whoami": "0", "kind": "crypt"}] if "block0" in views else []
def epoch_of(own, found):
    return 7
DATA = "/nowhere"
both = {"u0": "zero", "u1": "one"}`;

function answer(request: string, before = ""): unknown {
  const run = `${before}\nprint(json.dumps({"osds": survey(${request})["osds"], "active": sorted(active), "views": views}))`;
  const program = pythonScene("recover_node", { standIns, run });
  return JSON.parse(execFileSync("python3", ["-c", program], { env: { ...process.env, WANTED: "{}" }, encoding: "utf8" }));
}

const locked = (id: number, fsid: string) => ({ id, uuid: `u${id}`, fsid, isEncrypted: true, isLocked: true });
const opening = '{"passphrases": both, "opensOsdsOf": "own"}';

withPython("the search of jackdaw recover for encrypted OSDs", () => {
  test("finds locked ones, and activates nothing without a passphrase", () => {
    expect(answer("{}")).toEqual({ osds: [locked(0, "own"), locked(1, "other")], active: [], views: [] });
  });

  test("only tries the passphrases before the user has agreed", () => {
    expect(answer('{"passphrases": both}')).toMatchObject({ osds: [{ passphrase: "fits" }, { passphrase: "fits" }], views: [] });
  });

  test("unlocks all devices of the chosen cluster once, and reads their OSD", () => {
    expect(answer(opening, `survey(${opening})`)).toMatchObject({ views: ["block0", "db0"] });
    expect(answer(opening)).toHaveProperty("osds.0", { id: 0, uuid: "u0", fsid: "own", epoch: 7, isEncrypted: true, passphrase: "fits" });
  });

  test("takes a passphrase for wrong if it opens only some devices", () => {
    expect(answer(opening, 'on_disks["db0"] = "another"')).toMatchObject({ osds: [{ passphrase: "wrong" }, {}], views: [] });
  });

  test("does not say that a passphrase fits while a device is missing", () => {
    expect(answer(opening, "del Lvm.volumes[1]")).toHaveProperty("osds.0", {
      ...locked(0, "own"),
      unreadable: "its device db0 is missing",
    });
  });
});
