import { isIP } from "node:net";
import { posix } from "node:path";
import {
  type IpFamily,
  isLabelValue,
  type ResourceRequirements,
} from "../../../library/kube/index.ts";
import { parseDuration } from "../shared/duration.ts";
import { goRegex } from "../shared/go-regex.ts";
import { memoryProblems } from "../shared/memory-problems.ts";
import type { SpecProblem } from "../shared/spec-problem.ts";
import { selectorProblems } from "./attachments.ts";
import { type CephClusterSpec, isExternal } from "./ceph-cluster.ts";
import { type ClusterProblem, type ProblemScope, type ResourcesKey } from "./cluster-problem.ts";
import { clusterSizeProblems, filterSizeProblems, regexSizeProblems } from "./cluster-sizes.ts";
import type { Device } from "./defaults.ts";
import { type NormalizedClusterSpec, usualScrapeSeconds, withDefaults } from "./defaults.ts";
import { deviceSetProblems } from "./device-sets.ts";
import { layoutOf, sizeProblems, weightingProblems } from "./osd-settings.ts";
import { stretchProblems } from "./stretch.ts";

/** Adds a problem; the value is any JSON. */
type Add = (field: string, value: unknown, message: string, size?: string) => void;

/** Returns the function that adds problems of a scope. */
type Within = (scope: ProblemScope) => Add;

/** Directories in the containers that a host directory must not replace. */
const takenFolders: readonly string[] = ["/etc/ceph", "/rook", "/var/log/ceph"];

/**
 * Finds problems that the schema cannot catch, each with a remedy; returns an empty list for a
 * valid spec. It repeats the schema's check where a wrong value would do harm, since the CRD in the
 * cluster may be older, or Rook's.
 */
export function validateCluster(spec: CephClusterSpec): ClusterProblem[] {
  const normal = withDefaults(spec);
  const problems: ClusterProblem[] = [];
  const within: Within = (scope) => (field, value, message, size) =>
    problems.push({ field, value, message, scope, ...(size && { size }) });
  checkScrapeTimeout(normal, within({ type: "nearDefault" }));
  if (isExternal({ spec })) {
    checkTimes(spec, within);
    checkExternalMgrs(spec, within({ type: "default" }));
    return problems;
  }
  checkCluster(spec, normal, within);
  // a release had no limits
  addAll(clusterSizeProblems(spec), within({ type: "creation" }));
  checkAddressRanges(normal.network, within);
  checkTimes(spec, within);
  checkDaemons(spec, normal, within);
  for (const { field, value, message } of stretchProblems(spec.mon))
    within({ type: "stretch" })(field, value, message);
  checkStorage(normal.storage, within({ type: "newOsds" }));
  checkOsdSettings(spec, normal.storage, within);
  checkRatios(normal.storage.ratios, within({ type: "ratios" }));
  for (const [component, resources] of Object.entries(normal.resources))
    checkMemory(`resources.${component}`, resources, { component }, within);
  for (const [index, { name: node, resources }] of normal.storage.nodes.entries())
    checkMemory(`storage.nodes[${index}].resources`, resources, { node }, within);
  return problems;
}

function checkCluster(spec: CephClusterSpec, normal: NormalizedClusterSpec, within: Within): void {
  const add = within({ type: "cluster" });
  if (normal.image === "")
    add(
      "cephVersion.image",
      spec.cephVersion?.image,
      "it must be a Ceph image, such as quay.io/ceph/ceph:v20.2.6",
    );
  if (!/^\/\S/.test(normal.dataDirHostPath))
    add(
      "dataDirHostPath",
      spec.dataDirHostPath,
      "it must be a host directory for the mons' data, such as /var/lib/rook",
    );
  else if (takenFolders.includes(posix.normalize(normal.dataDirHostPath)))
    add(
      "dataDirHostPath",
      spec.dataDirHostPath,
      `it must not be one of ${takenFolders.join(", ")}; choose another directory, such as /var/lib/rook`,
    );
  else if (/\s(?:\/|$)|\/\s|\p{C}/u.test(normal.dataDirHostPath))
    within({ type: "creation" })(
      "dataDirHostPath",
      spec.dataDirHostPath,
      "a directory name in it has a blank at its start or end, or an invisible character; the field cannot change, so delete the CephCluster and create it again without that character",
    );
  for (const { field, value, message } of selectorProblems(spec.network ?? {}))
    add(field, value, message);
}

