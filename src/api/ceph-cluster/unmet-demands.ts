import type { CephClusterSpec } from "./ceph-cluster.ts";

/** Type of a demand on OSDs. None of these can be added to an OSD after its creation. */
export type OsdDemandType = "encryptedOsds" | "metadataDevice" | "deviceSets";

/** A setting for OSDs that the operator does not support and must not silently ignore. */
export interface UnmetOsdDemand {
  readonly type: OsdDemandType;
  /** Its path below `spec`. */
  readonly field: string;
  /** Its value, as text. */
  readonly value: string;
  /** `everywhere`: OSDs on all nodes; `claims`: only OSDs on volume claims. */
  readonly where: { readonly node: string } | "everywhere" | "claims";
}

/** Demands on OSDs. A device's settings override those of its node, and a node's override the cluster-wide ones. */
export function unmetOsdDemands({ storage }: CephClusterSpec): UnmetOsdDemand[] {
  const sets = storage?.storageClassDeviceSets ?? [];
  const all: Level = { path: "storage.config", config: storage?.config };
  const nodes = storage?.nodes ?? [];
  const usesAllNodes = storage?.useAllNodes === true;
  const demands = [
    ...(nodes.length > 0 && !usesAllNodes ? [] : ofDevices("storage", storage?.devices, [all], "everywhere")),
    ...nodes.flatMap((node, index) => {
      const path = `storage.nodes[${index}]`;
      const own = { path: `${path}.config`, config: node.config };
      const where = { node: node.name ?? "" };
      // the node's settings have no effect then, but its data must not be stored in plain text for that
      if (usesAllNodes) return ofDevices(path, node.devices, [own], where).filter(({ type }) => type === "encryptedOsds");
      const [devicesPath, devices] = (node.devices ?? []).length > 0 ? [path, node.devices] : ["storage", storage?.devices];
      return ofDevices(devicesPath, devices, [own, all], where);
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
  const settingsOf = (name: string) =>
    levels.flatMap(({ path, config }) =>
      Object.entries(config ?? {}).flatMap(([key, value]) =>
        key.toLowerCase() === name.toLowerCase() ? [{ field: `${path}.${key}`, value }] : [],
      ),
    );
  const encryption = settingsOf("encryptedDevice").find(({ value }) => value.trim() !== "");
  const [metadata] = settingsOf("metadataDevice");
  // Rook takes only "true", but an OSD cannot be encrypted later: so everything counts that does not clearly say no
  const isEncrypted = encryption !== undefined && !/^(?:false|f|no|n|off|0|none|disabled?)$/i.test(encryption.value.trim());
  return [
    ...(isEncrypted ? [{ type: "encryptedOsds" as const, ...encryption, where }] : []),
    ...(metadata !== undefined && metadata.value !== "" ? [{ type: "metadataDevice" as const, ...metadata, where }] : []),
  ];
}
