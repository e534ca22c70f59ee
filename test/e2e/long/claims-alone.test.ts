import { join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import { pythonScene } from "../../support/python-scene.ts";
import standIns from "../support/osd-on-loop.py";
import { run } from "../support/run.ts";
import { top } from "../support/test-cluster.ts";

/**
 * Each `job` notes the id of the OSD that the Job finds or creates, or why it refuses the volume.
 */
const scene = `
seen = {}
def job(name, **wanted):
    WANTED.update(wanted)
    osds, refused = prepare(claim_devices(), {})
    seen[name] = osds[0][0] if osds else refused[0][1]

set_up()
attach(12)
sh("ceph osd set noin")
job("empty", fsid=sh("ceph fsid"))
run_osd(0)
seen["state"] = ceph("osd info 0")["state"]
lose_first_block()
job("damaged")
job("restored", claimUid="restored")
if WANTED["hasCopies"]:
    sh("ceph-bluestore-tool repair --path /var/lib/ceph/osd/ceph-0")
    job("repaired")

sh("ceph osd unset noin; ceph osd destroy-actual 0 --yes-i-really-mean-it")
attach(6)
job("replaced", claimUid="new", reuse=[0], deviceClass="nvme")
seen["place"] = [[each["device_class"], round(each["crush_weight"] * 1024)] for each in ceph("osd tree")["nodes"] if each["id"] == 0]
lose_first_block()
job("interrupted")
run_osd(0)
lose_first_block()
job("damagedAgain")
print("RESULT", json.dumps(seen))
`;

describe.each([
  ["sid", { keyType: "aes256k", hasCopies: true }],
  ["trixie", { keyType: "aes", hasCopies: false }],
])("the Job for a claim, with the Ceph of Debian %s,", (suite, release) => {
  test("overwrites a damaged OSD only if that never ran, and gives a replaced one its own class and weight", async () => {
    const env = {
      WANTED: JSON.stringify({
        claims: { data: "claim" },
        claimUid: "first",
        isEncrypted: false,
        deviceClass: "",
        ...release,
      }),
    };
    const input = pythonScene("prepare_claim", { standIns, run: scene });

    const output = await run(join(top, "test/cluster/ceph-alone"), [suite, "python3", "-"], {
      env,
      input,
      seconds: 540,
    });

    expect(JSON.parse(/RESULT (.*)/.exec(output)?.[1] ?? "")).toEqual({
      empty: 0,
      state: ["exists", "new"],
      damaged: "halfWiped",
      restored: "halfWiped",
      ...(release.hasCopies && { repaired: 0 }),
      replaced: 0,
      place: [["nvme", 6]],
      interrupted: 0,
      damagedAgain: "halfWiped",
    });
  }, 600_000);
});
