import type { Device, NormalizedNode, NormalizedStorage } from "./defaults.ts";
import { layoutOf, type OsdLayout } from "./osd-settings.ts";

/** A device that the spec names. */
export type SelectedDevice = Readonly<Omit<Device, "config">> & { readonly layout?: OsdLayout };

/** Selects the devices of a node for OSDs, by at most one of the first four fields. */
export interface DeviceSelection {
  /** By name or path. */
  readonly devices: readonly SelectedDevice[];
  /** Regular expression for kernel names. */
  readonly deviceFilter: string;
  /** Regular expression for device paths and udev's links. */
  readonly devicePathFilter: string;
  readonly useAllDevices: boolean;
  /** CRUSH device class for devices without their own; if empty, Ceph chooses. */
  readonly deviceClass: string;
  /** Number of OSDs on each new device without its own number, as text; absent: one. */
  readonly osdsPerDevice?: string;
  /** That of new OSDs, unless `devices` selects them; absent for OSDs on their device alone. */
  readonly layout?: OsdLayout;
}

/** The fields that select devices. The first one with a value decides, as in Rook. */
export const selectingFields = [
  "devices",
  "deviceFilter",
  "devicePathFilter",
  "useAllDevices",
] as const;

export type SelectingField = (typeof selectingFields)[number];

/** Whether this field of `storage`, of a node or of a selection selects devices. */
export function isSelecting(
  fields: NormalizedNode | Pick<DeviceSelection, SelectingField>,
  field: SelectingField,
): boolean {
  const value = fields[field] ?? false;
  return typeof value === "boolean" ? value : value.length > 0;
}

/**
 * The devices that the spec selects on a node, or on nodes without settings of their own. As in
 * Rook, a node inherits each field that it does not set. Only the field that decides has a value.
 */
export function selectionOf(storage: NormalizedStorage, node?: NormalizedNode): DeviceSelection {
  const withLayout = (own?: Device["config"]) => {
    const layout = layoutOf([own, node?.config, storage.config]);
    return layout && { layout };
  };
  const devices = node !== undefined && node.devices.length > 0 ? node.devices : storage.devices;
  const all = {
    devices: devices.map(({ config, ...device }) => ({ ...device, ...withLayout(config) })),
    deviceFilter: node?.deviceFilter || storage.deviceFilter,
    devicePathFilter: node?.devicePathFilter || storage.devicePathFilter,
    useAllDevices: node?.useAllDevices ?? storage.useAllDevices,
  };
  const field = selectingFields.find((each) => isSelecting(all, each));
  const { deviceClass = "", osdsPerDevice } = { ...storage.config, ...node?.config };
  return {
    devices: [],
    deviceFilter: "",
    devicePathFilter: "",
    useAllDevices: false,
    ...(field === undefined ? {} : { [field]: all[field] }),
    deviceClass,
    ...(osdsPerDevice === undefined ? {} : { osdsPerDevice }),
    ...(field !== "devices" && withLayout()),
  };
}

/** Whether the selection can match any device at all. */
export function selectsAnything(selection: DeviceSelection): boolean {
  return selectingFields.some((field) => isSelecting(selection, field));
}
