import { randomUUID } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../e2e/support/eventually.ts";
import { kernelNode } from "../e2e/support/kernel-node.ts";
import { testCluster } from "../e2e/support/test-cluster.ts";
import { type Access, cephEnvironment, type Reporter } from "./ceph-client.ts";
import type { Write } from "./steady-clients.ts";

/**
 * Starts steady_client.py on the node with its own kernel, whose clients begin with this mon. A
 * command there gives its output only at its end, and the wait for it costs CPU time. So the program
 * runs in the background, and writes to the node's /host, which is a folder of this machine.
 */
export function startKernelClient(
  kind: "kernel-RBD" | "kernel-CephFS",
  access: Access,
  mon: string,
): Reporter<Write> {
  const name = `steady-${randomUUID()}`;
  const read = (file: string) => {
    const path = join(testCluster.state, kernelNode.name, "shared", name, file);
    return existsSync(path) ? readFileSync(path, "utf8") : "";
  };
  const variables = Object.entries(cephEnvironment(access)).map(
    ([variable, value]) => `${variable}='${value}'`,
  );
  const script = `mkdir /host/${name}; cd /host/${name}; cat >program.py; set +e
    (${variables.join(" ")} python3 program.py ${kind} ${access.mons.get(mon)} ${access.key} &
     echo $! >pid; wait $!; echo $? >status) >out 2>errors &`;
  const input = readFileSync(new URL("steady_client.py", import.meta.url), "utf8");
  let failedStart: string | undefined;
  kernelNode.run(script, { input }).catch((error: unknown) => (failedStart = String(error)));
  const hasEnded = () => read("status") !== "";
  const signal = async (which: "TERM" | "KILL") => {
    if (!hasEnded()) await kernelNode.run(`kill -${which} ${read("pid")}`);
  };
  return {
    lines() {
      if (failedStart !== undefined) throw new Error(`${kind} has not started: ${failedStart}`);
      if (hasEnded()) throw new Error(`${kind} has ended: ${read("errors")}`);
      // the last line may be half written
      const complete = read("out").split("\n").slice(0, -1);
      return complete.map((line) => JSON.parse(line) as Write);
    },
    async finish() {
      await signal("TERM");
      await eventually(`${kind} ends`, async () => {
        if (!hasEnded()) throw new Error("it runs");
      });
      if (read("status") !== "0\n") throw new Error(`${kind} has failed: ${read("errors")}`);
    },
    stop: () =>
      void signal("KILL").catch((error: unknown) => process.stderr.write(`${String(error)}\n`)),
  };
}
