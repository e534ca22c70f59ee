import { spawnSync } from "node:child_process";
import { expect, test } from "@jest/globals";
import mgrScript from "./mgr.sh";

/** Runs the script of mgr a, with these lines as its daemon. `roles` is the mons' answer, if any. */
function run(daemon: string, roles?: object) {
  const standIns = `
install() { :; }
ceph-mgr() { ${daemon}; }
kill() { echo "end the mgr"; builtin kill -KILL "$@"; }
timeout() {
  [ -n "\${ROLES:-}" ] || return 124
  if [[ $* == *"mgr stat" ]]; then echo "$ROLES"; else echo "\${*: -3}"; fi
}
`;
  const env = { ...process.env, MGR_ID: "a", HAS_PEERS: "true", ROLES: JSON.stringify(roles) };
  const { status, stdout } = spawnSync("bash", ["--norc", "-c", standIns + mgrScript], {
    encoding: "utf8",
    env,
  });
  return { status, acts: stdout.split("\n").filter(Boolean) };
}

const getsSigterm = "builtin kill $$; exec sleep 60";

test("the active mgr ends, and then hands over to a standby", () => {
  expect(run(getsSigterm, { active_name: "a", num_standby: 1 })).toEqual({
    status: 0,
    acts: ["end the mgr", "mgr fail a"],
  });
});

test.each([
  ["there is no standby", { active_name: "a", num_standby: 0 }],
  ["another one is active", { active_name: "aa", num_standby: 1 }],
  ["the mons do not answer", undefined],
])("a mgr ends without a word if %s", (_, roles) => {
  expect(run(getsSigterm, roles)).toEqual({ status: 0, acts: ["end the mgr"] });
});

test("the container has the exit code of a mgr that fails", () => {
  expect(run("exit 13")).toEqual({ status: 13, acts: [] });
});
