import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import type { Secret, Service } from "../../src/library/kube/kinds.ts";
import { eventually } from "../e2e/support/eventually.ts";
import { getObject, listObjects } from "../e2e/support/kubectl.ts";
import { namespace } from "../e2e/support/operator.ts";
import { run } from "../e2e/support/run.ts";
import { testCluster } from "../e2e/support/test-cluster.ts";

/** A Python program that runs, and the JSON lines that it has printed so far. */
export interface Reporter<T> {
  /** Throws if the program has ended by itself. */
  readonly lines: () => readonly T[];
  /** Sends SIGTERM, and waits for the program's end. Rejects unless it succeeds within a minute. */
  readonly finish: () => Promise<void>;
  /** Kills the program. Its sessions with CephFS stay, and the next MDS waits for them. */
  readonly stop: () => void;
  /** Absent if the program runs under another kernel. */
  readonly signal?: (name: NodeJS.Signals) => void;
}

/**
 * Runs programs as Ceph's admin in a node's network. They are outside Kubernetes, so no eviction
 * ends them, and they need no `kubectl exec`.
 */
export interface CephClient {
  /** Resolves to the command's output. */
  run(...command: string[]): Promise<string>;
  /** Starts a Python program of this folder. */
  start<T>(file: string, ...args: string[]): Reporter<T>;
}

/** What a client needs to be Ceph's admin. */
export interface Access {
  /** The addresses of the mons' Services, by the names of the mons. */
  readonly mons: ReadonlyMap<string, string>;
  readonly key: string;
}

/** Waits for the admin's key and the Services of three mons. */
export function adminAccess(): Promise<Access> {
  // each kubectl takes CPU time from the mons that are starting
  return eventually("the mons' addresses and the admin's key are there", readAccess, {
    seconds: 180,
    everyMs: 1500,
  });
}

/**
 * The variables for Ceph's programs. With `firstMon`, a client begins with that mon, and learns of
 * the others from it.
 */
export function cephEnvironment({ mons, key }: Access, firstMon?: string): Record<string, string> {
  const bothPorts = (address = "") => `[v2:${address}:3300,v1:${address}:6789]`;
  // with only one mon in mon_host, the libraries ask it for the others, and then choose among all
  const whom =
    firstMon === undefined
      ? `--mon-host=${[...mons.values()].map(bothPorts).join(",")}`
      : `--mon-host-override=${bothPorts(mons.get(firstMon))}`;
  return {
    CEPH_ARGS: `${whom} --key=${key} --keyring=/dev/null --log-to-stderr=false`,
    CEPH_CONF: "/dev/null",
  };
}

/** A client on that node, once the cluster has what it needs. */
export async function cephClient(node = 1, firstMon?: string): Promise<CephClient> {
  const env = cephEnvironment(await adminAccess(), firstMon);
  const inNode = [`--net=/run/netns/tc-node${node}`, "chroot", testCluster.cephRoot];
  return {
    run: (...command) => run("nsenter", [...inNode, ...command], { env }),
    start<T>(file: string, ...args: string[]) {
      const python = [
        "python3",
        "-c",
        readFileSync(new URL(file, import.meta.url), "utf8"),
        ...args,
      ];
      const child = spawn("nsenter", [...inNode, ...python], {
        env: { ...process.env, ...env },
        stdio: ["ignore", "pipe", "inherit"],
      });
      const lines: T[] = [];
      createInterface({ input: child.stdout }).on("line", (line) =>
        lines.push(JSON.parse(line) as T),
      );
      return {
        lines() {
          if ((child.exitCode ?? child.signalCode) !== null)
            throw new Error(`${file} has ended with ${child.exitCode ?? child.signalCode}`);
          return lines;
        },
        async finish() {
          const isRunning = child.kill("SIGTERM");
          if (isRunning) await once(child, "exit", { signal: AbortSignal.timeout(60_000) });
          if (child.exitCode !== 0)
            throw new Error(`${file} has ended with ${child.exitCode ?? child.signalCode}`);
        },
        stop: () => void child.kill("SIGKILL"),
        signal: (name) => void child.kill(name),
      };
    },
  };
}

async function readAccess(): Promise<Access> {
  const services = await listObjects<Service>(namespace, "services", "app=rook-ceph-mon");
  const mons = new Map<string, string>();
  for (const { metadata, spec } of services)
    if (spec?.clusterIP) mons.set(metadata.labels?.["ceph_daemon_id"] ?? "", spec.clusterIP);
  if (mons.size !== 3) throw new Error(`${mons.size} mons have a Service`);
  const secret = await getObject<Secret>(namespace, "secret", "rook-ceph-mon");
  return { mons, key: atob(secret.data?.["ceph-secret"] ?? "") };
}
