import { unlessKubeError } from "../../api/if-installed.ts";
import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import type { CephVersion } from "../../ceph/ceph-version.ts";
import { classesOf } from "../../csi/observe/drivers.ts";
import { findHazards, type Hazard } from "../../hazards/find-hazards.ts";
import type { HazardFacts } from "../../hazards/hazard.ts";
import {
  architecturesOf,
  operatorPodsFor,
  overrideHazards,
} from "../../reconcile/cluster/cluster-hazards.ts";
import { hazardResult } from "../../reconcile/pass/hazard-result.ts";
import type { Act } from "./pass/act.ts";
import type { StepResult } from "./pass/outcome.ts";
import type { ClusterEvent } from "./pass/reasons.ts";
import type { World } from "./pass/world.ts";

/**
 * Reports the hazards of the CephCluster, of its ceph.conf and of its StorageClasses. It changes
 * nothing.
 */
export async function checkHazards(
  { cluster, nodes, operatorNamespace }: World,
  { kube, live }: Act,
  cephVersion?: CephVersion,
): Promise<StepResult<never>> {
  const facts: HazardFacts = {
    operator: "jackdaw",
    cluster,
    cephVersion,
    architectures: architecturesOf(nodes),
    operatorPods: await operatorPodsFor(live, cluster, operatorNamespace),
  };
  const allClasses = await unlessKubeError(kube.list(StorageClass), "forbidden");
  const classes = classesOf(allClasses ?? [], cluster.metadata.namespace);
  const hazards = [
    ...(await overrideHazards(kube, cluster)),
    ...[cluster, ...classes].flatMap((object) => findHazards(object, facts)),
  ];
  const isNewSpec = cluster.status?.observedGeneration !== cluster.metadata.generation;
  return { ...hazardResult(hazards), notes: isNewSpec ? hazards.flatMap(eventsOf) : [] };
}

/** Two hazards have events of their own, on which users may rely. */
function eventsOf({ code, message }: Hazard): ClusterEvent[] {
  if (code === "EvenMonCount") return [{ type: "Warning", reason: code, message }];
  if (code !== "SelectionOverridden") return [];
  const withRemedy = `In the ${message}; remove the fields that you do not mean`;
  return [{ type: "Warning", reason: code, message: withRemedy }];
}
