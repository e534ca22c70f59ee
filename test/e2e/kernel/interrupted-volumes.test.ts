import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { pythonScene } from "../../support/python-scene.ts";
import { kernelNode } from "../support/kernel-node.ts";
import { testCluster } from "../support/test-cluster.ts";

/**
 * Real LVM and dm-crypt, without Ceph. The program stops after each change in turn, and the next
 * run begins on what it left.
 */
const standIns = `
ANSWER = "/tmp/answer"
class Stop(BaseException):
    pass
changes, limit, known = 0, 0, {}
def changed():
    global changes
    changes += 1
    if changes == limit:
        raise Stop()
really_run_tool = run_tool
def run_tool(*command, given=None):
    out = really_run_tool(*command, given=given)
    if command[1] in ("vgcreate", "lvcreate", "lvchange", "luksFormat", "open"):
        changed()
    return out
class Cluster:
    def command(self, prefix, data=b"", uuid=None, id=None, **_):
        if prefix == "osd new":
            number = min(set(range(99)) - set(known))
            known[number] = uuid
            changed()
            return {"osdid": number}
        if prefix == "osd purge-new":
            del known[id]
        return {"osds": [{"osd": number, "uuid": value, "state": ["new"]} for number, value in known.items()]}
def create_store(number, value, key, parts):
    assert sorted(parts) == ["block", "block.db"] and all(device.kind() == "crypt" for device in parts.values())
    changed()
`;

const run = `
stops = 0
while True:
    changes, limit = 0, stops + 1
    try:
        main()
        break
    except Stop:
        stops += 1
print("RESULT", json.dumps({"stops": stops, "known": sorted(known), "answer": json.loads(read(ANSWER))}))
`;

describe("the creation of OSDs on logical volumes", () => {
  let disk = "";
  let metadataDevice = "";

  beforeAll(async () => {
    await testCluster.up(1);
    [disk = "", metadataDevice = ""] = await kernelNode.up("12G", "4G");
  }, 900_000);

  afterAll(() => testCluster.down());

  test("leaves no volume and no id behind, wherever it is interrupted", async () => {
    const devices = [
      { name: disk, osdsPerDevice: "2", layout: { isEncrypted: true, metadataDevice } },
    ];
    const wanted = JSON.stringify({
      fsid: "11111111-2222-4333-8444-555555555555",
      node: kernelNode.name,
      keyType: "aes",
      devices,
    });
    const input = pythonScene("prepare_osds", { standIns, run });

    const output = await kernelNode.run(
      `cat >/tmp/program; WANTED='${wanted}' python3 /tmp/program`,
      { input, seconds: 1500 },
    );

    const result = JSON.parse(/RESULT (.*)/.exec(output)?.[1] ?? "") as { stops: number };
    expect(result).toMatchObject({
      known: [0, 1],
      answer: { osds: [expect.anything(), expect.anything()], refused: [] },
    });
    expect(result.stops).toBeGreaterThanOrEqual(10);
    expect(
      (await kernelNode.run("lvs --noheadings -o lv_name")).match(/osd-[a-z]+/g)?.sort(),
    ).toEqual(["osd-block", "osd-block", "osd-db", "osd-db"]);
    expect((await kernelNode.run("dmsetup ls --target crypt")).trim().split("\n")).toHaveLength(4);
  }, 1_800_000);
});
