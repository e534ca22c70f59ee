// The words of a cancellation.

import type { KubeObject } from "../../../../library/kube/index.ts";
import { CephObjectStoreAccount } from "../../../../operator/api/ceph-object-store-account/ceph-object-store-account.ts";
import {
  ObjectBucketClaim,
  objectBucketNameOf,
} from "../../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { command, sayCommand } from "../../../../operator/daemons/trouble/advice.ts";
import { plural, sayObjects } from "../../../../operator/text.ts";
import { idOf, type Obstacle, objectsOf, type Pending, permissionsOf } from "./decide.ts";
import type { OpenHandOver } from "./hand-over.ts";

const page = "docs/recover/cancel-a-deletion.md";
const ownerSteps = "docs/s3/users.md#make-a-restored-object-the-owner";

/** Why the command refuses, and what the user can do instead. */
export function explainObstacle(obstacle: Obstacle): string {
  switch (obstacle.type) {
    case "cleanup":
      return `the deletion cannot be cancelled, because the clean-up of the nodes has begun (${plural(obstacle.jobs.length, "Job")} ${sayObjects(obstacle.jobs)}); to keep the data on the nodes whose Job is still suspended, scale the operator to 0 immediately`;
    case "crds":
      return `somebody has deleted ${plural(obstacle.names.length, "CRD")} ${sayObjects(obstacle.names)}, so the command could not create the objects again; delete nothing else, suspend GitOps, and follow ${page}#a-deleted-crd`;
  }
}

/** What the command will do. */
export function explainPlan(pending: Pending): string[] {
  const { kept, leftOut } = objectsOf(pending);
  const has = (...kinds: { readonly kind: string }[]) =>
    kept.some((object) => kinds.some(({ kind }) => kind === object.kind));
  const permitting = new Map([...pending.own, ...kept].map((each) => [idOf(each), each]));
  const lines = [
    kept.length === 0
      ? "An earlier run has paused the operator, but nothing is being deleted any more. The command will end the pause."
      : "The command will pause the operator, and cancel the deletion of these objects by creating them again:",
    ...kept.map((object) => `  ${idOf(object)}`),
    ...[...permitting.values()].flatMap((object) =>
      permissionsOf(object).map(
        (permission) =>
          `It will remove ${permission} from ${idOf(object)}. Remove it from your manifests or Helm values too.`,
      ),
    ),
    has(ObjectBucketClaim) &&
      "The bucket claims keep their buckets and keys, and get the reclaim policy Retain.",
    has(CephObjectStoreAccount) && `S3 accounts return as after a restore; see ${ownerSteps}.`,
    ...leftOut.map(explainLeftOut),
  ];
  return lines.filter((line) => line !== false);
}

/** For a run that looks at the mons before it offers a cancellation. */
export function explainContinuingDeletions({ deleted }: Pending): string[] {
  return [
    "The cluster may need a recovery, so the command looks at the mons first. These objects are being deleted, and their deletions continue once the mons have a quorum:",
    ...deleted.map((object) => `  ${idOf(object)}`),
  ];
}

const retain = '{"spec":{"reclaimPolicy":"Retain"}}';

function explainLeftOut(object: KubeObject): string {
  const what = `${idOf(object)} cannot return, because Kubernetes is deleting its namespace.`;
  if (object.kind !== ObjectBucketClaim.kind) return what;
  const name = objectBucketNameOf(object as ObjectBucketClaim);
  return `${what} To keep its bucket, first run: ${sayCommand(command`kubectl patch objectbucket ${name} --type merge -p ${retain}`)}`;
}

/** `why` is the API server's message. */
export const explainRejection = (object: KubeObject, why: string): string =>
  `Kubernetes would not accept ${idOf(object)} as a new object: ${why}; correct the object or what rejects it`;

/** For an object that was deleted while the command ran. */
export const explainDeletedAgain = (object: KubeObject): string =>
  `somebody has deleted ${idOf(object)} again; suspend Flux, Argo CD or whatever deletes it`;

/** For objects whose deletion has ended between the command's question and the pause. */
export const explainTooLate = (objects: readonly KubeObject[]): string =>
  `the deletion of ${sayObjects(objects.map(idOf), 10)} ended before the operator paused, and was not cancelled; see ${page}#if-the-deletion-has-finished`;

/** For a run that ends with an error. */
export const unfinished = `The cancellation is not finished, and the operator remains paused. Run the command again, or see ${page}#if-the-command-refuses-or-is-interrupted.`;

/** For a cluster that needs more than the cancellation. */
export const recoveryRemains =
  "the deletion is cancelled, but the cluster may still need a recovery; run the command again";

/** For the wait after the pause. */
export const sayAwaitingHandOvers = (open: readonly OpenHandOver[]): string =>
  `Waiting to give the S3 users back to ${sayObjects(open.map(({ deleted }) => idOf(deleted)))} …`;

/** The objects whose RGW users the command could not hand over; no line if there are none. */
export function explainOpenHandOvers(open: readonly OpenHandOver[]): string[] {
  if (open.length === 0) return [];
  return [
    `These objects may not own their S3 users, so new quotas have no effect, and a deletion does not end their keys. Once their store works, follow ${ownerSteps}.`,
    ...open.map(({ deleted, why }) => `  ${idOf(deleted)}: ${why}`),
  ];
}

/** For a run that has left such objects. */
export const usersRemain = "the deletion is cancelled, but not every object has its S3 user back";

/** The last words of a run that has succeeded. */
export const explainEnd = (namespace: string): string[] => [
  "The deletion is cancelled. Apply your manifests or install your Helm release again, to bring back the objects whose deletion had already finished.",
  `Then check the cluster with: jackdaw status -n ${namespace} --wait`,
];
