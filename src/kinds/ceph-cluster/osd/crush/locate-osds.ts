import { type OsdMap, osdTree } from "../../../../ceph/commands/osd.ts";
import { hostnameOf } from "../../../../daemons/pod/schedulable-nodes.ts";
import type { Act } from "../../pass/act.ts";
import type { World } from "../../pass/world.ts";
import type { PlacedOsd } from "../../storage/placed-osd.ts";
import { crushLocations } from "./crush-location.ts";
import type { Bucket } from "./nested-names.ts";

/**
 * Sets the CRUSH locations of OSDs by their nodes' labels; an OSD without a node keeps its own. Asks Ceph for its buckets before an OSD gets a
 * new location, because Ceph also has buckets that no label names any more.
 */
export async function locateOsds(
  { nodes, context }: World,
  { ceph }: Act,
  { osds, existing, dump }: { readonly osds: readonly PlacedOsd[]; readonly existing: readonly PlacedOsd[]; readonly dump: OsdMap },
): Promise<PlacedOsd[]> {
  const root = context.spec.storage.config["crushRoot"] ?? "default";
  const locate = (buckets: readonly Bucket[]): PlacedOsd[] => {
    const locationOf = crushLocations({ nodes, root, existing, buckets });
    return osds.map((osd) => {
      const node = nodes.find((each) => hostnameOf(each) === osd.hostname);
      return node === undefined ? osd : { ...osd, crushLocation: locationOf(node) };
    });
  };
  const located = locate([]);
  const deployed = new Map(existing.map(({ id, crushLocation }) => [id, crushLocation]));
  const isNew = ({ id, crushLocation }: PlacedOsd) => deployed.get(id) !== crushLocation;
  // OSDs create all buckets but the first root when they start
  if (!located.some(isNew) || dump.osds.every(({ up_from }) => up_from === 0)) return located;
  const tree = await osdTree(ceph);
  return locate(tree.nodes.flatMap(({ id, type, name }): Bucket[] => (id < 0 ? [[type, name]] : [])));
}
