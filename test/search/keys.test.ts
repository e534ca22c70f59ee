import { expect, test } from "@jest/globals";
import { createKeyModel } from "./keys-model.ts";
import { identityModel } from "./keys-of-identity.ts";
import type { Fault, Role } from "./keys-state.ts";
import { searchAllStates } from "./search.ts";

const freeze = "a kubelet freezes";
const rotation = "a user requests a rotation";

// All sets of three faults have millions of states, so these are the ones that share a pending key.
test.each<[string, Role, Fault[]]>([
  ["an MDS under any two faults", "mds", ["any", "any"]],
  ["a standby mgr under any two faults", "standby", ["any", "any"]],
  ["a client under any five faults", "client", ["any", "any", "any", "any", "any"]],
  ["a rotation in a fight, without a node", "mds", [freeze, rotation, "no Pod can start any more"]],
  ["a rotation in a fight, and a failed login", "standby", [freeze, rotation, "a login fails"]],
  ["a second fight after an edit", "mds", [freeze, freeze, "a user edits the spec"]],
  ["two rotations", "mds", [rotation, rotation, "a login fails", "the Secret is lost"]],
])("no act costs a working key, and the work ends: %s", (_name, role, faults) => {
  const { states, failures } = searchAllStates(createKeyModel(role, faults));

  expect(failures.join("\n")).toBe("");
  expect(states).toBeGreaterThan(500);
});

test("no rotation of the admin's and the mons' keys locks the operator out", () => {
  const { states, failures } = searchAllStates(identityModel);

  expect(failures.join("\n")).toBe("");
  expect(states).toBeGreaterThan(500);
});