function checkExternalMgrs({ monitoring }: CephClusterSpec, add: Add): void {
  for (const [index, { ip }] of (monitoring?.externalMgrEndpoints ?? []).entries())
    if (isIP(ip) === 0)
      add(
        `monitoring.externalMgrEndpoints[${index}].ip`,
        ip,
        "it must be an IP address without a port, such as 192.0.2.1",
      );
}

/** The Prometheus Operator ignores a ServiceMonitor whose timeout is longer than its interval. */
function checkScrapeTimeout({ monitoring }: NormalizedClusterSpec, add: Add): void {
  const { scrapeTimeoutSeconds = 0, interval = usualScrapeSeconds } = monitoring;
  if (scrapeTimeoutSeconds > Number(interval))
    add(
      "monitoring.scrapeTimeoutSeconds",
      scrapeTimeoutSeconds,
      `it must not be longer than the ${interval} s between two scrapes; lower it, or raise monitoring.interval`,
    );
}

/** The settings of the operator's own checks and waits. */
function checkTimes(spec: CephClusterSpec, within: Within): void {
  const add = within({ type: "default" });
  const wait = spec.waitTimeoutForHealthyOSDInMinutes ?? 0;
  if (wait < 0)
    within({ type: "nearDefault" })(
      "waitTimeoutForHealthyOSDInMinutes",
      wait,
      "it must be a number of minutes, such as 10, and not negative",
    );
  checkRange(
    "disruptionManagement.osdMaintenanceTimeout",
    spec.disruptionManagement?.osdMaintenanceTimeout,
    0,
    1_000_000,
    add,
  );
  checkRegex(
    "disruptionManagement.pgHealthyRegex",
    spec.disruptionManagement?.pgHealthyRegex ?? "",
    goRegex,
    add,
  );
  checkDuration("monitoring.interval", spec.monitoring?.interval, add);
  for (const daemon of ["mon", "osd", "status"] as const) {
    const { interval, timeout } = spec.healthCheck?.daemonHealth?.[daemon] ?? {};
    checkDuration(`healthCheck.daemonHealth.${daemon}.interval`, interval, add);
    checkDuration(
      `healthCheck.daemonHealth.${daemon}.timeout`,
      timeout,
      daemon === "mon" ? within({ type: "monFailover" }) : add,
    );
  }
}

function checkAddressRanges(
  { ranges, hostNetwork, attachments, ipFamily }: NormalizedClusterSpec["network"],
  within: Within,
): void {
  for (const network of ["public", "cluster"] as const) {
    const add = within({ type: "addressRanges", network });
    const field = `network.addressRanges.${network}`;
    const wrong = ranges[network].find((range) => rangeFamily(range) !== ipFamily);
    if (ranges[network].length > 0 && !hostNetwork && attachments[network] === undefined)
      add(
        field,
        ranges[network],
        `in the Pod network, Kubernetes chooses the addresses; remove the ranges, or set ${Object.keys(attachments).length > 0 ? `network.selectors.${network}` : "network.provider to host"}`,
      );
    else if (wrong !== undefined)
      add(
        field,
        wrong,
        `it must be a range of ${ipFamily} addresses, such as ${ipFamily === "IPv4" ? "192.0.2.0/24" : "2001:db8::/64"}`,
      );
  }
}

/** The family of a CIDR such as `192.0.2.0/24`; undefined for other text. */
function rangeFamily(range: string): IpFamily | undefined {
  const [, address = "", bits = ""] = /^(\S+)\/(\d{1,3})$/.exec(range) ?? [];
  const version = isIP(address);
  if (version === 4) return Number(bits) <= 32 ? "IPv4" : undefined;
  return version === 6 && Number(bits) <= 128 ? "IPv6" : undefined;
}

