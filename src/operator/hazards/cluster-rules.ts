import type { KubeObject, Pod } from "../../library/kube/index.ts";
import { attachmentsOf } from "../api/ceph-cluster/attachments.ts";
import { optionsOf } from "../api/ceph-cluster/ceph-options.ts";
import { mclockSwitch, overriddenByMclock } from "../api/ceph-cluster/overridden-by-mclock.ts";
import { hasEnded } from "../daemons/pod/pods.ts";
import { sayHelp } from "../daemons/trouble/advice.ts";
import { plural } from "../text.ts";
import { clusterSpecOf, type HazardFacts, type HazardFinding, type HazardRules } from "./hazard.ts";
import { helpWithLeftNetwork, leftNetworks } from "./left-settings.ts";
import { similarName } from "./similar-name.ts";

const ofCluster = { kinds: ["CephCluster"], under: "both" } as const;

/** The hazards of a CephCluster, apart from its version, devices, resources and permissions. */
export const clusterRules = {
  EvenMonCount: {
    ...ofCluster,
    level: "remark",
    needs: "object",
    meaning:
      "The number of mons is even. Such a cluster tolerates no more failures than a cluster with one mon fewer.",
    remedy: "Set `mon.count` to an odd number.",
    find: evenMons,
  },
  OptionOverridden: {
    ...ofCluster,
    level: "remark",
    needs: "object",
    meaning: "mClock, the scheduler of the OSDs, ignores an option in `cephConfig`.",
    remedy:
      "Also set `osd_mclock_override_recovery_settings` to `true`, or remove the ignored option.",
    find: mclockOptions,
  },
  ReadBalancer: {
    ...ofCluster,
    level: "warning",
    needs: "field",
    meaning:
      "The balancer's modes `read` and `upmap-read` need the feature `pg-upmap-primary`, which the Ceph client in the Linux kernel does not support. If even one pool uses this feature, **the volumes of all pools** can hang. A new RBD mount then times out, and `dmesg` shows `missing required protocol features`.",
    remedy: [
      "Set the balancer's mode to `upmap`. If the cluster has no kernel clients, for example because it serves only S3, you can accept the hazard instead.",
      "Ceph allows `pg-upmap-primary` only if its option `require_min_compat_client` is at least `reef`, and its error message suggests that you raise the option. **If any node mounts volumes with the kernel client, do not raise the option.** Jackdaw never raises the option, but Rook raises it for the modes `read` and `upmap-read`. A cluster that you have moved from Rook may therefore [already use the feature](#primariesmoved).",
    ].join("\n\n"),
    find: readBalancer,
  },
  OperatorLacksNetwork: {
    ...ofCluster,
    under: "jackdaw",
    level: "warning",
    needs: "cluster",
    meaning: "The operator's Pod is not attached to the public network of Multus.",
    remedy:
      "Add the Multus annotation to the operator's Pod. If the Pod network has a route to the public network, accept the hazard instead.",
    find: detachedOperator,
  },
  NetworkLeftInCeph: {
    ...ofCluster,
    level: "warning",
    needs: "cluster",
    meaning:
      "Ceph's configuration database has a `public_network` or `cluster_network` that the spec does not request, usually because Rook has stored it there. The daemons continue to use the stored range. If you disconnect that network, they cannot start.",
    remedy:
      "If you still need the network, add it to `network.addressRanges`. Otherwise, remove the option before you disconnect the network, for example with `jackdaw tools ceph config rm global cluster_network`. Then restart the OSDs, one at a time.",
    find: networksInMons,
  },
  ComponentMisspelled: {
    ...ofCluster,
    // Jackdaw reports these keys among the fields without effect
    under: "rook",
    level: "warning",
    needs: "field",
    meaning: "Rook ignores a misspelled key in a map such as `resources` or `placement`.",
    remedy: "Correct the key.",
    find: misspelledComponents,
  },
} as const satisfies HazardRules;

function evenMons(cluster: KubeObject): HazardFinding[] {
  const count = clusterSpecOf(cluster).mon?.count ?? 0;
  // 0 means the default
  if (count === 0 || count % 2 !== 0) return [];
  const message = `mon.count is ${count}: ${count} mons tolerate no more failures than ${count - 1}; use an odd number`;
  return [{ field: "spec.mon.count", cause: String(count), message }];
}

