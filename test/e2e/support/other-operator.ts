import { existsSync, readdirSync } from "node:fs";
import { machine } from "node:os";
import { basename, resolve } from "node:path";
import { cephCluster } from "./ceph-cluster.ts";
import { eventually } from "./eventually.ts";
import { kubectl } from "./kubectl.ts";
import { namespace, operator } from "./operator.ts";
import { testCluster, top } from "./test-cluster.ts";

/**
 * An operator whose Deployment, account and namespace have Rook's names. Its manifests are applied
 * in this order.
 */
export interface OtherOperator {
  readonly name: string;
  readonly images: readonly string[];
  readonly manifests: readonly string[];
}

/** What such a folder must have, for messages. */
export const operatorFolder =
  "a folder with an operator's manifests (*.yaml) and the archive of its image (*.tar)";

/** The operator in a folder; undefined if that lacks its manifests or its image. */
export function operatorIn(folder: string): OtherOperator | undefined {
  const files = existsSync(folder) ? readdirSync(folder).toSorted() : [];
  const ending = (end: string) =>
    files.filter((file) => file.endsWith(end)).map((file) => resolve(folder, file));
  const images = ending(".tar");
  const manifests = ending(".yaml");
  return images.length === 0 || manifests.length === 0
    ? undefined
    : { name: basename(resolve(folder)), images, manifests };
}

/** The operator in the folder of `make e2e-group GROUP=rook ROOK=…`. Throws if there is none. */
export function givenRook(): OtherOperator {
  const folder = process.env["ROOK"] ?? "";
  const rook = folder === "" ? undefined : operatorIn(resolve(top, folder));
  if (rook === undefined) throw new Error(`ROOK is "${folder}"; give ${operatorFolder}`);
  return rook;
}

/** Under Rook, Debian's OSDs need this to find their classes. */
export const overrideForRook = {
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "rook-config-override", namespace },
  data: { config: `[global]\nosd_class_dir = /usr/lib/${machine()}-linux-gnu/rados-classes\n` },
};

/** A CephCluster that Rook can start here. */
export async function clusterForRook(
  shape: Parameters<typeof cephCluster>[0],
): ReturnType<typeof cephCluster> {
  const cluster = await cephCluster(shape);
  // Rook waits for the mgr's module prometheus, which Debian's Ceph cannot always load
  const lean = {
    monitoring: { metricsDisabled: true },
    dashboard: { enabled: false },
    crashCollector: { disable: true },
  };
  return { ...cluster, spec: { ...cluster.spec, ...lean } };
}

/** Installs it in the test cluster, and waits until it runs. */
export async function installOperator({ images, manifests }: OtherOperator): Promise<void> {
  for (const image of images) await testCluster.loadImage(image);
  // the API server needs a moment before it serves the kinds of an earlier file
  for (const file of manifests)
    await eventually(`${file} is applied`, () => kubectl(["apply", "--server-side", "-f", file]), {
      seconds: 10,
    });
  await operator.available();
}
