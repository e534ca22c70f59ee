import { spawnSync } from "node:child_process";
import { describe, expect, test } from "@jest/globals";
import { hasPython } from "../../../../../test/support/has-python.ts";
import { pythonScene } from "../../../../../test/support/python-scene.ts";

/**
 * A file as the disk of OSD 3, raw or with one logical volume. After each command, at which the Pod
 * could die or the disk fail, it notes what keeps new OSDs off the disk.
 */
const standIns = `
import sys, tempfile, types
file, is_on_lvm, real_run, states = tempfile.NamedTemporaryFile(), sys.argv[1] == "lvm", run, []
file.write((b"LABELONE" if is_on_lvm else LABEL).ljust(2 * MiB, b"x"))
file.flush()
disk = types.SimpleNamespace(path=file.name, shown="disk", size=lambda: 2 * MiB)
group = Group("ceph-" + "0" * 36, {"cluster_fsid": "f"}, [disk], MiB, 1, 0)
volume = Volume(group, "osd-block-u", "id", {"type": "block", "osd_fsid": "u"}, 1, "253:0")
opened = lambda device: None
is_destroyed = lambda: True
erase_volume = lambda *_: None

def state():
    with open(disk.path, "rb") as content:
        start = content.read(4096)
    if start.startswith(b"LABELONE"):
        return ("retired volume" if "retired" in volume.tags else "volume") if lvm.volumes else "free"
    if start.rstrip(bytes(1)) == b"retired ceph osd.3\\n":
        return "mark" if not is_on_lvm or volume.number is None else "mark below an active volume"
    return "label" if start.startswith(LABEL) else "free"

def run(*command, **options):
    # not every file system has O_DIRECT
    done = real_run(*(word.replace("direct,", "") for word in command), **options)
    states.append(state())
    return done

class OneVolume(Lvm):
    def __init__(self):
        self.members, self.volumes = [disk], [volume]
    read = lambda *_: None
    def run(self, *command):
        if "--addtag" in command:
            volume.tags = tags_of(",".join(command[command.index("--addtag"):]))
        if command[0] == "lvremove" or command[1:3] == ("--activate", "n"):
            volume.number, self.volumes = None, [] if command[0] == "lvremove" else [volume]
        states.append(state())
lvm = OneVolume()
`;
const run = `
wipe_volume(lvm, volume) if is_on_lvm else wipe_device(disk, lambda: True, True)
print(json.dumps({"states": list(dict.fromkeys(states)), "isErased": b"x" not in open(disk.path, "rb").read()}))
`;

const withPython = hasPython ? describe : describe.skip; // without python3 the script cannot run

withPython("the disk of a replaced OSD", () => {
  test.each([
    ["raw", ["label", "mark"]],
    ["lvm", ["retired volume", "mark"]],
  ])("is at no time free for a new OSD: %s", (form, states) => {
    const env = {
      ...process.env,
      WANTED: JSON.stringify({ fsid: "f", osd: 3, uuid: "u", retires: true }),
    };
    const program = pythonScene("wipe_osd", { standIns, run });
    const { stdout, stderr } = spawnSync("python3", ["-S", "-c", program, form], {
      env,
      encoding: "utf8",
    });

    expect(stderr).toBe("");
    expect(JSON.parse(stdout.trimEnd().split("\n").at(-1) ?? "")).toEqual({
      states,
      isErased: true,
    });
  });
});
