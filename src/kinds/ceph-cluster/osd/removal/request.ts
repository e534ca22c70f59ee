import type { Deployment } from "../../../../kube/index.ts";
import type { World } from "../../pass/world.ts";
import type { PlacedOsd } from "../../storage/placed-osd.ts";
import type { StorageNode } from "../../storage/storage-nodes.ts";
import { setOf } from "../claims/build.ts";
import { isDevice } from "../crush/requested-class.ts";

/** `replace`: a new disk takes the id. `remove`: the id is purged. `migrate`: the same disk gets a new OSD with the id. */
export type RemovalGoal = "replace" | "remove" | "migrate";

/** The goals that a user requests by an annotation on the OSD's Deployment. */
const requested = ["replace", "remove"] as const;

/** Rook 1.21 has the one for `replace`. */
export const annotationOf = (goal: (typeof requested)[number]) => `osd.rook.io/${goal}`;

/** The value for one OSD, and that for all OSDs of a node. */
export const confirmationsOf = (goal: RemovalGoal, { id, hostname }: PlacedOsd) =>
  [`yes-really-${goal}-osd-${id}`, `yes-really-${goal}-node-${hostname}`] as const;

/** An annotation that requests nothing, because its value does not name this OSD. */
export interface UnconfirmedRequest {
  readonly goal: (typeof requested)[number];
  readonly value: string;
  readonly osd: PlacedOsd;
}

/** What the annotations on an OSD's Deployment request. With both, the id is kept. */
export function requestOn({ metadata }: Deployment, osd: PlacedOsd): { goal: RemovalGoal | undefined; unconfirmed: UnconfirmedRequest[] } {
  const given = requested.flatMap((goal) => {
    const value = metadata.annotations?.[annotationOf(goal)];
    return value === undefined ? [] : [{ goal, value, osd, isValid: confirmationsOf(goal, osd).some((each) => each === value) }];
  });
  return { goal: given.find(({ isValid }) => isValid)?.goal, unconfirmed: given.filter(({ isValid }) => !isValid) };
}

/**
 * Whether the spec would create the OSD with encryption that it lacks, or the other way round. An OSD whose device, node or set the spec does
 * not select never differs.
 */
export function differsInEncryption({ context }: World, nodes: readonly StorageNode[], osd: PlacedOsd): boolean {
  const differs = (isEncrypted: boolean | undefined) => (isEncrypted === true) !== (osd.isEncrypted === true);
  if (osd.claims !== undefined) {
    const set = setOf(context, osd.claims);
    return set !== undefined && differs(set.isEncrypted);
  }
  const layouts = selectedLayouts(nodes, osd);
  return layouts.length > 0 && layouts.every((layout) => differs(layout?.isEncrypted));
}

/** The layouts that the OSD's device may have in the spec. Rook does not record the device below a logical volume. */
function selectedLayouts(nodes: readonly StorageNode[], { hostname, device, volume }: PlacedOsd) {
  const selection = nodes.find((node) => node.hostname === hostname)?.selection;
  if (selection === undefined) return [];
  if (selection.devices.length === 0)
    return selection.useAllDevices || selection.deviceFilter || selection.devicePathFilter ? [selection.layout] : [];
  return selection.devices.filter((entry) => device === volume || isDevice(entry, device)).map(({ layout }) => layout);
}

/** Whether the spec confirms that the OSD is to be created again. */
export function isToMigrate(world: World, nodes: readonly StorageNode[], osd: PlacedOsd): boolean {
  const { storage, security } = world.context.spec;
  if (osd.claims !== undefined && security.keyStore.type === "unusable") return false;
  const isSelected = osd.claims === undefined ? selectedLayouts(nodes, osd).length > 0 : setOf(world.context, osd.claims) !== undefined;
  return (
    (storage.migrates.store && isSelected && osd.store !== undefined) ||
    (storage.migrates.encryption && differsInEncryption(world, nodes, osd))
  );
}
