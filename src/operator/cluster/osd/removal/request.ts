import type { Deployment } from "../../../../library/kube/index.ts";
import {
  type DeviceSelection,
  type SelectingField,
  selectsAnything,
} from "../../../api/ceph-cluster/device-selection.ts";
import type { OsdLayout } from "../../../api/ceph-cluster/osd-settings.ts";
import { goRegex } from "../../../api/shared/go-regex.ts";
import { lookupBy, named } from "../../../daemons/lookups.ts";
import { names } from "../../for-steps/names.ts";
import type { World } from "../../for-steps/world.ts";
import { osdOfDeployment, type PlacedOsd } from "../../storage/placed-osd.ts";
import { setOf } from "../claims/build.ts";
import { isDevice, namesDevice } from "../crush/requested-class.ts";
import type { Findings } from "../devices/findings.ts";
import { diskOf, kernelNameOf } from "../devices/known-devices.ts";
import type { Inspection } from "../inspect.ts";
import { type RemovalGoal } from "./decide.ts";
import { type UnconfirmedRequest } from "./progress.ts";

/** The goals that a user requests by an annotation on the OSD's Deployment. */
const requested = ["replace", "remove"] as const;

/** Rook 1.21 has the one for `replace`. */
export const annotationOf = (goal: (typeof requested)[number]) => `osd.rook.io/${goal}`;

/** The value for one OSD, and that for all OSDs of a node. */
export const confirmationsOf = (goal: RemovalGoal, { id, hostname }: PlacedOsd) =>
  [`yes-really-${goal}-osd-${id}`, `yes-really-${goal}-node-${hostname}`] as const;

/** What the annotations on an OSD's Deployment request. With both, the id is kept. */
export function requestOn(
  { metadata }: Deployment,
  osd: PlacedOsd,
): { goal: RemovalGoal | undefined; unconfirmed: UnconfirmedRequest[] } {
  const given = requested.flatMap((goal) => {
    const value = metadata.annotations?.[annotationOf(goal)];
    return value === undefined
      ? []
      : [{ goal, value, osd, isValid: confirmationsOf(goal, osd).some((each) => each === value) }];
  });
  return {
    goal: given.find(({ isValid }) => isValid)?.goal,
    unconfirmed: given.filter(({ isValid }) => !isValid),
  };
}

type Looks = Inspection["looks"];

const looksAt = lookupBy(({ node }: Looks[number]) => node.hostname);

const differs = (
  osd: PlacedOsd,
  wanted: { readonly isEncrypted?: boolean | undefined } | undefined,
) => (wanted?.isEncrypted === true) !== (osd.isEncrypted === true);

/**
 * Whether the spec would create the OSD with encryption that it lacks, or the other way round. An
 * OSD whose device, node or set the spec does not select never differs.
 */
export function differsInEncryption(world: World, looks: Looks, osd: PlacedOsd): boolean {
  // matching a filter costs more than this
  if (
    osd.claims === undefined &&
    !offeredLayouts(looks, osd).some((layout) => differs(osd, layout))
  )
    return false;
  const layouts = selectedLayouts(world, looks, osd);
  return layouts.length > 0 && layouts.every((layout) => differs(osd, layout));
}

/**
 * Whether an OSD differs in encryption from all new ones of its node, but its disk might get no new
 * OSD after a migration.
 */
export function isPassedOver(world: World, looks: Looks, osd: PlacedOsd): boolean {
  const layouts = osd.claims === undefined ? offeredLayouts(looks, osd) : [];
  return (
    layouts.length > 0 &&
    layouts.every((layout) => differs(osd, layout)) &&
    selectedLayouts(world, looks, osd).length === 0
  );
}

/** The layouts of all new OSDs on an OSD's node. */
function offeredLayouts(looks: Looks, { hostname }: PlacedOsd) {
  const selection = looksAt(looks, hostname)[0]?.node.selection;
  if (selection === undefined || !selectsAnything(selection)) return [];
  return selection.devices.length === 0
    ? [selection.layout]
    : selection.devices.map(({ layout }) => layout);
}

