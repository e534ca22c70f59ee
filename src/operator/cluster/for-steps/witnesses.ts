import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { isTrue } from "../../api/shared/is-true.ts";
import type { World } from "./world.ts";

/** The annotation of a CephCluster that turns its witnesses off. */
export const witnessAnnotation = "ceph.rook.io/witness";

/** With fewer mons, the loss of one leaves no second witness. witness_maps.py has this limit too. */
const fewestMons = 3;

/** Whether a user has turned the witnesses off. Any value that does not say yes does that. */
export function areWitnessesOff({ metadata }: CephCluster): boolean {
  return !isTrue(metadata.annotations?.[witnessAnnotation] ?? "true");
}

/** Whether the cluster's witnesses act when a node is lost, unless it has too many OSDs. */
export function hasWitnesses({ cluster, context: { spec } }: World): boolean {
  return !areWitnessesOff(cluster) && spec.mon.count >= fewestMons && !spec.mon.stretch;
}
