import { ConfigMap, type Deployment, type KubeReader } from "../../../../library/kube/index.ts";
import type { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { doNotReconcileLabel } from "../../../daemons/labels.ts";
import { asNotice } from "../../../reconciler/pass/findings.ts";
import type { Act } from "../../for-steps/act.ts";
import { names } from "../../for-steps/names.ts";
import { done, type StepResult } from "../../for-steps/outcome.ts";
import { areWitnessesOff, witnessAnnotation } from "../../for-steps/witnesses.ts";
import type { World } from "../../for-steps/world.ts";
import { restConfigMap, restVolume } from "./build.ts";

/**
 * Stops the witnesses while a user has turned them off, and lets them run otherwise. The mons' Pods
 * stay as they are, so no mon restarts.
 */
export async function switchWitnesses(world: World, act: Act): Promise<StepResult<never>> {
  const { cluster, context } = world;
  if (!areWitnessesOff(cluster)) {
    // the operator may not delete ConfigMaps, so an empty one remains
    if (await areResting(act.kube, context.namespace))
      await act.apply(ConfigMap, restConfigMap(context, undefined));
    return { outcome: done };
  }
  await act.apply(ConfigMap, restConfigMap(context, `the annotation ${witnessAnnotation}`));
  const value = cluster.metadata.annotations?.[witnessAnnotation] ?? "";
  const isPlain = value.trim().toLowerCase() === "false";
  return { outcome: done, findings: isPlain ? [] : [asNotice(sayUnclearValue(value))] };
}

const sayUnclearValue = (value: string): string =>
  `the annotation ${witnessAnnotation} is ${JSON.stringify(value)}, so the witnesses are off; set it to "true" or "false"`;

/** Whether the mons have witnesses that nothing has told to stop. */
export async function doWitnessesRun(
  kube: KubeReader,
  { metadata: { namespace } }: CephCluster,
  deployments: readonly Deployment[],
): Promise<boolean> {
  const hasWitness = ({ spec }: Deployment) =>
    spec?.template.spec?.volumes?.some(({ name }) => name === restVolume) === true;
  return deployments.some(hasWitness) && !(await areResting(kube, namespace));
}

async function areResting(kube: KubeReader, namespace: string): Promise<boolean> {
  const found = await kube.get(ConfigMap, { namespace, name: names.witnessRest });
  return found?.data?.["reason"] !== undefined;
}

/** Stops the witnesses of a cluster that a user has paused. */
export async function pauseWitnesses({ context }: World, act: Act): Promise<void> {
  await act.apply(ConfigMap, restConfigMap(context, `the label ${doNotReconcileLabel}`));
}
