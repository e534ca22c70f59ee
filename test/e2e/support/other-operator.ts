import { existsSync, readdirSync } from "node:fs";
import { basename, resolve } from "node:path";
import { eventually } from "./eventually.ts";
import { kubectl } from "./kubectl.ts";
import { operator } from "./operator.ts";
import { testCluster } from "./test-cluster.ts";

/** An operator whose Deployment, account and namespace have Rook's names. Its manifests are applied in this order. */
export interface OtherOperator {
  readonly name: string;
  readonly images: readonly string[];
  readonly manifests: readonly string[];
}

/** What such a folder must have, for messages. */
export const operatorFolder = "a folder with an operator's manifests (*.yaml) and the archive of its image (*.tar)";

/** The operator in a folder; undefined if that lacks its manifests or its image. */
export function operatorIn(folder: string): OtherOperator | undefined {
  const files = existsSync(folder) ? readdirSync(folder).toSorted() : [];
  const ending = (end: string) => files.filter((file) => file.endsWith(end)).map((file) => resolve(folder, file));
  const [images, manifests] = [ending(".tar"), ending(".yaml")];
  return images.length === 0 || manifests.length === 0 ? undefined : { name: basename(resolve(folder)), images, manifests };
}

/** Installs it in the test cluster, and waits until it runs. */
export async function installOperator({ images, manifests }: OtherOperator): Promise<void> {
  for (const image of images) await testCluster.loadImage(image);
  // the API server needs a moment before it serves the kinds of an earlier file
  for (const file of manifests)
    await eventually(`${file} is applied`, () => kubectl(["apply", "--server-side", "-f", file]), { seconds: 10 });
  await operator.available();
}
