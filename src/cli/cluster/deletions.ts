// Deletions that Kubernetes has begun, and that nobody can cancel. `jackdaw status`, `recover` and
// `shutdown` say the same about them.

import {
  type KubeReader,
  PersistentVolume,
  PersistentVolumeClaim,
  type PodSpec,
  type Stored,
} from "../../library/kube/index.ts";
import { type Advice, advise, command } from "../../operator/daemons/trouble/advice.ts";
import { plural, sayObjects } from "../../operator/text.ts";
import { isOfDaemon } from "./daemon-claims.ts";

/** What has happened, and the steps back. */
export interface DeletionWords {
  readonly what: string;
  readonly help: Advice[];
}

/** The names of the claims that a Pod uses. */
export const claimsIn = (spec: PodSpec | undefined): string[] =>
  (spec?.volumes ?? []).flatMap(
    ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [],
  );

/**
 * Of claims that are being deleted, those whose data may go when their last Pod ends. Only a volume
 * that shows Retain is safe.
 */
export function withoutRetain<T extends PersistentVolumeClaim>(
  deleted: readonly T[],
  volumes: readonly PersistentVolume[],
): T[] {
  const retained = volumes
    .filter(({ spec }) => spec?.persistentVolumeReclaimPolicy === "Retain")
    .map(({ metadata }) => metadata.name);
  return deleted.filter(
    ({ spec, status }) =>
      spec?.volumeName && status?.phase !== "Lost" && !retained.includes(spec.volumeName),
  );
}

/** The claims of mons and OSDs that are being deleted. */
export interface DeletedClaims {
  readonly deleted: readonly Stored<PersistentVolumeClaim>[];
  /** Those whose data may go with their last Pod. */
  readonly endangered: readonly Stored<PersistentVolumeClaim>[];
}

/** Reads the volumes only if a claim is being deleted. */
export async function observeDeletedClaims(
  kube: KubeReader,
  namespace: string,
): Promise<DeletedClaims> {
  const claims = (await kube.list(PersistentVolumeClaim, { namespace })).filter(isOfDaemon);
  const deleted = claims.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
  return {
    deleted,
    endangered:
      deleted.length === 0 ? [] : withoutRetain(deleted, await kube.list(PersistentVolume)),
  };
}

/** The way back for a claim whose volume has Retain. */
export const createAgain =
  "again on its volume, as docs/recover/cancel-a-deletion.md#a-deleted-pvc-of-a-mon-or-an-osd describes";

const retain = '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}';

/**
 * For claims of mons and OSDs that are being deleted; `endangered` are those of them without
 * Retain.
 */
export function explainDeletedClaims(
  deleted: readonly Stored<PersistentVolumeClaim>[],
  endangered: readonly PersistentVolumeClaim[],
): DeletionWords {
  const claims = `${plural(deleted.length, "PVC")} ${sayObjects(deleted.map(({ metadata }) => metadata.name).sort())}`;
  const what = `Kubernetes is deleting ${claims} of mons or OSDs`;
  if (endangered.length === 0)
    return {
      what: `${what}, whose Pods cannot start again`,
      help: [advise(`create each ${createAgain}`)],
    };
  const patches = endangered.map(
    ({ spec }) => command`kubectl patch pv ${spec?.volumeName} -p ${retain}`,
  );
  return {
    what: `${what}, and DESTROYS the data of each when its Pod ends`,
    help: [
      advise(
        "restart no Pod or node, change no spec, and keep the volumes immediately",
        ...patches,
      ),
      advise(`then create each ${createAgain}`),
    ],
  };
}

/** For the namespace of a cluster, in which nothing can be created any more. */
export function explainDeletedNamespace(namespace: string): DeletionWords {
  return {
    what: `Kubernetes is deleting namespace ${namespace} with all daemons, which cannot be cancelled; the disks of nodes keep their data`,
    help: [
      advise(
        "suspend GitOps, wipe nothing, and give the volumes of mons and OSDs the policy Retain, if they have any",
        command`kubectl get pv`,
      ),
      advise(
        "then save what is left, let the deletion of the namespace finish, and recover the cluster, as docs/recover/cancel-a-deletion.md#a-deleted-namespace describes",
      ),
    ],
  };
}
