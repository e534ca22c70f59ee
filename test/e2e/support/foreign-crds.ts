import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { run } from "./run.ts";

/** Go modules whose CRDs the charts use, each with the folder of its CRDs. */
const modules = {
  "github.com/prometheus-operator/prometheus-operator@v0.85.0": "example/prometheus-operator-crd",
  "github.com/kubernetes-csi/external-snapshotter/client/v8@v8.2.0": "config/crd",
  "sigs.k8s.io/gateway-api@v1.3.0": "config/crd/standard",
} as const;

/**
 * Downloads the CRDs of the Prometheus Operator, of volume snapshots and of the Gateway API;
 * resolves with the paths of their files.
 */
export async function foreignCrds(): Promise<string[]> {
  const folders = Object.entries(modules).map(async ([module, folder]) => {
    const { Dir } = JSON.parse(
      await run("go", ["mod", "download", "-json", module], { seconds: 300 }),
    ) as { readonly Dir: string };
    const files = await readdir(join(Dir, folder));
    return files.filter((file) => file.includes("_")).map((file) => join(Dir, folder, file));
  });
  return (await Promise.all(folders)).flat();
}
