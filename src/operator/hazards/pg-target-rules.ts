import { type KubeObject, parseQuantity } from "../../library/kube/index.ts";
import type { CephClusterSpec } from "../api/ceph-cluster/ceph-cluster.ts";
import { optionsIn } from "../api/ceph-cluster/ceph-options.ts";
import { formerPgTarget, majorWithMorePgs } from "../ceph/releases.ts";
import { clusterSpecOf, type HazardFacts, type HazardFinding, type HazardRules } from "./hazard.ts";
import { versionOfTag } from "./version-rules.ts";

/** The hazards of the autoscaler's target of PGs. */
export const pgTargetRules = {
  SmallOsdsGetMorePgs: {
    kinds: ["CephCluster"],
    under: "both",
    level: "warning",
    needs: "object",
    meaning:
      "From Ceph 21 on, the PG autoscaler gives each OSD twice as many PGs. Ceph advises against the higher number of PGs if an OSD has less than 4 GiB of memory, or if a device has more than two OSDs.",
    remedy:
      'Set `cephConfig.global.mon_target_pg_per_osd` to "100" before the upgrade, or give the OSDs more memory.',
    find: smallOsds,
  },
} as const satisfies HazardRules;

const leastMemory = 4 * 2 ** 30;
const mostOsdsPerDevice = 2;

/** A field of the spec, with its value. */
type Setting = readonly [field: string, value: unknown];

function smallOsds(cluster: KubeObject, { cephVersion }: HazardFacts): HazardFinding[] {
  const spec = clusterSpecOf(cluster);
  const { major = 0 } = cephVersion ?? versionOfTag(spec.cephVersion?.image ?? "")?.version ?? {};
  if (major < majorWithMorePgs || setsTarget(spec)) return [];
  const small =
    memorySettings(spec).find(
      ([, value]) => (parseQuantity(String(value)) || Infinity) < leastMemory,
    ) ?? sharingSettings(spec).find(([, value]) => Number(value) > mostOsdsPerDevice);
  if (small === undefined) return [];
  const [field, value] = small;
  const message = `${field} is ${String(value)}, and Ceph ${major} doubles the PGs of each OSD, which is too much for small OSDs; set cephConfig.global.${formerPgTarget.name} to "${formerPgTarget.value}"`;
  return [{ field: `spec.${field}`, message }];
}

const setsTarget = (spec: CephClusterSpec): boolean =>
  optionsIn(spec, "global", "mgr").has(formerPgTarget.name);

/** The requests and limits of memory that apply to OSDs. */
function memorySettings({ resources, storage }: CephClusterSpec): Setting[] {
  const { nodes, storageClassDeviceSets: sets } = storage ?? {};
  const all = [
    ...Object.entries(resources ?? {})
      .filter(([component]) => /^osd(?:-|$)/.test(component))
      .map(([component, given]) => ({ path: `resources.${component}`, given })),
    ...(nodes ?? []).map((node, index) => ({
      path: `storage.nodes[${index}].resources`,
      given: node.resources,
    })),
    ...(sets ?? []).map((set, index) => ({
      path: `storage.storageClassDeviceSets[${index}].resources`,
      given: set.resources,
    })),
  ];
  return all.flatMap(({ path, given }): Setting[] => [
    [`${path}.requests.memory`, given?.requests?.["memory"]],
    [`${path}.limits.memory`, given?.limits?.["memory"]],
  ]);
}

/** Each `osdsPerDevice`: of the cluster, of its nodes, and of the devices of both. */
function sharingSettings({ storage }: CephClusterSpec): Setting[] {
  const selections = [
    { path: "storage", given: storage },
    ...(storage?.nodes ?? []).map((given, index) => ({ path: `storage.nodes[${index}]`, given })),
  ];
  return selections.flatMap(({ path, given }): Setting[] => [
    [`${path}.config.osdsPerDevice`, given?.config?.["osdsPerDevice"]],
    ...(given?.devices ?? []).map(
      ({ config }, index): Setting => [
        `${path}.devices[${index}].config.osdsPerDevice`,
        config?.["osdsPerDevice"],
      ],
    ),
  ]);
}
