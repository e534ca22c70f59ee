import type { KubeObject } from "../../library/kube/index.ts";
import type { CephBlockPool } from "../api/ceph-block-pool/ceph-block-pool.ts";
import {
  type CephFilesystem,
  dataPoolsOf,
  metadataPoolOf,
} from "../api/ceph-filesystem/ceph-filesystem.ts";
import { hybridOf, type PoolSpec, sizeOf } from "../api/shared/pool-spec.ts";
import { leavesTypeOpen } from "../api/shared/zone-pools.ts";
import type { CrushMap } from "../ceph/commands/crush.ts";
import { walkerOf } from "../ceph/commands/crush-map.ts";
import { plural, sayObjects } from "../text.ts";
import type { HazardFacts, HazardFinding, HazardRules } from "./hazard.ts";

/** The kinds whose specs describe pools. */
export const kindsWithPools = [
  "CephBlockPool",
  "CephFilesystem",
  "CephObjectStore",
  "CephObjectZone",
] as const;

const withPools = {
  kinds: kindsWithPools,
  under: "both",
  level: "warning",
} as const;

/** The hazards of the pools that an object describes. */
export const poolRules = {
  KernelsLackRule: {
    ...withPools,
    needs: "field",
    meaning:
      "If `crushOSDsPerFailureDomain` is greater than 1, the pool needs a CRUSH rule of the type MSR. The Ceph client in the Linux kernel does not support such rules. If even one pool has such a rule, **the volumes of all pools** can hang. New mounts time out, and a mounted volume hangs as soon as it has to reconnect to an OSD. The volume works again after you delete the pool with the MSR rule.",
    remedy:
      "Remove `crushOSDsPerFailureDomain`, or accept the hazard if the cluster has no kernel clients. Ceph allows MSR rules only if its option `require_min_compat_client` is at least `squid`, and its error message suggests that you raise the option. **If any node mounts volumes with the kernel client, do not raise the option.**",
    find: multiStepRules,
  },
  PoolSpansHardDisks: {
    ...withPools,
    needs: "cluster",
    meaning: "A pool has no `deviceClass`, and so spreads its data over SSDs and HDDs.",
    remedy: "[Give each pool a class](../disks/layout.md).",
    find: poolsOnMixedDisks,
  },
} as const satisfies HazardRules;

interface WithPools extends KubeObject {
  readonly spec?: PoolSpec & {
    readonly metadataPool?: PoolSpec | null;
    readonly dataPool?: PoolSpec | null;
    readonly dataPools?: readonly PoolSpec[] | null;
  };
}

/** The specs of an object's pools, with their paths. */
export function poolsOf({ kind, spec = {} }: WithPools): { path: string; pool: PoolSpec }[] {
  if (kind === "CephBlockPool") return [{ path: "spec", pool: spec }];
  return [
    { path: "spec.metadataPool", pool: spec.metadataPool ?? {} },
    { path: "spec.dataPool", pool: spec.dataPool ?? {} },
    ...(spec.dataPools ?? []).map((pool, index) => ({ path: `spec.dataPools[${index}]`, pool })),
  ];
}

/** Where an object describes the pool that has this name in Ceph; undefined if it does not. */
export function pathOfPool(object: KubeObject, pool: string): string | undefined {
  const { name } = object.metadata;
  if (object.kind === "CephBlockPool")
    return pool === ((object as CephBlockPool).spec.name || name) ? "spec" : undefined;
  if (object.kind === "CephFilesystem") {
    const filesystem = object as CephFilesystem;
    if (pool === metadataPoolOf(filesystem)) return "spec.metadataPool";
    const index = dataPoolsOf(filesystem).indexOf(pool);
    return index < 0 ? undefined : `spec.dataPools[${index}]`;
  }
  if (pool === `${name}.rgw.buckets.data`) return "spec.dataPool";
  return pool === ".rgw.root" || pool.startsWith(`${name}.rgw.`) ? "spec.metadataPool" : undefined;
}

function multiStepRules(object: KubeObject, { cephVersion }: HazardFacts): HazardFinding[] {
  // Ceph 18 ignores the field, and creates a plain rule
  if (cephVersion !== undefined && cephVersion.major < 19) return [];
  return poolsOf(object).flatMap(({ path, pool }) => {
    if ((pool.erasureCoded?.crushOSDsPerFailureDomain ?? 1) <= 1) return [];
    const field = `${path}.erasureCoded.crushOSDsPerFailureDomain`;
    const message = `${field} needs a CRUSH rule of the type MSR, which Linux cannot follow; Ceph refuses the pool unless you raise require_min_compat_client, so do not raise that while kernels mount volumes; remove this field and crushNumFailureDomains`;
    return { field, message };
  });
}

function poolsOnMixedDisks(object: KubeObject, { crush, cluster }: HazardFacts): HazardFinding[] {
  if (crush === undefined || !isMixed(crush.devices)) return [];
  const usualRoot = cluster?.spec.storage?.config?.["crushRoot"] || "default";
  const fields = poolsOf(object)
    .filter(({ pool }) => (sizeOf(pool) > 0 || leavesTypeOpen(pool)) && takesAnyClass(pool))
    .filter(({ pool }) => isMixed(devicesBelow(crush, pool.crushRoot || usualRoot)))
    .map(({ path }) => `${path}.deviceClass`);
  const [field] = fields;
  if (field === undefined) return [];
  const message = `${sayObjects(fields)} ${plural(fields.length, "is", "are")} not set, so Ceph spreads the data over SSDs and HDDs, and most of it goes to the larger ones; set deviceClass and enableCrushUpdates, which moves the data`;
  return [{ field, message }];
}

const takesAnyClass = (pool: PoolSpec) =>
  !pool.deviceClass && hybridOf(pool) === undefined && !pool.parameters?.["crush_rule"];

/** Users may give other names to classes, and these say nothing about the kind of disk. */
function isMixed(devices: CrushMap["devices"]): boolean {
  const has = (name: string) => devices.some((device) => device.class === name);
  return has("hdd") && (has("ssd") || has("nvme"));
}

function devicesBelow(crush: CrushMap, root: string): CrushMap["devices"] {
  const { buckets, devices } = crush;
  const { itemsBelow, leafType } = walkerOf(crush);
  const top = buckets.find(({ name }) => name === root);
  const osds = new Set(top === undefined ? [] : itemsBelow(top.id, leafType));
  return devices.filter(({ id }) => osds.has(id));
}
