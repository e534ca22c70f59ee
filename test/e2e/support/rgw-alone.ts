import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Ceph } from "../../../src/ceph/ceph.ts";
import { scriptProgram } from "../../../src/ceph/exec/script-call.ts";
import { createSessionConnector } from "../../../src/ceph/exec/session-connector.ts";
import type { Gateway } from "../../../src/ceph/gateway/gateway.ts";
import { type KubeReader, type OpenPodSession, systemClock } from "../../../src/kube/index.ts";
import { top } from "./test-cluster.ts";

/** A real Ceph with a radosgw, and without Kubernetes. Its realm, zonegroup and zone are called `alone`. */
export interface RgwAlone {
  /** Sends commands and requests as an operator outside the cluster does. It cannot be used after a timeout. */
  readonly ceph: Ceph;
  /** As `rgw-admin-ops-user`. */
  readonly gateway: Gateway;
  /** The path of its network namespace, for programs that its gateway has to reach. */
  readonly network: string;
  readonly stop: () => Promise<void>;
}

/** Starts the Ceph of a Debian suite, and waits until its gateway answers. `preparation` are lines for its shell. */
export async function startRgwAlone(suite: string, preparation = ":"): Promise<RgwAlone> {
  const greet = `(set -e; ${preparation}\n) >&2 </dev/null && ceph auth get-key client.admin </dev/null && echo && exec "$@"`;
  const child = spawn(join(top, "test/cluster/rgw-alone"), [suite, "bash", "-c", greet, "greet", ...scriptProgram]);
  let errors = "";
  child.stderr.on("data", (chunk: Buffer) => (errors = (errors + chunk.toString()).slice(-2000)));
  const exited = once(child, "close");
  const lines = createInterface(child.stdout);
  const [key] = (await Promise.race([once(lines, "line"), exited])) as unknown[];
  if (typeof key !== "string") throw new Error(`radosgw has not started: ${errors}`);
  const open: OpenPodSession = (_target, { onLine, onEnd }) => {
    lines.on("line", onLine);
    void exited.then(() => onEnd(errors));
    return { send: (line) => child.stdin.write(`${line}\n`), close: () => child.stdin.end() };
  };
  const kube = { list: async () => [{ metadata: { name: "alone" }, status: { phase: "Running" } }] } as unknown as KubeReader;
  const identity = { namespace: "alone", fsid: "", monHost: "[v2:127.0.0.1:3300]", user: "client.admin", key };
  return {
    ceph: createSessionConnector({ open, kube, clock: systemClock }).connect(identity),
    gateway: { store: "alone", url: "http://127.0.0.1:8080", keys: { accessKey: "admin", secretKey: "admin-secret" } },
    network: `/proc/${child.pid}/ns/net`,
    stop: async () => {
      child.stdin.end();
      await exited;
    },
  };
}