function mclockOptions(cluster: KubeObject): HazardFinding[] {
  const options = optionsOf(clusterSpecOf(cluster)).filter((each) => each.field === "cephConfig");
  const overridden = overriddenByMclock(options);
  const [first] = overridden;
  if (first === undefined) return [];
  const names = [...new Set(overridden.map(({ name }) => name))];
  const message = `${names.join(", ")} ${plural(names.length, "has", "have")} no effect, because Ceph's scheduler mClock chooses the value; to set it, also set ${mclockSwitch} to true in cephConfig.osd`;
  return [{ field: `spec.cephConfig.${first.givenSection}.${first.givenName}`, message }];
}

/**
 * Rook raises `require_min_compat_client` if a module's settings have one of these modes, but not
 * for an option. Jackdaw never does.
 */
function readBalancer(cluster: KubeObject, { operator }: HazardFacts): HazardFinding[] {
  const spec = clusterSpecOf(cluster);
  const ofModules = (spec.mgr?.modules ?? []).map(({ settings }, index) => ({
    field: `mgr.modules[${index}].settings.balancerMode`,
    mode: settings?.balancerMode,
    isRaised: operator === "rook",
  }));
  const ofOptions = optionsOf(spec)
    .filter(({ name }) => name === "mgr/balancer/mode")
    .map(({ field, givenSection, givenName, value }) => ({
      field: `${field}.${givenSection}.${givenName}`,
      mode: value,
      isRaised: false,
    }));
  return [...ofModules, ...ofOptions].flatMap(({ field, mode, isRaised }) => {
    if (mode !== "read" && mode !== "upmap-read") return [];
    const effect = isRaised
      ? "Rook raises require_min_compat_client for it, and volumes that a kernel mounts can hang once Ceph moves a primary OSD"
      : "Ceph balances no reads unless you raise require_min_compat_client, and then volumes that a kernel mounts can hang";
    return [{ field: `spec.${field}`, message: `${field} is ${mode}: ${effect}; use upmap` }];
  });
}

function networksInMons(cluster: KubeObject, { settings = [] }: HazardFacts): HazardFinding[] {
  return leftNetworks(clusterSpecOf(cluster), settings).map((setting) => ({
    field: "spec.network.addressRanges",
    cause: setting.name,
    message: sayHelp([helpWithLeftNetwork(setting)]),
  }));
}

const networksAnnotation = "k8s.v1.cni.cncf.io/networks";

/** Nodes need routes to the public network anyway, so a Pod on the host network reaches it. */
function detachedOperator(cluster: KubeObject, facts: HazardFacts): HazardFinding[] {
  const attachment = attachmentsOf(clusterSpecOf(cluster).network ?? {}).public;
  const isDetached = ({ metadata, spec }: Pod) =>
    spec?.hostNetwork !== true && !metadata.annotations?.[networksAnnotation];
  const staying = (facts.operatorPods ?? []).filter(
    (pod) => pod.metadata.deletionTimestamp === undefined && !hasEnded(pod),
  );
  if (attachment === undefined || !staying.some(isDetached)) return [];
  const network = `${attachment.namespace ?? cluster.metadata.namespace}/${attachment.name}`;
  const message = `the operator's Pod is not attached to network.selectors.public: unless the Pod network leads there, the operator cannot reach the OSDs, and no object store becomes Ready; give its Pod the annotation ${networksAnnotation}: ${network}`;
  return [{ field: "spec.network.selectors.public", message }];
}

/** The maps of a CephCluster that have a key for each component. */
const mapsByComponent = [
  "annotations",
  "labels",
  "placement",
  "priorityClassNames",
  "resources",
] as const;

/** All keys that Rook reads in any of these maps. */
const components: readonly string[] = [
  "all",
  "mon",
  "mgr",
  "osd",
  "mds",
  "rgw",
  "arbiter",
  "dashboard",
  "monitoring",
  "exporter",
  "cleanup",
  "clusterMetadata",
  "prepareosd",
  "keyrotation",
  "crashcollector",
  "logcollector",
  "cmdreporter",
  "cmd-reporter",
  "mgr-sidecar",
  "rbdmirror",
  "fsmirror",
];

function misspelledComponents(cluster: KubeObject): HazardFinding[] {
  return mapsByComponent.flatMap((map) =>
    Object.keys(clusterSpecOf(cluster)[map] ?? {}).flatMap((key) => {
      const field = `spec.${map}.${key}`;
      const meant = components.includes(key) ? undefined : similarName(key, components);
      return meant === undefined
        ? []
        : { field, message: `${field} has no effect; write ${meant}` };
    }),
  );
}
