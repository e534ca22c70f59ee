import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import { type CephxKeyType, cephxKeyType } from "../../ceph/cephx-key.ts";
import { authList } from "../../ceph/commands/auth.ts";
import { driverDefaults } from "../../csi/configure/mount-options.ts";
import { imageKnowsAes256k, readDriverImage } from "../../csi/observe/driver-images.ts";
import { classesOf, driversIn } from "../../csi/observe/drivers.ts";
import type { Act } from "../for-steps/act.ts";
import { kernelHas } from "../for-steps/old-kernels.ts";
import type { World } from "../for-steps/world.ts";
import { csiUsers } from "./csi-users.ts";
import { suffixOf } from "./decide.ts";

/**
 * The type for the first key of a CSI user, if the spec names none. A key that a client does not
 * know mounts no volume, so whatever is unknown counts against `aes256k`. It is chosen only if:
 *
 * 1. The kernel of every node has that type.
 * 2. Every driver has it.
 * 3. No other CSI user has an `aes` key, so a user that was lost gets the type of the others.
 */
export async function chooseFirstKeyType(world: World, act: Act): Promise<CephxKeyType> {
  const { nodes } = world;
  if (nodes.length === 0 || !nodes.every((node) => kernelHas(node, "aes256k"))) return "aes";
  if (!(await allDriversKnowAes256k(world, act))) return "aes";
  const keys = (await authList(act.ceph)).filter(({ entity }) => isCsiUser(entity));
  return keys.some(({ key }) => cephxKeyType(key) === "aes") ? "aes" : "aes256k";
}

function isCsiUser(entity: string): boolean {
  const name = entity.replace(/^client\./, "");
  return csiUsers.some((user) => suffixOf(user, name) !== undefined);
}

async function allDriversKnowAes256k({ context }: World, { kube, live }: Act): Promise<boolean> {
  const { namespace, operatorNamespace } = context;
  const drivers = (await driversIn(kube, operatorNamespace)) ?? [];
  if (drivers.length === 0) return false;

  // a driver that ceph-csi-operator does not run has an unknown version
  const names = new Set(drivers.map(({ metadata }) => metadata.name));
  const classes = classesOf(await kube.list(StorageClass), namespace);
  if (classes.some(({ provisioner }) => !names.has(provisioner))) return false;

  const defaults = await driverDefaults(kube, operatorNamespace);
  const images = await Promise.all(drivers.map((each) => readDriverImage(live, each, defaults)));
  return images.every(imageKnowsAes256k);
}
