import { join } from "node:path";
import { installPackage } from "./install-package.ts";
import { givenFile } from "./program-image.ts";
import { run } from "./run.ts";
import { top } from "./test-cluster.ts";

/** The path of the program. Throws if the folder `KUBE_ROUTER` lacks it. */
export const requireKubeRouter = () =>
  givenFile("KUBE_ROUTER", "kube-router", "the program kube-router, of its release 2.11 or later");

/** From now on, kube-router enforces the NetworkPolicies for the Pods of an ordinary node. */
export async function enforcePolicies(node: number): Promise<void> {
  await installPackage("ipset");
  await run(join(top, "test/cluster/cluster"), ["firewall", String(node), requireKubeRouter()]);
}
