import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { installPackage } from "./install-package.ts";
import { run } from "./run.ts";
import { top } from "./test-cluster.ts";

const program = resolve(top, process.env["KUBE_ROUTER"] ?? "build/kube-router", "kube-router");

/** Throws if the folder `KUBE_ROUTER` lacks the program, and says what it must contain. */
export function requireKubeRouter(): void {
  if (!existsSync(program))
    throw new Error(
      `${program} is missing: set KUBE_ROUTER to a folder with the program kube-router, of its release 2.11 or later`,
    );
}

/** From now on, kube-router enforces the NetworkPolicies for the Pods of an ordinary node. */
export async function enforcePolicies(node: number): Promise<void> {
  await installPackage("ipset");
  await run(join(top, "test/cluster/cluster"), ["firewall", String(node), program]);
}
