import { daemonOf, doNotReconcileLabel } from "../daemons/labels.ts";
import { isAsleep } from "../daemons/pod/asleep.ts";
import type { UnsupportedDaemon, UnsupportedStorage } from "../daemons/unsupported-daemons.ts";
import type { TakeOverRefusal } from "../reconciler/cluster-access/take-over-refusal.ts";
import { sayAre, sayObjects } from "../text.ts";
import type { World } from "./for-steps/world.ts";
import type { IgnoredInput } from "./takeover/ignored-inputs.ts";

/** Part of the message of `Ready`: a cluster whose deletion is blocked keeps running, and is Ready. */
export const pendingDeletion =
  "the CephCluster is being deleted: its condition DeletionIsBlocked says how to cancel that";

/** The remark about fields that need no effect; empty without such fields. */
export function sayObsolete(fields: readonly string[]): string[] {
  return fields.length === 0 ? [] : [`ignored as obsolete or unnecessary: ${fields.join(", ")}`];
}

/** The daemons that a user excluded from reconciliation; empty without such daemons. */
export function sayUnmanaged({
  unmanaged,
  deployments,
}: Pick<World, "unmanaged" | "deployments">): string[] {
  if (unmanaged.size === 0) return [];
  const sleeping = deployments.filter(isAsleep).map(daemonOf);
  const labelled = [...unmanaged].filter((daemon) => !sleeping.includes(daemon));
  const say = (daemons: readonly string[], why: string) =>
    daemons.length === 0 ? [] : [`${sayAre(daemons.toSorted())} not reconciled (${why})`];
  return [...say(labelled, `label ${doNotReconcileLabel}`), ...say(sleeping, "put to sleep")];
}

const storages: Readonly<Record<UnsupportedStorage, string>> = {
  lvmOnClaim: "on LVM volumes inside PVCs",
  keyStore: "with a passphrase in a KMS other than Vault",
  rawCompanions: "encrypted or with a metadata device, on a node's devices without LVM",
};

/** What keeps the operator from taking over a cluster from Rook. */
export function sayRefusal(refusal: TakeOverRefusal): string {
  switch (refusal.type) {
    case "daemons":
      return sayUnsupportedDaemons(refusal.daemons);
    case "hostNetwork":
      return "Rook runs the daemons on the host network, but the spec asks for the Pod network, and ROOK_ENFORCE_HOST_NETWORK has no effect; the operator changes nothing in this cluster, because clients would lose the mons; set spec.network.provider to host";
    case "monField":
      return `Rook's mons depend on spec.${refusal.field}, which has no effect; the operator changes nothing in this cluster, because it could lose the quorum; install Rook's operator again`;
    case "oldCsi":
      return `Rook ${refusal.version} runs the CSI drivers without ceph-csi-operator, and they would not learn the addresses of new mons; the operator changes nothing in this cluster; install Rook's operator again, and update it to 1.20 first`;
  }
}

/** The remark about something that Rook reads besides the spec. */
export function sayIgnoredInput(input: IgnoredInput): string {
  switch (input.type) {
    case "osdVariables":
      return `ConfigMap ${input.configMap} has no effect: OSDs run without its variables; set options of Ceph in spec.cephConfig.osd, and delete it`;
    case "nodeConfigs":
      return `ceph.conf for single nodes has no effect (ConfigMap ${sayObjects(input.configMaps)}); set these options in spec.cephConfig, under "osd/host:<node>", and delete the ConfigMap`;
    case "classLabel":
      return `label ${input.label} has no effect on new OSDs of ${sayObjects(input.nodes)}; set config.deviceClass in spec.storage or spec.storage.nodes, or remove the label`;
    case "osdAnnotation":
      return `annotation ${input.annotation} in spec.annotations has no effect: ${JSON.stringify(input.value)} is not a number of bytes; use only digits, such as "134217728"`;
  }
}

/** Which daemons of Rook keep the operator from taking over their cluster. */
export function sayUnsupportedDaemons(daemons: readonly UnsupportedDaemon[]): string {
  const groups = Map.groupBy(daemons, (each) =>
    each.storage === "nodeLabel"
      ? `placed by the node label ${each.label}, not by hostname`
      : storages[each.storage],
  );
  const named = [...groups].map(
    ([what, group]) => `${sayObjects(group.map(({ daemon }) => daemon))} (${what})`,
  );
  return `Rook created daemons that this operator cannot run yet: ${named.join(", ")}; it changes nothing in this cluster; install Rook's operator again`;
}

/** For a CephCluster whose `external.enable` does not fit the objects in its namespace. */
export function sayModeChanged(isExternal: boolean): string {
  return isExternal
    ? "spec.external.enable is true, but the mons of this cluster run here; set it to false, and use another namespace for an external cluster"
    : "spec.external.enable is not true, but Secret rook-ceph-mon was imported from an external cluster; set it to true, or use another namespace for a new cluster";
}
