import type { KubeObject } from "../../library/kube/index.ts";
import { sayObjects } from "../text.ts";
import { clusterSpecOf, type HazardFacts, type HazardFinding, type HazardRules } from "./hazard.ts";

/** The hazards of the types of keys. */
export const keyRules = {
  KernelLacksKeyType: {
    kinds: ["CephCluster"],
    under: "both",
    level: "warning",
    needs: "cluster",
    meaning:
      "The CSI drivers have keys of the type `aes256k`, which the spec does not request, and a node has a kernel that is too old for that type. Pods on that node cannot mount volumes. This happens if the node joins after the operator has chosen the type.",
    remedy:
      "Update the node's kernel, or [rotate the keys](../operate/keys.md#the-csi-drivers) to the type `aes`. If your distribution has added `aes256k` to its kernel, or if the node mounts no volumes, accept the hazard.",
    find: kernelsWithoutKeyType,
  },
} as const satisfies HazardRules;

/** One finding for each version of Linux. A spec that requests aes256k has a remark of its own. */
function kernelsWithoutKeyType(cluster: KubeObject, facts: HazardFacts): HazardFinding[] {
  const { csiKeys, withoutAes256k = [] } = facts;
  const { keyType, keyGeneration = 0 } = clusterSpecOf(cluster).security?.cephx?.csi ?? {};
  if (csiKeys?.keyType !== "aes256k" || keyType === "aes256k") return [];
  const next = Math.max(keyGeneration, (csiKeys.keyGeneration ?? 1) + 1);
  const rotation = `{keyRotationPolicy: KeyGeneration, keyGeneration: ${next}, keyType: aes}`;
  const byKernel = Map.groupBy(withoutAes256k, ({ kernel }) => kernel);
  return [...byKernel].map(([kernel, nodes]) => {
    const names = sayObjects(nodes.map(({ name }) => name));
    const message = `${names} cannot mount volumes, because Linux ${kernel} lacks aes256k, the type of the CSI drivers' keys; unless your distribution has added this type, update to Linux 7.0, or set security.cephx.csi to ${rotation}`;
    return { field: "spec.security.cephx.csi.keyType", cause: kernel, message };
  });
}
