import { describe, expect, test } from "@jest/globals";
import { hasPython } from "../../test/support/has-python.ts";
import { onFiles } from "../../test/support/on-files.ts";

const withPython = hasPython ? describe : describe.skip; // without python3 the script cannot run

/**
 * The slots of one volume, and a store in which an earlier Pod's write of `late` may still arrive.
 */
const scene = `
import types
volume, slots, clock = types.SimpleNamespace(path="volume"), {"0": "old", "1": "late"}, [0]
def run_tool(_, command, *words, given):
    del slots[words[-1]]
vars(sys.modules["scripts.rotate_passphrase"]).update(
    run_tool=run_tool,
    has_slot=lambda _, slot: slot in slots,
    opens=lambda _, passphrase, __, slot: slots.get(slot) == passphrase,
    add=lambda _, slot, old, new: slots.update({slot: new}),
    time=types.SimpleNamespace(sleep=clock.append),
)
class Store:
    value, version, seen, is_conditional, is_late, keeps = "old", 1, 0, True, True, True
    def arrive(self):
        if self.is_late and (self.version == 1 or not self.is_conditional):
            self.value, self.version = "late", self.version + 1
        self.is_late = False
    def read(self):
        if sum(clock) > 90:
            self.arrive()
        self.seen = self.version
        return self.value
    def write(self, value):
        if self.is_conditional:
            self.arrive()
            if self.seen != self.version:
                raise GivesUp("conflict")
        if self.keeps:
            self.value, self.version = value, self.version + 1
store = Store()
`;

withPython("a rotation leaves a passphrase in the store that opens the volume", () => {
  test.each([
    ["if the write of an earlier Pod arrives after its read", "", "conflict True 2"],
    [
      "if such a write arrives in a store without conditional writes",
      "store.is_conditional = False",
      "True 1",
    ],
    [
      "if the store loses its write",
      'store.is_late = store.keeps = False; del slots["1"]',
      "passphraseWrong True 2",
    ],
    ["after an interrupted one", "store.is_late = False", "True 1"],
  ])("%s", (_, before, expected) => {
    const run = `${scene}${before}
try:
    rotate(store, [volume])
except GivesUp as why:
    print(str(why).split()[0], end=" ")
store.arrive()
print(store.value in slots.values(), len(slots))`;
    expect(onFiles("rotate_passphrase", run, { claims: { data: "claim" } })).toBe(expected);
  });

  test("and never kills a user's slot", () => {
    const run = `${scene}slots["5"] = "mine"\nprint(outcome(disk(), lambda: kill_slot(volume, "5", "old", lambda: True)), *slots)`;
    expect(onFiles("rotate_passphrase", run)).toBe("kept unproven 0 1 5");
  });

  test("because each write to a Secret changes it, and names the version that was read", () => {
    const run = `
os.environ.update(KUBERNETES_SERVICE_HOST="", KUBERNETES_SERVICE_PORT="")
secret = Secret()
secret.ask = lambda _, body: print(json.dumps(body["metadata"]))
for secret.version in "12":
    secret.write("same")`;
    const writes = onFiles("rotate_passphrase", run, { claims: { data: "claim" } }).split("\n");

    expect(writes.map((each) => JSON.parse(each) as unknown)).toEqual(
      ["1", "2"].map((resourceVersion) => ({
        resourceVersion,
        annotations: { "osd.rook.io/replaces-version": resourceVersion },
      })),
    );
  });
});

withPython("an entry in Vault is found", () => {
  const plain = '"rook/" + name: {name: "right"}';
  const versioned = '"rook/data/" + name: {"data": {name: "right"}}';

  test.each([
    ["with VAULT_BACKEND v2 in an engine of version 1", "2", "1", plain, "right False"],
    ["with VAULT_BACKEND v1 in an engine of version 2", "1", "2", versioned, "right True"],
    [
      "where an earlier release put it with v2 in an engine of version 1",
      "2",
      "1",
      versioned,
      "right False",
    ],
    ["by VAULT_BACKEND if the policy hides the engine's version", "2", "", versioned, "right True"],
  ])("%s", (_, version, engine, entries, expected) => {
    const run = `
name = entry_name()
known = {"sys/internal/ui/mounts/rook": {"options": {"version": "${engine}"}}, ${entries}}
def request(method, url, *_):
    path = url.split("/v1/")[1]
    if path.startswith("sys/") and not "${engine}":
        return 403, {"errors": ["permission denied"]}
    return (200, {"data": known[path]}) if path in known else (404, {"errors": []})
vars(sys.modules["scripts.passphrases"]).update(request=request, FILES=folder.name)
vault = Vault()
print(vault.read(), vault.is_conditional)`;
    expect(
      onFiles("passphrases", run, {
        claims: { data: "claim" },
        vault: { address: "", engine: "rook", version },
      }),
    ).toBe(expected);
  });
});
