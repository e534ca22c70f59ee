import { spawnSync } from "node:child_process";
import { expect, test } from "@jest/globals";
import { hasPython } from "../../../../test/support/has-python.ts";
import handOverScript from "./hand-over.py";
import mgrScript from "./mgr.sh";

const testWithPython = hasPython ? test : test.skip;

/** Answers `mgr stat` with the variable ROLES, and prints any other command. */
const fakeRados = `
import json, os, sys
from unittest.mock import Mock

def mon_command(text, _input):
    command = json.loads(text)
    if command["prefix"] != "mgr stat":
        print(*command.values())
    return (0, os.environb[b"ROLES"], "") if "ROLES" in os.environ else (-110, b"", "timed out")

sys.modules["rados"] = Mock(Rados=lambda **_: Mock(mon_command=mon_command))
`;

/** Runs the script of mgr a, with these lines as its daemon. `roles` is the mons' answer, if any. */
function run(daemon: string, roles?: object, handOver = fakeRados + handOverScript) {
  const standIns = `
install() { :; }
ceph-mgr() { ${daemon}; }
kill() { echo "end the mgr"; builtin kill -KILL "$@"; }
timeout() { shift 2; "$@"; }
`;
  const env = {
    ...process.env,
    MGR_ID: "a",
    HAND_OVER: handOver,
    ROLES: JSON.stringify(roles),
  };
  const { status, stdout } = spawnSync("bash", ["--norc", "-c", standIns + mgrScript], {
    encoding: "utf8",
    env,
  });
  return { status, acts: stdout.split("\n").filter(Boolean) };
}

const getsSigterm = "builtin kill $$; exec sleep 60";

testWithPython("the active mgr ends, and then hands over to a standby", () => {
  expect(run(getsSigterm, { active_name: "a", num_standby: 1 })).toEqual({
    status: 0,
    acts: ["end the mgr", "mgr fail a"],
  });
});

testWithPython.each([
  ["there is no standby", { active_name: "a", num_standby: 0 }],
  ["another one is active", { active_name: "aa", num_standby: 1 }],
  ["the mons do not answer", undefined],
])("a mgr ends without a word if %s", (_, roles) => {
  expect(run(getsSigterm, roles)).toEqual({ status: 0, acts: ["end the mgr"] });
});

test("the container of the only mgr ends at the signal, and asks no mon", () => {
  expect(run(getsSigterm, { active_name: "a", num_standby: 1 }, "")).toEqual({
    status: 0,
    acts: ["end the mgr"],
  });
});

test("the container has the exit code of a mgr that fails", () => {
  expect(run("exit 13")).toEqual({ status: 13, acts: [] });
});
