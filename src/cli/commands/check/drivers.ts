// From 1.20 on, Rook installs no CSI driver, so the user's own files must fit the classes.
import { plural, sayObjects } from "../../../operator/text.ts";
import { driverPrefixOf, valuesOf } from "./chart.ts";
import { type FieldFinding, type Operator, warning } from "./finding.ts";
import { anySets } from "./patches.ts";
import { isOperatorChart, openTemplate, type Release, releasesIn } from "./releases.ts";
import type { Repository, Unchecked } from "./repository.ts";
import { minorOf } from "./rook-versions.ts";
import type { Unit } from "./units.ts";
import { isUnknown } from "./unknown-values.ts";
import type { Place, Written } from "./written.ts";

interface Result {
  readonly findings: readonly (FieldFinding & Place)[];
  readonly gaps: readonly Unchecked[];
}

/** A CSI driver that the files install. */
interface Driver {
  readonly name: string;
  readonly takesSnapshots: boolean;
}

/** A class that needs a driver. */
interface DriverUse {
  readonly kind: "StorageClass" | "VolumeSnapshotClass";
  readonly driver: string;
  readonly place: Place;
}

const isDriversChart = ({ text }: Written) => /(^|\/)ceph-csi-drivers\/?$/.test(text);

/**
 * Under Rook, it compares the classes with the drivers, and finds values for drivers that the
 * operator's chart has dropped. The gaps name the releases whose other values it does not check.
 */
export function checkDrivers(
  repository: Repository,
  units: readonly Unit[],
  operator: Operator,
): Result {
  const operators = releasesOf(repository, isOperatorChart);
  const charts = releasesOf(repository, isDriversChart);
  const unread = (releases: readonly Release[], chart: string) =>
    releases
      .filter(({ layers }) => layers.length > 0)
      .map(({ place }) => ({
        ...place,
        message: `the names and types of the values of the chart ${chart}`,
      }));
  const gaps = [...unread(operators, "rook-ceph"), ...unread(charts, "ceph-csi-drivers")];
  const ofTags = operators.flatMap(ignoredTags);
  if (operator !== "rook") return { findings: ofTags, gaps };
  const compared = compare(units, operators, charts);
  return {
    findings: [...ofTags, ...operators.flatMap(droppedValues), ...compared.findings],
    gaps: [...gaps, ...compared.gaps],
  };
}

/** From 1.21 on, Rook's chart takes the tag of a driver's image only together with a repository. */
function ignoredTags(release: Release): (FieldFinding & Place)[] {
  if ((minorOf(release) ?? 0) < 21 || release.missing.length > 0) return [];
  return Object.entries(valuesOf(release).at("csi").fields).flatMap(([name, image]) => {
    const { text, place } = image.at("tag");
    if (text === "" || image.at("repository").text !== "") return [];
    const field = `csi.${name}.tag`;
    const message = `the value ${field} has no effect in Rook's chart without csi.${name}.repository, but Jackdaw's chart can install ${text} for it; remove it, or add the repository`;
    return [{ ...place, ...warning("NoEffect", "effect", field, message) }];
  });
}

function releasesOf(repository: Repository, isWanted: (chart: Written) => boolean): Release[] {
  return repository.documents
    .filter((each) => "written" in each)
    .flatMap(({ written, isTemplate }) =>
      releasesIn(written, repository, isWanted).map((release) =>
        isTemplate ? { ...release, missing: [openTemplate(release.place)] } : release,
      ),
    );
}

function compare(
  units: readonly Unit[],
  operators: readonly Release[],
  charts: readonly Release[],
): Result {
  const needsDrivers = (release: Release) => (minorOf(release) ?? 0) >= 20;
  const bringsDrivers = (release: Release) => (minorOf(release) ?? Infinity) < 20;
  const [release] = [...charts, ...operators.filter(needsDrivers)];
  const uses = units.flatMap(usesIn);
  if (release === undefined || uses.length === 0) return { findings: [], gaps: [] };
  const objects = units.flatMap((unit) => (unit.form === "patch" ? [] : unit.objects));
  if (charts.length === 0 && !objects.some(isDriverAccount))
    return { findings: [withoutDrivers(release)], gaps: [] };

  const drivers = [...charts.flatMap(driversOfChart), ...objects.flatMap(driverOfObject)];
  const patches = units.filter(({ form }) => form === "patch");
  // the Drivers that an earlier Rook has created need only their accounts
  const hasOnlyAccounts = charts.length === 0 && drivers.length === 0;
  const isOpen =
    hasOnlyAccounts ||
    operators.some(bringsDrivers) ||
    !charts.every(hasKnownValues) ||
    drivers.some(({ name }) => isUnknown(name)) ||
    anySets(patches, fieldsThatCount);
  if (!isOpen) return { findings: uses.flatMap((use) => misfitOf(use, drivers)), gaps: [] };
  const message = "whether each class has its CSI driver, which these files do not show";
  return { findings: [], gaps: [{ ...release.place, message }] };
}

const fieldsThatCount =
  /\b(drivers?|snapshotPolicy|provisioner|cephBlockPools|cephFileSystems|csiDriverNamePrefix|operatorNamespace)$/;

const isDriverAccount = (object: Written) =>
  object.at("kind").text === "ServiceAccount" &&
  /(ctrl|node)plugin-sa$/.test(object.at("metadata", "name").text);

/** The `snapshotPolicy` of the drivers that the chart ceph-csi-drivers 1.0 enables by default. */
const defaultPolicies: Readonly<Record<string, string>> = {
  rbd: "none",
  cephfs: "volumeSnapshot",
  nfs: "volumeSnapshot",
  nvmeof: "none",
};

