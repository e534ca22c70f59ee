// A CephCluster is Ready once its own daemons have a new image. File systems, object stores and the
// other objects with daemons update theirs afterwards, each in its own passes. This step only lets
// the CephCluster's condition `Progressing` cover that time, so that one wait fits a whole update.

import {
  type Deployment,
  type Kind,
  type KubeObject,
  keyOf,
  type Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import type { CephNFS } from "../../api/ceph-nfs/ceph-nfs.ts";
import { heldBy, isServing } from "../../daemons/daemon-state.ts";
import { imageFinder } from "../../daemons/image/daemon-images.ts";
import { requestedImageOf } from "../../daemons/image/requested-image.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import { selectedBy } from "../../daemons/lookups.ts";
import { isReady } from "../../daemons/pod/pods.ts";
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

/** A daemon of another object that may not run the cluster's image yet. */
interface Follower {
  /** `mds.myfs-a` */
  readonly name: string;
  readonly turn: number;
  /** Whether its Deployment has the image. */
  readonly hasImage: boolean;
  /** Whether a ready Pod still runs another image. */
  readonly hasOldPod: boolean;
  /** Whether the operator leaves it as it is until a user acts. */
  readonly needsUser: boolean;
  readonly isOwnerAtWork: boolean;
}

/** Reports the daemons of other objects that have yet to run the cluster's image. */
export async function followOtherDaemons(
  world: World,
  act: Act,
  { image, osdsAreDone, kinds }: Inputs,
): Promise<StepResult<never>> {
  if (image === undefined || !osdsAreDone) return { outcome: done };
  const awaited = chooseAwaited(await observeFollowers(world, act, image, kinds));
  if (awaited.length === 0) return { outcome: done };
  const message = `${sayObjects(awaited)} ${plural(awaited.length, "has", "have")} yet to run the image ${image}`;
  // no watch reports that an owner has come to need a user
  return {
    outcome: doneFor(recheck.slowWork),
    findings: [{ severity: "progress", reason, message }],
  };
}

async function observeFollowers(
  { cluster, daemonTypes, deployments, pods }: World,
  act: Act,
  image: string,
  kinds: readonly Kind[],
): Promise<Follower[]> {
  // the last daemon has no old Pod before it is back, and then looks like one with any other change
  const isFollowing = progressOf(cluster)?.reason === reason;
  const isOld = (pod: Pod) => isReady(pod) && requestedImageOf(pod) !== image;
  const types = daemonTypes.filter((type) => type.hasOwnImage !== true);
  const findImage = imageFinder(types);
  const followers: Follower[] = [];
  for (const deployment of deployments) {
    const daemon = findImage(deployment);
    if (daemon === undefined) continue;
    const hasImage = daemon.image === image;
    if (hasImage && isServing(deployment)) continue;
    const hasOldPod = selectedBy(pods, deployment).some(isOld);
    if (hasImage && !hasOldPod && !isFollowing) continue;
    const owner = await ownerOf(act, deployment, kinds);
    if (owner === undefined || hasOwnImage(owner)) continue;
    followers.push({
      name: `${daemon.type}.${daemon.id}`,
      turn: types.find(({ type }) => type === daemon.type)?.updateTurn ?? 0,
      hasImage,
      hasOldPod,
      needsUser: heldBy(deployment) !== undefined || needsUser(owner),
      isOwnerAtWork: progressOf(owner)?.status === "True",
    });
  }
  return followers;
}

/**
 * The names of the daemons that get there without a user. A daemon that keeps the old image also
 * holds up all of a later turn. An object can be Ready without a standby that has the image and does
 * not come back.
 */
function chooseAwaited(followers: readonly Follower[]): string[] {
  const held = followers.filter((each) => each.needsUser && (!each.hasImage || each.hasOldPod));
  const lastTurn = Math.min(...held.map(({ turn }) => turn));
  const getsThere = ({ hasImage, hasOldPod, isOwnerAtWork, turn }: Follower) =>
    hasImage ? hasOldPod || isOwnerAtWork : turn <= lastTurn;
  return followers
    .filter((each) => !each.needsUser && getsThere(each))
    .map(({ name }) => name)
    .sort();
}

const progressOf = ({ status }: Pick<ManagedObject, "status">) =>
  status?.conditions?.find(({ type }) => type === "Progressing");

/** Undefined for the daemons of the CephCluster itself. */
async function ownerOf(
  { kube }: Act,
  deployment: Stored<Deployment>,
  kinds: readonly Kind[],
): Promise<ManagedObject | undefined> {
  const [owner] = deployment.metadata.ownerReferences ?? [];
  const kind = kinds.find((each) => each.kind === owner?.kind);
  if (owner === undefined || kind === undefined) return undefined;
  return kube.get(kind as Kind<ManagedObject>, { ...keyOf(deployment), name: owner.name });
}

function needsUser(owner: ManagedObject): boolean {
  const isPaused = owner.metadata.labels?.[doNotReconcileLabel] !== undefined;
  const ready = owner.status?.conditions?.find(({ type }) => type === "Ready");
  return isPaused || (ready?.status === "False" && progressOf(owner)?.status === "False");
}

const hasOwnImage = (object: KubeObject) =>
  object.kind === "CephNFS" && Boolean((object as CephNFS).spec?.server?.image);
