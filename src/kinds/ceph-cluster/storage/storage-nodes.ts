import type { Device, NormalizedClusterSpec, NormalizedNode } from "../../../api/ceph-cluster/defaults.ts";
import { hostnameOf, isSchedulable } from "../../../daemons/pod/schedulable-nodes.ts";
import type { Node } from "../../../kube/index.ts";

/** Selects the devices of a node for OSDs, by at most one of the first four fields. */
export interface DeviceSelection {
  /** By name or path. */
  readonly devices: readonly Readonly<Device>[];
  /** Regular expression for kernel names. */
  readonly deviceFilter: string;
  /** Regular expression for device paths and udev's links. */
  readonly devicePathFilter: string;
  readonly useAllDevices: boolean;
  /** CRUSH device class for devices without their own; if empty, Ceph chooses. */
  readonly deviceClass: string;
  /** Number of OSDs on each new device without its own number, as text; absent: one. */
  readonly osdsPerDevice?: string;
}

/** A node on which the spec selects devices. */
export interface StorageNode {
  readonly node: Node;
  readonly hostname: string;
  readonly selection: DeviceSelection;
}

type Storage = NormalizedClusterSpec["storage"];

/** The fields that select devices. The first one with a value decides, as in Rook. */
export const selectingFields = ["devices", "deviceFilter", "devicePathFilter", "useAllDevices"] as const;

export type SelectingField = (typeof selectingFields)[number];

/** Whether this field of `storage`, of a node or of a selection selects devices. */
export function isSelecting(fields: NormalizedNode | Pick<DeviceSelection, SelectingField>, field: SelectingField): boolean {
  const value = fields[field] ?? false;
  return typeof value === "boolean" ? value : value.length > 0;
}

/**
 * The devices that the spec selects on a node, or on nodes without settings of their own. As in Rook, a node inherits each field that it does
 * not set. Only the field that decides has a value.
 */
export function selectionOf(storage: Storage, node?: NormalizedNode): DeviceSelection {
  const all = {
    devices: node !== undefined && node.devices.length > 0 ? node.devices : storage.devices,
    deviceFilter: node?.deviceFilter || storage.deviceFilter,
    devicePathFilter: node?.devicePathFilter || storage.devicePathFilter,
    useAllDevices: node?.useAllDevices ?? storage.useAllDevices,
  };
  const field = selectingFields.find((each) => isSelecting(all, each));
  const { deviceClass = "", osdsPerDevice } = { ...storage.config, ...node?.config };
  return {
    ...{ devices: [], deviceFilter: "", devicePathFilter: "", useAllDevices: false },
    ...(field === undefined ? {} : { [field]: all[field] }),
    deviceClass,
    ...(osdsPerDevice === undefined ? {} : { osdsPerDevice }),
  };
}

/** The nodes on which the spec selects devices, the names in the spec that match no node, and the nodes that are not schedulable. */
export function storageNodes(
  storage: Storage,
  nodes: readonly Node[],
  placement: Parameters<typeof isSchedulable>[1],
): { nodes: StorageNode[]; unknown: string[]; unusable: string[] } {
  if (storage.useAllNodes) {
    const common = selectionOf(storage);
    const usable = nodes.filter((node) => isSchedulable(node, placement));
    return {
      nodes: usable
        .map((node) => ({ node, hostname: hostnameOf(node), selection: common }))
        .sort((a, b) => (a.hostname < b.hostname ? -1 : 1)),
      unknown: [],
      unusable: [],
    };
  }
  const unknown: string[] = [];
  const unusable: string[] = [];
  const found = storage.nodes.flatMap((wanted): StorageNode[] => {
    const node = nodes.find((n) => hostnameOf(n) === wanted.name);
    if (node === undefined) {
      unknown.push(wanted.name);
      return [];
    }
    if (!storage.scheduleAlways && !isSchedulable(node, placement)) {
      unusable.push(wanted.name);
      return [];
    }
    return [{ node, hostname: wanted.name, selection: selectionOf(storage, wanted) }];
  });
  return { nodes: found, unknown, unusable };
}

/** Whether the selection can match any device at all. */
export function selectsAnything(selection: DeviceSelection): boolean {
  return selectingFields.some((field) => isSelecting(selection, field));
}
