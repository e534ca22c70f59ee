// A CephCluster is Ready once its own daemons have a new image. File systems, object stores and the
// other objects with daemons update theirs afterwards, each in its own passes. This step only lets
// the CephCluster's condition `Progressing` cover that time, so that one wait fits a whole update.

import type { Deployment, Kind, KubeObject, Stored } from "../../../library/kube/index.ts";
import type { CephNFS } from "../../api/ceph-nfs/ceph-nfs.ts";
import { heldBy, isServing } from "../../daemons/daemon-state.ts";
import { imageFinder } from "../../daemons/image/daemon-images.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import type { ManagedObject } from "../../reconciler/kind-definition.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import { plural, sayObjects } from "../../text.ts";
import type { Act } from "../for-steps/act.ts";
import { done, doneFor, type StepResult } from "../for-steps/outcome.ts";
import type { ConditionReason } from "../for-steps/reasons.ts";
import type { World } from "../for-steps/world.ts";

const reason = "UpdatingOtherDaemons" satisfies ConditionReason;

interface Inputs {
  /** The image of the cluster's own daemons. */
  readonly image: string | undefined;
  readonly osdsAreDone: boolean;
  /** The kinds of the objects that may have daemons. */
  readonly kinds: readonly Kind[];
}

/** Reports the daemons of other objects that have yet to run the cluster's image. */
export async function followOtherDaemons(
  { cluster, daemonTypes, deployments }: World,
  act: Act,
  { image, osdsAreDone, kinds }: Inputs,
): Promise<StepResult<never>> {
  if (image === undefined || !osdsAreDone) return { outcome: done };
  // the last daemon has the image before it is back, and then looks like one that has any other change
  const isFollowing = progressOf(cluster)?.reason === reason;
  const findImage = imageFinder(daemonTypes);
  const awaited: string[] = [];
  for (const deployment of deployments) {
    const daemon = findImage(deployment);
    if (daemon === undefined) continue;
    const isUpdated = daemon.image === image && (!isFollowing || isServing(deployment));
    if (isUpdated || heldBy(deployment) !== undefined || deployment.spec?.replicas === 0) continue;
    const owner = await ownerOf(act, deployment, kinds);
    if (owner === undefined || !followsCluster(owner)) continue;
    // an object can be Ready without a standby that has the image and does not come back
    const isGivenUp = daemon.image === image && progressOf(owner)?.status !== "True";
    if (!isGivenUp) awaited.push(`${daemon.type}.${daemon.id}`);
  }
  if (awaited.length === 0) return { outcome: done };
  const message = `${sayObjects(awaited.sort())} ${plural(awaited.length, "has", "have")} yet to run the image ${image}`;
  // no watch reports that an owner has come to need a user
  return {
    outcome: doneFor(recheck.slowWork),
    findings: [{ severity: "progress", reason, message }],
  };
}

const progressOf = ({ status }: Pick<ManagedObject, "status">) =>
  status?.conditions?.find(({ type }) => type === "Progressing");

/** Undefined for the daemons of the CephCluster itself. */
async function ownerOf(
  { kube }: Act,
  { metadata }: Stored<Deployment>,
  kinds: readonly Kind[],
): Promise<ManagedObject | undefined> {
  const [owner] = metadata.ownerReferences ?? [];
  const kind = kinds.find((each) => each.kind === owner?.kind);
  if (owner === undefined || kind === undefined) return undefined;
  return kube.get(kind as Kind<ManagedObject>, { namespace: metadata.namespace, name: owner.name });
}

/** Whether the operator will give the cluster's image to this object's daemons without a user. */
function followsCluster(owner: ManagedObject): boolean {
  const isPaused = owner.metadata.labels?.[doNotReconcileLabel] !== undefined;
  const ready = owner.status?.conditions?.find(({ type }) => type === "Ready");
  const needsUser = ready?.status === "False" && progressOf(owner)?.status === "False";
  return !isPaused && !needsUser && !hasOwnImage(owner);
}

const hasOwnImage = (object: KubeObject) =>
  object.kind === "CephNVMeOFGateway" ||
  (object.kind === "CephNFS" && Boolean((object as CephNFS).spec?.server?.image));
