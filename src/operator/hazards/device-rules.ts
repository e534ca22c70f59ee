import type { KubeObject } from "../../library/kube/index.ts";
import { withDefaults } from "../api/ceph-cluster/defaults.ts";
import { isSelecting, selectingFields } from "../api/ceph-cluster/device-selection.ts";
import { layoutOf } from "../api/ceph-cluster/osd-settings.ts";
import { sayObjects } from "../text.ts";
import {
  clusterSpecOf,
  type HazardFacts,
  type HazardFinding,
  type HazardRules,
  type Operator,
} from "./hazard.ts";
import { type OverriddenField, overriddenFields } from "./overridden-selection.ts";
import { similarName } from "./similar-name.ts";

const ofCluster = { kinds: ["CephCluster"], under: "both" } as const;

/** The hazards of a CephCluster's selection of devices. */
export const deviceRules = {
  SelectionOverridden: {
    ...ofCluster,
    level: "remark",
    needs: "object",
    meaning:
      "A field of `storage` selects nothing, because another field takes precedence: `useAllNodes` overrides a list of nodes, and `deviceFilter` overrides `devicePathFilter`. In both cases, Jackdaw still creates OSDs only within the overridden list or filter. Rook also creates OSDs outside it.",
    remedy:
      "Remove the fields that you do not want. If you use the Helm chart, set `useAllNodes` to `false`, and set an unwanted filter to an empty string.",
    find: overriddenSelection,
  },
  NoNodeSelected: {
    ...ofCluster,
    level: "remark",
    needs: "object",
    meaning: "`storage` selects devices, but no node.",
    remedy: "Set `storage.useAllNodes` to `true`, or list the nodes in `storage.nodes`.",
    find: devicesWithoutNodes,
  },
  DeviceNeverMatches: {
    ...ofCluster,
    level: "remark",
    needs: "field",
    meaning:
      "A device selection can never match. One of these is the cause: `deviceFilter` contains a path, a filter contains typographic quotes, or the `name` of a device is a pattern.",
    remedy:
      "To select disks by their path, use `devicePathFilter` instead of `deviceFilter`. Replace typographic quotes with plain quotes. To select disks by a pattern, use one of these two filters instead of `name`.",
    find: unmatchableDevices,
  },
  OsdSettingIgnored: {
    ...ofCluster,
    // Jackdaw reports an unknown key among the fields without effect, and encrypts in doubt
    under: "rook",
    level: "warning",
    needs: "field",
    meaning:
      'A `config` map under `storage` has a setting that Rook ignores. Either a key is misspelled, or `encryptedDevice` has the wrong value. Rook encrypts OSDs only if the value is exactly `"true"`.',
    remedy: "Correct the setting before the OSDs are created.",
    find: ignoredSettings,
  },
} as const satisfies HazardRules;

function overriddenSelection(cluster: KubeObject, { operator }: HazardFacts): HazardFinding[] {
  const overridden = overriddenFields(withDefaults(clusterSpecOf(cluster)).storage);
  const [first] = overridden;
  if (first === undefined) return [];
  const groups = [...Map.groupBy(overridden, ({ by }) => by)];
  const said = groups
    .slice(0, 3)
    .map(([by, group]) => `${by} overrides ${sayObjects(group.map(({ field }) => field))}`);
  const more = groups.length > 3 ? `, and ${groups.length - 3} more` : "";
  return [
    {
      field: `spec.${first.field}`,
      related: groups.map(([by]) => `spec.${by}`),
      cause: [...new Set(overridden.map(causeOf))].sort().join("+"),
      message: `selection of devices: ${said.join(", ")}${more}, so ${sayHarm(first, operator)}`,
    },
  ];
}

/** What is ignored, and what selects instead: `nodes/useAllDevices`. A further node changes neither. */
function causeOf({ field, decisive }: OverriddenField): string {
  return `${field.replaceAll(/^storage\.|\[\d+\]/g, "")}/${decisive ?? "nothing"}`;
}

