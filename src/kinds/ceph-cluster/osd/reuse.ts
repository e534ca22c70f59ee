import { type OsdMap, type OsdMapEntry, osdTree } from "../../../ceph/commands/osd.ts";
import type { Act } from "../pass/act.ts";
import type { World } from "../pass/world.ts";
import type { PlacedOsd } from "../storage/placed-osd.ts";
import type { StorageNode } from "../storage/storage-nodes.ts";
import { crushLocations, hostOfLocation, nodeBucketOf } from "./crush/crush-location.ts";

/** The ids of destroyed OSDs, which wait for new disks. */
export interface FreeIds {
  /** Those that were on a node's devices. */
  readonly onNode: (hostname: string) => readonly number[];
  /** The others, for a claim of this device class; Ceph keeps the class with the id. Empty stands for any class. */
  readonly onClaim: (deviceClass: string) => readonly number[];
}

/** An id stays free until its new OSD has a Deployment, so that the request to the Job that takes it does not change meanwhile. */
const isFree = ({ state, up_from }: OsdMapEntry) => state.includes("destroyed") || (state.includes("new") && up_from > 0);

/** An OSD with a Deployment is still being wiped. Asks Ceph only if there is a free id. */
export async function freeIds(
  { nodes, context }: World,
  { ceph }: Act,
  { dump, deployed, storage }: { readonly dump: OsdMap; readonly deployed: readonly PlacedOsd[]; readonly storage: readonly StorageNode[] },
): Promise<FreeIds> {
  const ids = dump.osds.filter((each) => isFree(each) && !deployed.some(({ id }) => id === each.osd)).map(({ osd }) => osd);
  if (ids.length === 0) return { onNode: () => [], onClaim: () => [] };
  const tree = (await osdTree(ceph)).nodes;
  const locationOf = crushLocations({ nodes, root: context.spec.storage.config["crushRoot"] ?? "default", existing: deployed });
  const hostnames = new Map(storage.map(({ node, hostname }) => [hostOfLocation(locationOf(node)), hostname]));
  const free = ids.map((id) => {
    const bucket = tree.find(({ children }) => children?.includes(id))?.name ?? "";
    const hostname = hostnames.get(bucket) ?? hostnames.get(nodeBucketOf(bucket));
    return { id, hostname, deviceClass: tree.find((node) => node.id === id)?.device_class };
  });
  return {
    onNode: (hostname) => free.filter((each) => each.hostname === hostname).map(({ id }) => id),
    onClaim: (wanted) => free.filter((each) => each.hostname === undefined && [each.deviceClass, ""].includes(wanted)).map(({ id }) => id),
  };
}
