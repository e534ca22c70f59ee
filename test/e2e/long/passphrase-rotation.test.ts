import { expect, test } from "@jest/globals";
import { pythonScene } from "../../support/python-scene.ts";
import { run } from "../support/run.ts";
import { testCluster } from "../support/test-cluster.ts";

/**
 * The real cryptsetup of the Ceph image, on files. The program stops at each of its changes in
 * turn, before and after it takes effect.
 */
const standIns = `
class Stop(BaseException):
    pass
points, limit = 0, 0
def point():
    global points
    points += 1
    if points == limit:
        raise Stop()
really_run_tool = run_tool
def run_tool(*command, given=None):
    out = really_run_tool(*command, given=given)
    if command[1] in ("luksAddKey", "luksKillSlot"):
        point()
    return out
class Store:
    value, is_conditional = new_passphrase(), True
    def read(self):
        return self.value
    def write(self, value):
        point()
        self.value = value
        point()
class File:
    def __init__(self, path):
        self.path = path
        with open(path, "wb") as file:
            file.truncate(20 * MiB)
`;

const scene = `
store, files, results = Store(), [File("/tmp/data"), File("/tmp/metadata")], []
for file, kind in zip(files, ("luks2", "luks1")):
    run_tool("cryptsetup", "luksFormat", "-q", "--type", kind, "--key-file", "-", *derivation_of(store.value), file.path, given=store.value)
    add(file, "5", store.value, "r" * 128)
for stop in range(1, 7):
    first = store.value
    for each in (stop, 0):
        points, limit = 0, each
        try:
            rotate(store, files)
            results.append("ended")
        except Stop:
            results.append("opens" if all(opens(file, store.value) for file in files) else "LOCKED")
    results.append([[opens(file, each) for each in (first, store.value, "r" * 128)] + [has_slot(file, "0") != has_slot(file, "1")] for file in files])
print("RESULT", json.dumps(results))
`;

test("the stored passphrase opens every volume wherever a rotation stops, and the next one removes the rest", async () => {
  const inImage =
    'for each in proc dev; do mount --rbind /$each "$0/$each"; done; for each in tmp run; do mount -t tmpfs none "$0/$each"; done; exec chroot "$0" python3 -';
  const env = {
    WANTED: JSON.stringify({ osd: 0, claims: { data: "data" }, passphraseIn: "the store" }),
  };
  const input = pythonScene("rotate_passphrase", { standIns, run: scene });

  const output = await run(
    "unshare",
    ["--mount", "--propagation", "private", "sh", "-ec", inImage, testCluster.cephRoot],
    {
      env,
      input,
      seconds: 600,
    },
  );

  // the first passphrase is gone, the stored one and a user's own work, and one of the two slots is
  // free
  const afterwards = [false, true, true, true];
  expect(JSON.parse(/RESULT (.*)/.exec(output)?.[1] ?? "")).toEqual(
    Array.from({ length: 6 }, () => ["opens", "ended", [afterwards, afterwards]]).flat(),
  );
}, 660_000);
