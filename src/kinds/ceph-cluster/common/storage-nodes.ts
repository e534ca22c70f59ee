import { hostnameOf, isSchedulable } from "../../../daemons/pod/schedulable-nodes.ts";
import type { Node } from "../../../kube/kinds.ts";
import type { Device, NormalizedClusterSpec } from "../../../schema/defaults.ts";

/** Selects the devices of a node for OSDs. */
export interface DeviceSelection {
  /** By name or path. If there are any, the other fields have no effect. */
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

/** The devices that the spec selects on nodes without settings of their own. */
export function commonSelection({
  devices,
  deviceFilter,
  devicePathFilter,
  useAllDevices,
  config,
}: NormalizedClusterSpec["storage"]): DeviceSelection {
  return { devices, deviceFilter, devicePathFilter, useAllDevices, deviceClass: config["deviceClass"] ?? "", ...osdsPerDeviceOf(config) };
}

function osdsPerDeviceOf({ osdsPerDevice }: Readonly<Record<string, string>>): Pick<DeviceSelection, "osdsPerDevice"> {
  return osdsPerDevice === undefined ? {} : { osdsPerDevice };
}

/** The nodes on which the spec selects devices, the names in the spec that match no node, and the nodes that are not schedulable. */
export function storageNodes(
  storage: NormalizedClusterSpec["storage"],
  nodes: readonly Node[],
  placement: Parameters<typeof isSchedulable>[1],
): { nodes: StorageNode[]; unknown: string[]; unusable: string[] } {
  const common = commonSelection(storage);
  if (storage.useAllNodes) {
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
    // a node's device settings replace those for all nodes
    const own =
      wanted.devices.length > 0 || wanted.deviceFilter !== "" || wanted.devicePathFilter !== "" || wanted.useAllDevices !== undefined;
    const deviceClass = wanted.config["deviceClass"] ?? common.deviceClass;
    const selection = own
      ? {
          devices: wanted.devices,
          deviceFilter: wanted.deviceFilter,
          devicePathFilter: wanted.devicePathFilter,
          useAllDevices: wanted.useAllDevices === true,
          deviceClass,
        }
      : { ...common, deviceClass };
    return [{ node, hostname: wanted.name, selection: { ...selection, ...osdsPerDeviceOf({ ...storage.config, ...wanted.config }) } }];
  });
  return { nodes: found, unknown, unusable };
}

/** Whether the selection can match any device at all. */
export function selectsAnything(selection: DeviceSelection): boolean {
  return selection.devices.length > 0 || selection.deviceFilter !== "" || selection.devicePathFilter !== "" || selection.useAllDevices;
}