function sayHarm({ field, by, decisive }: OverriddenField, operator: Operator): string {
  if (by !== "storage.useAllNodes") {
    const isLimit = decisive === "deviceFilter" && field.endsWith(".devicePathFilter");
    const harm =
      isLimit && operator === "jackdaw"
        ? "only disks that match both filters get new OSDs"
        : "other disks than you mean may become OSDs";
    return `${harm}; remove the fields that you do not mean`;
  }
  const remedy = "set storage.useAllNodes to false, or remove storage.nodes";
  if (decisive === undefined) return `no disk of these nodes becomes an OSD; ${remedy}`;
  if (operator === "jackdaw")
    return `the operator creates no OSD outside that list, and most settings in it have no effect; ${remedy}`;
  const which = decisive === "useAllDevices" ? "" : ` that storage.${decisive} selects`;
  return `on every node, Ceph takes every empty disk${which}; ${remedy}`;
}

function devicesWithoutNodes(cluster: KubeObject): HazardFinding[] {
  const { storage } = withDefaults(clusterSpecOf(cluster));
  const field = selectingFields.find((each) => isSelecting(storage, each));
  // a chart's default useAllDevices does no harm beside sets of volume claims
  const hasPlaces = storage.useAllNodes || storage.nodes.length + storage.deviceSets.length > 0;
  if (field === undefined || hasPlaces) return [];
  return [
    {
      field: "spec.storage.useAllNodes",
      message: `storage.${field} selects devices, but storage selects no nodes, so no OSD is created; set storage.useAllNodes to true, or name nodes in storage.nodes`,
    },
  ];
}

/** `storage` and each of its nodes, with their paths below `spec`. */
function selectionsOf(cluster: KubeObject) {
  const storage = clusterSpecOf(cluster).storage ?? {};
  const nodes = (storage.nodes ?? []).map((selection, index) => ({
    path: `storage.nodes[${index}]`,
    selection,
  }));
  return [{ path: "storage", selection: storage }, ...nodes];
}

const typographicQuote = /[\u2018-\u201f]/;

function unmatchableDevices(cluster: KubeObject): HazardFinding[] {
  return selectionsOf(cluster).flatMap(({ path, selection }) => {
    const { deviceFilter, devices } = selection;
    const quoted = (["deviceFilter", "devicePathFilter"] as const)
      .filter((filter) => typographicQuote.test(selection[filter] ?? ""))
      .map((filter) => ({
        field: `spec.${path}.${filter}`,
        message: `${path}.${filter} has typographic quotes, which YAML takes for a part of the pattern; replace them with plain quotes`,
      }));
    const found = (devices ?? []).flatMap(({ name, fullpath }, index) => {
      const field = `${path}.devices[${index}].name`;
      const isPattern = !fullpath && /[*?^]|\[.*\]/.test(name ?? "");
      const message = `${field} is a pattern, but must be the name or path of one device; put patterns into deviceFilter or devicePathFilter`;
      return isPattern ? [{ field: `spec.${field}`, message }] : [];
    });
    if (/\/dev\\?\//.test(deviceFilter ?? ""))
      found.unshift({
        field: `spec.${path}.deviceFilter`,
        message: `${path}.deviceFilter has a path, but is matched with kernel names such as sdb; put paths into devicePathFilter`,
      });
    return [...quoted, ...found];
  });
}

/** The keys that some release of Rook reads in a `config`. */
const settings: readonly string[] = [
  "crushRoot",
  "databaseSizeMB",
  "deviceClass",
  "encryptedDevice",
  "initialWeight",
  "journalSizeMB",
  "metadataDevice",
  "osdsPerDevice",
  "primaryAffinity",
  "storeType",
  "walSizeMB",
];

function ignoredSettings(cluster: KubeObject): HazardFinding[] {
  const configs = selectionsOf(cluster).flatMap(({ path, selection: { config, devices } }) => [
    { path, config },
    ...(devices ?? []).map((device, index) => ({
      path: `${path}.devices[${index}]`,
      config: device.config,
    })),
  ]);
  return configs.flatMap(({ path, config }) =>
    Object.entries(config ?? {}).flatMap(([key, value]) => {
      const field = `spec.${path}.config.${key}`;
      const meant = settings.includes(key) ? undefined : similarName(key, settings);
      if (meant !== undefined) return { field, message: `${field} has no effect; write ${meant}` };
      const asksForEncryption = layoutOf([{ [key]: value }])?.isEncrypted === true;
      if (!asksForEncryption || value === "true") return [];
      return { field, message: `${field} does not make Rook encrypt the OSDs; write "true"` };
    }),
  );
}