/** Another version of the chart may have other defaults. */
const hasKnownValues = (chart: Release) => chart.missing.length === 0 && minorOf(chart) === 0;

function driversOfChart(chart: Release): Driver[] {
  const drivers = valuesOf(chart).at("drivers");
  return Object.keys({ ...defaultPolicies, ...drivers.fields }).flatMap((key) => {
    const driver = drivers.at(key);
    const isEnabled = driver.at("enabled").value ?? Object.hasOwn(defaultPolicies, key);
    if (!isEnabled) return [];
    const policy = driver.at("snapshotPolicy").value ?? defaultPolicies[key];
    return {
      name: driver.at("name").text || `${key}.csi.ceph.com`,
      takesSnapshots: policy !== "none",
    };
  });
}

function driverOfObject(object: Written): Driver[] {
  if (!["Driver", "CSIDriver"].includes(object.at("kind").text)) return [];
  const takesSnapshots = object.at("spec", "snapshotPolicy").text !== "none";
  return [{ name: object.at("metadata", "name").text, takesSnapshots }];
}

/** `rbd` for one of Rook's names. A name without a prefix may be that of ceph-csi's own charts. */
const typeOf = (driver: string) => /\.(rbd|cephfs|nfs|nvmeof)\.csi\.ceph\.com$/.exec(driver)?.[1];

const driverFields = { StorageClass: "provisioner", VolumeSnapshotClass: "driver" } as const;

function usesIn({ objects, form, release }: Unit): DriverUse[] {
  const mayLackValues = release !== undefined && (!release.isNamed || release.missing.length > 0);
  if (form !== "whole" || mayLackValues) return [];
  const ofObjects = objects.flatMap((object): DriverUse[] => {
    const kind = object.at("kind").text;
    if (kind !== "StorageClass" && kind !== "VolumeSnapshotClass") return [];
    const { text, place } = object.at(driverFields[kind]);
    return [{ kind, driver: text, place }];
  });
  const ofValues = release === undefined ? [] : snapshotClassesOf(valuesOf(release));
  return [...ofObjects, ...ofValues].filter(({ driver }) => typeOf(driver) && !isUnknown(driver));
}

function snapshotClassesOf(values: Written): DriverUse[] {
  const keys = {
    rbd: "cephBlockPoolsVolumeSnapshotClass",
    cephfs: "cephFileSystemVolumeSnapshotClass",
  };
  return Object.entries(keys)
    .filter(([, key]) => values.at(key, "enabled").value === true)
    .map(([type, key]) => ({
      kind: "VolumeSnapshotClass",
      driver: `${driverPrefixOf(values)}.${type}.csi.ceph.com`,
      place: values.at(key).place,
    }));
}

function withoutDrivers({ place, version }: Release): FieldFinding & Place {
  const message = `Rook ${version} installs no CSI driver, and these files have neither the chart ceph-csi-drivers nor the drivers' ServiceAccounts, so Pods would get no volumes; install that chart, unless the drivers come from elsewhere`;
  return { ...place, ...warning("DriverNotInFiles", "reference", "csi", message) };
}

function misfitOf(
  { kind, driver, place }: DriverUse,
  drivers: readonly Driver[],
): (FieldFinding & Place)[] {
  const named = drivers.filter(({ name }) => name === driver);
  const field = driverFields[kind];
  const needs = `a ${kind} needs the driver ${driver}`;
  const values = `drivers.${typeOf(driver)}`;
  if (named.length === 0) {
    const names = [...new Set(drivers.map(({ name }) => name))];
    const others = names.length === 0 ? "none" : `only ${sayObjects(names, 4)}`;
    const message = `${needs}, but these files install ${others}, so the class would not work; enable ${values} with that name in the chart ceph-csi-drivers, or remove the class`;
    return [
      { ...place, ...warning("DriverNotInFiles", "reference", field, message), cause: driver },
    ];
  }
  if (kind === "StorageClass" || named.some(({ takesSnapshots }) => takesSnapshots)) return [];
  const message = `${needs}, whose snapshotPolicy is none, so no snapshot would become ready; set it to volumeSnapshot, below ${values} in the chart ceph-csi-drivers`;
  return [{ ...place, ...warning("DriverWithoutSnapshots", "reference", field, message) }];
}

/** The keys of `csi` that Rook's chart rook-ceph 1.20 still reads. */
const keptValues: readonly string[] = [
  "attacher",
  "cephcsi",
  "csiAddons",
  "installCsiOperator",
  "provisioner",
  "registrar",
  "resizer",
  "serviceMonitor",
  "snapshotter",
];

function droppedValues(release: Release): (FieldFinding & Place)[] {
  const csi = valuesOf(release).at("csi");
  const keys = Object.keys(csi.fields).filter(
    (key) => !keptValues.includes(key) && !isUnknown(key),
  );
  if (minorOf(release) !== 20 || keys.length === 0) return [];
  const fields = sayObjects(
    keys.map((key) => `csi.${key}`),
    10,
  );
  const ofMounts = keys.includes("cephFSKernelMountOptions")
    ? ", and the mount options in cephClusterSpec.csi.cephfs.kernelMountOptions"
    : "";
  const message = `Rook's chart 1.20 ignores the ${plural(keys.length, "value")} ${fields}; configure the drivers in the chart ceph-csi-drivers${ofMounts}`;
  return [{ ...csi.place, ...warning("NoEffect", "effect", "csi", message) }];
}
