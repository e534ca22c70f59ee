import type { CephClusterSpec } from "./ceph-cluster.ts";

/** A setting that the operator does not support and must not silently ignore. */
export interface UnmetDemand {
  readonly type: DemandType;
  /** Its path below `spec`. */
  readonly field: string;
  /** Its value, as text. */
  readonly value: string;
}

/** Type of a demand: on the whole cluster or on its OSDs. */
export type DemandType = "monClaims" | OsdDemandType;

/** Type of a demand on OSDs. None of these can be added to an OSD after its creation. */
export type OsdDemandType = "encryptedOsds" | "metadataDevice" | "deviceSets";

/** A demand on OSDs, and the OSDs to which it applies. */
export interface UnmetOsdDemand extends UnmetDemand {
  readonly type: OsdDemandType;
  /** `everywhere`: OSDs on all nodes; `claims`: only OSDs on volume claims. */
  readonly where: { readonly node: string } | "everywhere" | "claims";
}

/** Demands on the whole cluster. They are checked before the first daemon is created. */
export function unmetClusterDemands({ mon }: CephClusterSpec): UnmetDemand[] {
  return claimsOf("mon.stretchCluster.zones", mon?.stretchCluster?.zones);
}

const isSet = (value: unknown): boolean => value !== undefined && value !== null;

function claimsOf(path: string, zones: readonly { readonly volumeClaimTemplate?: unknown }[] | null | undefined): UnmetDemand[] {
  return (zones ?? []).flatMap(({ volumeClaimTemplate }, index) =>
    isSet(volumeClaimTemplate) ? [{ type: "monClaims" as const, field: `${path}[${index}].volumeClaimTemplate`, value: "set" }] : [],
  );
}

/** Demands on OSDs. A device's settings override those of its node, and a node's override the cluster-wide ones. */
export function unmetOsdDemands({ storage }: CephClusterSpec): UnmetOsdDemand[] {
  const sets = storage?.storageClassDeviceSets ?? [];
  const all: Level = { path: "storage.config", config: storage?.config };
  const nodes = storage?.useAllNodes === true ? [] : (storage?.nodes ?? []);
  const demands = [
    ...(nodes.length > 0 ? [] : ofDevices("storage", storage?.devices, [all], "everywhere")),
    ...nodes.flatMap((node, index) => {
      const path = `storage.nodes[${index}]`;
      const levels = [{ path: `${path}.config`, config: node.config }, all];
      const [devicesPath, devices] = (node.devices ?? []).length > 0 ? [path, node.devices] : ["storage", storage?.devices];
      return ofDevices(devicesPath, devices, levels, { node: node.name ?? "" });
    }),
    ...(sets.length === 0
      ? []
      : [
          {
            type: "deviceSets",
            field: "storage.storageClassDeviceSets",
            value: sets.map(({ name }) => name).join(", "),
            where: "claims",
          } as const,
        ]),
  ];
  return [...new Map(demands.map((demand) => [JSON.stringify([demand.field, demand.where]), demand])).values()];
}

type Config = Readonly<Record<string, string>> | null | undefined;

/** OSD settings and their path in the spec. */
interface Level {
  readonly path: string;
  readonly config: Config;
}

/** Demands on these devices, each with its own settings first; on all devices if none is named. */
function ofDevices(
  path: string,
  devices: readonly { readonly config?: Config }[] | null | undefined,
  levels: readonly Level[],
  where: UnmetOsdDemand["where"],
): UnmetOsdDemand[] {
  const own = (devices ?? []).map(({ config }, index) => [{ path: `${path}.devices[${index}].config`, config }, ...levels]);
  return (own.length === 0 ? [levels] : own).flatMap((each) => ofLevels(each, where));
}

function ofLevels(levels: readonly Level[], where: UnmetOsdDemand["where"]): UnmetOsdDemand[] {
  const asked = (name: string, type: OsdDemandType, isDemand: (value: string) => boolean): UnmetOsdDemand[] => {
    const level = levels.find(({ config }) => config?.[name] !== undefined);
    const value = level?.config?.[name] ?? "";
    return level !== undefined && isDemand(value) ? [{ type, field: `${level.path}.${name}`, value, where }] : [];
  };
  return [
    ...asked("encryptedDevice", "encryptedOsds", (value) => value === "true"),
    ...asked("metadataDevice", "metadataDevice", (value) => value !== ""),
  ];
}