function checkDaemons(spec: CephClusterSpec, normal: NormalizedClusterSpec, within: Within): void {
  const add = within({ type: "cluster" });
  checkRange("mon.count", spec.mon?.count, 0, 9, add);
  checkRange("mgr.count", spec.mgr?.count, 0, 5, add);
  checkRange("dashboard.port", spec.dashboard?.port, 0, 65_535, add);
  checkRange("monitoring.port", spec.monitoring?.port, 0, 65_535, add);
  // a release accepted any number, and only the exporters depend on it
  const addToExporters = within({ type: "nearDefault" });
  const exporterPort = spec.monitoring?.exporter?.port || undefined;
  checkRange("monitoring.exporter.port", exporterPort, 1, 65_535, addToExporters);
  if (normal.network.hostNetwork && normal.mon.allowMultiplePerNode && normal.mon.count > 1)
    add(
      "mon.allowMultiplePerNode",
      true,
      "mons on the host network cannot share a node, since they use the same ports; set it to false, or mon.count to 1",
    );
  if (
    normal.dashboard.enabled &&
    !normal.monitoring.metricsDisabled &&
    normal.dashboard.port === normal.monitoring.port
  )
    add(
      "dashboard.port",
      normal.dashboard.port,
      "the mgrs' metrics use this port (monitoring.port); choose another",
    );
  spec.mgr?.modules?.forEach(({ name }, index) => {
    if (!name)
      within({ type: "namelessModule" })(
        `mgr.modules[${index}].name`,
        name,
        "it must be the name of a mgr module, such as balancer",
      );
  });
}

function checkMemory(
  path: string,
  resources: ResourceRequirements | undefined,
  of: ResourcesKey,
  within: Within,
): void {
  for (const amounts of ["limits", "requests"] as const) {
    const add = within(
      amounts === "limits" ? { type: "memoryLimit", of } : { type: "memoryRequest" },
    );
    for (const { field, value, message } of memoryProblems(
      `${path}.${amounts}.memory`,
      resources?.[amounts]?.["memory"],
    ))
      add(field, value, message);
  }
}

function checkStorage(storage: NormalizedClusterSpec["storage"], add: Add): void {
  checkSelection("storage", storage, add);
  checkCrushName("storage.config.crushRoot", storage.config["crushRoot"], add);
  checkCrushName("storage.config.deviceClass", storage.config["deviceClass"], add);
  if (addAll(filterSizeProblems(storage.nodes), add)) return;
  const seen = new Set<string>();
  storage.nodes.forEach((node, index) => {
    const path = `storage.nodes[${index}]`;
    if (node.name === "")
      add(
        `${path}.name`,
        node.name,
        "it must be the name of a node, or the value of its label `kubernetes.io/hostname`",
      );
    else if (seen.has(node.name))
      add(
        `${path}.name`,
        node.name,
        "this node is listed more than once; list it once, with all its devices",
      );
    seen.add(node.name);
    checkSelection(path, node, add);
    checkCrushName(`${path}.config.deviceClass`, node.config["deviceClass"], add);
  });
}

function checkOsdSettings(
  spec: CephClusterSpec,
  storage: NormalizedClusterSpec["storage"],
  within: Within,
): void {
  const configsOf = (path: string, { config, devices }: Selection) => [
    { path: `${path}.config`, config },
    ...devices.map((device, index) => ({
      path: `${path}.devices[${index}].config`,
      config: device.config,
    })),
  ];
  const configs = [
    ...configsOf("storage", storage),
    ...storage.nodes.flatMap((node, index) => configsOf(`storage.nodes[${index}]`, node)),
  ];
  const usesSizes = configs.some(({ config }) => layoutOf([config])?.metadataDevice !== undefined);
  const sets = deviceSetProblems(spec.storage?.storageClassDeviceSets ?? []);
  const stops = [
    ...sets.stops,
    ...configs.flatMap(({ path, config }) => (usesSizes ? sizeProblems(path, config) : [])),
  ];
  const ignores = [
    ...sets.ignores,
    ...configs.flatMap(({ path, config }) =>
      weightingProblems(config, (name) => `${path}.${name}`),
    ),
  ];
  for (const { field, value, message } of stops) within({ type: "newOsds" })(field, value, message);
  for (const { field, value, message } of ignores)
    if (field !== "storage.config.crushRoot")
      within({ type: "osdWeighting" })(field, value, message);
}

