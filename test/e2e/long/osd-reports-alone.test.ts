import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { parseStamp } from "../../../src/operator/ceph/stamp.ts";
import onLoop from "../support/osd-on-loop.py";
import { run } from "../support/run.ts";
import { top } from "../support/test-cluster.ts";

const withOneOsd = String.raw`${onLoop}
import signal, uuid

set_up()
attach(6)
os.makedirs("/var/lib/ceph/osd/ceph-0")
osd_uuid = uuid.uuid4()
sh(f"""set -e; cd /var/lib/ceph/osd/ceph-0
ceph osd new {osd_uuid}
ceph auth get-or-create osd.0 mon 'allow profile osd' mgr 'allow profile osd' osd 'allow *' -o keyring
ln -s /mnt/data block
ceph-osd -i 0 --mkfs --osd-uuid {osd_uuid} --key "$(ceph-authtool keyring -n osd.0 -p)"
""")
flags = ["--foreground", "--id=0", "--osd-mclock-skip-benchmark=true", "--crush-location=root=default host=a"]
osd = subprocess.Popen(["ceph-osd", *flags], stderr=subprocess.DEVNULL)

def look():
    return {"isUp": ceph("osd info 0")["up"] == 1, "hasSize": any(each["kb"] > 0 for each in ceph("osd df")["nodes"])}

def await_report():
    while not look()["hasSize"]:
        assert osd.poll() is None, "the OSD has exited"
        time.sleep(1)
    return look()
`;

/** The only OSD freezes, and the mgr is replaced. No peer can report the OSD as failed. */
const program = String.raw`${withOneOsd}
running = await_report()
osd.send_signal(signal.SIGSTOP)
former = ceph("mgr dump")["active_gid"]
sh("ceph mgr fail a")
while not (mgr := ceph("mgr dump"))["available"] or mgr["active_gid"] == former:
    time.sleep(1)
frozen = look()
osd.send_signal(signal.SIGCONT)
print("RESULT", json.dumps([running, frozen, await_report()]), flush=True)
osd.kill()
`;

/** An OSD starts, and reports when its store was created. */
const creation = String.raw`${withOneOsd}
await_report()
print("RESULT", json.dumps(ceph("osd metadata 0")["created_at"]), flush=True)
osd.kill()
`;

const alone = join(top, "test/cluster/ceph-alone");

// the operator relies on this to tell an outdated confirmation from a new one
test.each(["sid", "trixie"])(
  "an OSD of Debian %s reports when it was created",
  async (suite) => {
    const begunAt = Date.now();

    const output = await run(alone, [suite, "python3", "-"], { input: creation, seconds: 540 });

    const createdAt: unknown = JSON.parse(/RESULT (.*)/.exec(output)?.[1] ?? "");
    expect(createdAt).toMatch(/^\d{4}-\d\d-\d\dT[\d:]{8}\.\d{6}Z$/);
    expect(parseStamp(String(createdAt))).toBeGreaterThan(begunAt);
    expect(parseStamp(String(createdAt))).toBeLessThan(Date.now());
  },
  600_000,
);

// jackdaw recover relies on this, because a restored store shows all OSDs as up
test.each(["sid", "trixie"])(
  "a new mgr of Debian %s has the size of an OSD only once that reports, whatever the map says",
  async (suite) => {
    const output = await run(alone, [suite, "python3", "-"], { input: program, seconds: 540 });

    expect(JSON.parse(/RESULT (.*)/.exec(output)?.[1] ?? "")).toEqual([
      { isUp: true, hasSize: true },
      { isUp: true, hasSize: false },
      { isUp: true, hasSize: true },
    ]);
  },
  600_000,
);
