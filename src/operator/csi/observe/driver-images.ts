import { ConfigMap, type KubeReader, namespaceOf } from "../../../library/kube/index.ts";
import { unlessKubeError } from "../../api/if-installed.ts";
import type { Driver, DriverSpec } from "./drivers.ts";

/**
 * The image of Ceph-CSI that ceph-csi-operator gives a Driver. The Driver's own set of images takes
 * precedence over that in the `defaults` of all Drivers. Undefined if neither names the image, or
 * if the operator may not read the set.
 */
export async function readDriverImage(
  kube: Pick<KubeReader, "get">,
  driver: Driver,
  defaults: DriverSpec,
): Promise<string | undefined> {
  const namespace = namespaceOf(driver);
  for (const name of [driver.spec?.imageSet?.name, defaults.imageSet?.name]) {
    if (!name) continue;
    const set = await unlessKubeError(kube.get(ConfigMap, { namespace, name }), "forbidden");
    if (set === undefined) return undefined;
    const image = set.data?.["plugin"];
    if (image) return image;
  }
  return undefined;
}

/**
 * Whether an image is Ceph-CSI 3.17.1 or later. Vendors number their images in other ways, so only
 * the project's own name and tags count, in any registry.
 */
export function imageKnowsAes256k(image: string | undefined): boolean {
  const [, tag] = /(?:^|\/)cephcsi:v(\d+\.\d+\.\d+)(?:@|$)/.exec(image ?? "") ?? [];
  return tag !== undefined && tag.localeCompare("3.17.1", "en", { numeric: true }) >= 0;
}