/**
 * The layouts that the spec has for an OSD's claims or device; none unless they are known to get a
 * new OSD once they are wiped.
 */
function selectedLayouts(world: World, looks: Looks, osd: PlacedOsd) {
  if (osd.claims !== undefined) {
    const set = setOf(world.context, osd.claims);
    // an invalid set has the count 0
    return set !== undefined && set.count > 0 ? [set] : [];
  }
  const [look] = looksAt(looks, osd.hostname);
  if (look === undefined) return [];
  const { selection } = look.node;
  const findings = look.preparation.state === "prepared" ? look.preparation.findings : undefined;
  const isOutside = selection.limits?.some(
    (each) => layoutsOfDisk(each, findings, osd).length === 0,
  );
  const isInDoubt = !selection.useAllDevices && hasNameOfAnother(world, findings, osd);
  return isOutside === true || isInDoubt ? [] : layoutsOfDisk(selection, findings, osd);
}

/** Whether an OSD's disk has the kernel name that another OSD had before: a Job would refuse it. */
function hasNameOfAnother(
  { deployments }: World,
  findings: Findings | undefined,
  osd: PlacedOsd,
): boolean {
  const found = findings?.osds ?? [];
  const name = kernelNameOf(found.find(({ id }) => id === osd.id)?.device ?? osd.device);
  const hadName = (id: number) =>
    named(deployments, names.osd(id)).some(
      (each) => kernelNameOf(osdOfDeployment(each)?.device ?? "") === name,
    );
  return (
    name !== undefined &&
    found.some(
      ({ id, device = "" }) => id !== osd.id && hadName(id) && kernelNameOf(device) !== name,
    )
  );
}

/**
 * The layouts with which a selection certainly takes the device of an OSD. The findings have its
 * present name, and the disk below one of Rook's logical volumes. They lack udev's links, so a path
 * filter has to match the device's own path.
 */
export function layoutsOfDisk(
  selection: Pick<DeviceSelection, SelectingField | "layout">,
  findings: Pick<Findings, "osds" | "refused"> | undefined,
  osd: Pick<PlacedOsd, "id" | "device" | "volume">,
): (OsdLayout | undefined)[] {
  const { devices, deviceFilter, devicePathFilter, useAllDevices, layout } = selection;
  const device = findings?.osds.find(({ id }) => id === osd.id)?.device ?? osd.device;
  // the Job refuses a disk whose partitions the operator has not created
  const isRefused = (isIt: (path: string) => boolean) =>
    findings?.refused.some((each) => isIt(each.device)) === true;
  if (devices.length > 0)
    return devices
      .filter((entry) => isDevice(entry, device) && !isRefused((path) => namesDevice(entry, path)))
      .map((each) => each.layout);
  // loop devices and a user's logical volumes are taken only by name
  if (!/^\/dev\/(?!loop|dm-)[^/]+$/.test(device) || osd.volume?.startsWith("/dev/ceph-") === false)
    return [];
  const paths = [device, diskOf(device)].filter((each) => !isRefused((path) => path === each));
  const texts = deviceFilter === "" ? paths : paths.map((path) => path.slice("/dev/".length));
  const filter = deviceFilter || devicePathFilter;
  return (filter === "" ? useAllDevices : texts.some(goRegex(filter))) ? [layout] : [];
}

/** Whether the spec would create this encrypted OSD again without encryption. */
export function wouldLoseEncryption(world: World, looks: Looks, osd: PlacedOsd): boolean {
  if (osd.isEncrypted !== true) return false;
  return selectedLayouts(world, looks, osd).some((layout) => differs(osd, layout));
}

/** Whether the spec confirms that the OSD is to be created again. */
export function isToMigrate(world: World, looks: Looks, osd: PlacedOsd): boolean {
  const { storage, security } = world.context.spec;
  if (osd.claims !== undefined && security.keyStore.type === "unusable") return false;
  return (
    (storage.migrates.store &&
      osd.store !== undefined &&
      selectedLayouts(world, looks, osd).length > 0) ||
    (storage.migrates.encryption && differsInEncryption(world, looks, osd))
  );
}
