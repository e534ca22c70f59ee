import { osdTree } from "../../../ceph/commands/osd.ts";
import type { Act } from "../pass/act.ts";
import type { World } from "../pass/world.ts";
import type { PlacedOsd } from "../storage/placed-osd.ts";

/**
 * Adds the resources that the spec contains for an OSD's set or node, or else for its device class. Ceph chooses the class of an OSD at its first
 * start if the spec names none: such an OSD restarts once, with the resources of its class.
 */
export async function withOwnResources({ context: { spec } }: World, { ceph }: Act, osds: readonly PlacedOsd[]): Promise<PlacedOsd[]> {
  const byClass = Object.keys(spec.resources).some((key) => key.startsWith("osd-"));
  const isClassUnknown = byClass && osds.some(({ deviceClass }) => deviceClass === "");
  const { nodes, stray } = isClassUnknown ? await osdTree(ceph) : { nodes: [], stray: [] };
  const classes = new Map([...nodes, ...stray].map(({ id, device_class }) => [id, device_class]));
  return osds.map((osd) => {
    const ofSet = spec.storage.deviceSets.find(({ name }) => name === osd.claims?.set)?.resources;
    if (ofSet) return { ...osd, own: { resources: ofSet, field: "storage.storageClassDeviceSets[].resources" } };
    const ofNode = osd.claims ? undefined : spec.storage.nodes.find(({ name }) => name === osd.hostname)?.resources;
    if (ofNode) return { ...osd, own: { resources: ofNode, field: "storage.nodes[].resources" } };
    const key = `osd-${osd.deviceClass || (classes.get(osd.id) ?? "")}`;
    const ofClass = spec.resources[key];
    return ofClass ? { ...osd, own: { resources: ofClass, field: `resources.${key}` } } : osd;
  });
}