/**
 * Ceph requires that an OSD is nearfull before it accepts no backfill, and that before it is full.
 */
function checkRatios(
  { full, backfillfull, nearfull }: NormalizedClusterSpec["storage"]["ratios"],
  add: Add,
): void {
  const ratios = [
    ["storage.fullRatio", full],
    ["storage.backfillFullRatio", backfillfull],
    ["storage.nearFullRatio", nearfull],
  ] as const;
  let above: readonly [field: string, ratio: number] | undefined;
  for (const [field, ratio] of ratios) {
    if (ratio === undefined) continue;
    if (ratio <= 0 || ratio >= 1)
      add(field, ratio, "it must be more than 0 and less than 1, such as 0.85");
    else if (above !== undefined && ratio > above[1])
      add(field, ratio, `it must not be more than ${above[0]}, which is ${above[1]}`);
    else above = [field, ratio];
  }
}

interface Selection {
  readonly deviceFilter: string;
  readonly devicePathFilter: string;
  readonly devices: readonly Device[];
  readonly config: Readonly<Record<string, string>>;
}

/** The number of entries in a GUID partition table. */
const mostPartitions = 128;

function checkOsdsPerDevice(path: string, value: string | undefined, add: Add): void {
  if (value !== undefined && !(/^[1-9]\d*$/.test(value) && Number(value) <= mostPartitions))
    add(
      `${path}.config.osdsPerDevice`,
      value,
      `it must be a whole number from 1 to ${mostPartitions}`,
    );
}

function checkSelection(path: string, selection: Selection, add: Add): void {
  checkRegex(`${path}.deviceFilter`, selection.deviceFilter, goRegex, add);
  checkRegex(`${path}.devicePathFilter`, selection.devicePathFilter, goRegex, add);
  checkOsdsPerDevice(path, selection.config["osdsPerDevice"], add);
  selection.devices.forEach((device, index) => {
    checkOsdsPerDevice(`${path}.devices[${index}]`, device.osdsPerDevice, add);
    checkCrushName(`${path}.devices[${index}].config.deviceClass`, device.deviceClass, add);
    if (!device.name && !device.fullpath)
      add(
        `${path}.devices[${index}]`,
        device,
        "it must have a name (sdb, /dev/sdb) or a fullpath (/dev/disk/by-id/…)",
      );
    else if (device.fullpath && !device.fullpath.startsWith("/"))
      add(
        `${path}.devices[${index}].fullpath`,
        device.fullpath,
        "it must be a path, such as /dev/disk/by-id/…; put device names into the field name",
      );
  });
}

/**
 * Checks that a name is valid in CRUSH (`CrushWrapper::is_valid_crush_name`) and as a label value,
 * by which the operator finds OSDs.
 */
function checkCrushName(field: string, name: string | undefined, add: Add): void {
  if (name !== undefined && (name === "" || !isLabelValue(name)))
    add(
      field,
      name,
      "it must be valid in CRUSH and as a label value: at most 63 letters, digits, dots, hyphens and underscores, starting and ending with a letter or digit",
    );
}

function checkRange(
  field: string,
  value: number | null | undefined,
  least: number,
  most: number,
  add: Add,
): void {
  if (value === undefined || value === null) return;
  if (!Number.isInteger(value) || value < least || value > most)
    add(field, value, `it must be an integer from ${least} to ${most}`);
}

function checkDuration(field: string, value: string | null | undefined, add: Add): void {
  if (value && parseDuration(value) === undefined)
    add(field, value, "it must be a duration, such as 45s, 10m or 1h30m");
}

function checkRegex(
  field: string,
  pattern: string,
  compile: (pattern: string) => unknown,
  add: Add,
): void {
  if (addAll(regexSizeProblems(field, pattern), add)) return;
  try {
    compile(pattern);
  } catch (error) {
    add(
      field,
      pattern,
      `it must be a regular expression: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
}

/** Returns whether there are any. */
function addAll(problems: readonly SpecProblem[], add: Add): boolean {
  for (const { field, value, message, size } of problems) add(field, value, message, size);
  return problems.length > 0;
}
