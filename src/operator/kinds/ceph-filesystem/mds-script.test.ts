import { spawnSync } from "node:child_process";
import { expect, test } from "@jest/globals";
import mdsScript from "./mds.sh";

/** Runs the script with these lines as its daemon. They get a signal only after `stop`. */
function run(daemon: string) {
  const standIns = `
install() { :; }
sleep() { command sleep 0.05; }
stop() { kill $$; while :; do sleep; done; }
ceph-mds() { ${daemon}; }
`;
  const { status, stdout } = spawnSync("bash", ["--norc", "-c", standIns + mdsScript], {
    encoding: "utf8",
    env: { ...process.env, MDS_ID: "myfs-a" },
    timeout: 20_000,
  });
  return { status, acts: stdout.split("\n").filter(Boolean) };
}

const saysGoodbye = 'trap "" TERM; echo goodbye; exit';

test("the container ends after the MDS has told the mons that it stops", () => {
  expect(run(`trap '${saysGoodbye}' TERM; stop`)).toEqual({ status: 0, acts: ["goodbye"] });
});

test("an MDS that loses the signal gets it again", () => {
  const losesOne = `lose() { trap '${saysGoodbye}' TERM; echo lost; }; trap lose TERM; stop`;

  expect(run(losesOne)).toEqual({ status: 0, acts: ["lost", "goodbye"] });
});

test("the container has the exit code of an MDS that fails", () => {
  expect(run("exit 13")).toEqual({ status: 13, acts: [] });
});
