import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { kubectl } from "./kubectl.ts";
import { testCluster, top } from "./test-cluster.ts";

const folder = resolve(top, process.env["COSI"] ?? "build/cosi");
const repository = "container-object-storage-interface";

/** What the folder `COSI` must hold, because the test cluster reaches no registry. */
const contents = {
  [repository]: `a clone of https://github.com/kubernetes-sigs/${repository} at v0.2.2`,
  "controller.tar": "the image that controller/resources/deployment.yaml of that clone names",
  "sidecar.tar": "the default image of a CephCOSIDriver's objectProvisionerImage",
  "driver.tar": "the default image of a CephCOSIDriver",
};

/** Throws if the folder `COSI` is incomplete, and says what it lacks. */
export function requireCosi(): void {
  const missing = Object.entries(contents)
    .filter(([name]) => !existsSync(join(folder, name)))
    .map(([name, what]) => `\n  ${name}: ${what}`);
  if (missing.length > 0)
    throw new Error(`${folder} is incomplete; set COSI to a folder that has:${missing.join("")}`);
}

/** Gives the nodes the three images, and installs COSI's CRDs and its controller. */
export async function installCosi(): Promise<void> {
  for (const name of Object.keys(contents).filter((each) => each.endsWith(".tar")))
    await testCluster.loadImage(join(folder, name));
  await kubectl(["apply", "--kustomize", join(folder, repository)]);
}
