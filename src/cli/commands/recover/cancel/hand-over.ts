// An RGW user names its owner by the UID, and an object that is created again has a new one. The
// command has ended the original itself, so no other Kubernetes cluster can own that user.

import {
  type KubeObject,
  type KubeReader,
  keyOf,
  type ObjectKey,
  type Stored,
} from "../../../../library/kube/index.ts";
import {
  CephObjectStoreUser,
  storeOfUser,
} from "../../../../operator/api/ceph-object-store-user/ceph-object-store-user.ts";
import { ObjectBucketClaim } from "../../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { isCephError } from "../../../../operator/ceph/ceph-error.ts";
import { getUser, type RgwUser } from "../../../../operator/ceph/gateway/users.ts";
import { isOwnUser } from "../../../../operator/kinds/object-bucket-claim/ownership.ts";
import { sourceOf } from "../../../../operator/kinds/object-bucket-claim/source.ts";
import { hasUploadsStopped } from "../../../../operator/kinds/object-bucket-claim/uploads.ts";
import { reachStore } from "../../../../operator/rgw/in-store.ts";
import { hasMark, ownerMark } from "../../../../operator/rgw/owner-mark.ts";
import { ensureMark } from "../../../../operator/rgw/store-users.ts";
import { reachCeph } from "../../../cluster/ceph.ts";
import { poll } from "../../../waiting/poll.ts";
import type { RecoveryTools } from "../recovery.ts";
import { kindOf } from "./kinds.ts";

/** An object whose successor may not own its RGW user yet. */
export interface OpenHandOver {
  readonly deleted: Stored<KubeObject>;
  readonly why: string;
}

/** The RGW user of a claim or of a CephObjectStoreUser. */
interface UserOfObject {
  readonly store: Required<ObjectKey>;
  readonly uid: string;
  /** False if the deleted object has only borrowed or adopted the user. */
  readonly wasOwner: (user: RgwUser) => boolean;
}

/** Milliseconds in which the operator starts the daemons that a deletion has stopped. */
const patienceMs = 180_000;

/**
 * Gives the RGW users that the deleted objects have owned to their successors. Resolves to those
 * that have to wait.
 */
export async function handOverUsers(
  tools: RecoveryTools,
  objects: readonly Stored<KubeObject>[],
): Promise<OpenHandOver[]> {
  const open: OpenHandOver[] = [];
  // each request to a silent store takes long to fail
  const failures = new Map<string, string>();
  for (const deleted of objects) {
    const found = await findUser(tools.kube, deleted);
    if (found === undefined) continue;
    const store = `${found.store.namespace}/${found.store.name}`;
    try {
      const why = failures.get(store) ?? (await handOver(tools, deleted, found));
      if (why !== undefined) open.push({ deleted, why });
    } catch (error) {
      if (!isCephError(error)) throw error;
      failures.set(store, error.message);
      open.push({ deleted, why: error.message });
    }
  }
  return open;
}

/** Repeats `handOverUsers` while the operator runs again. Resolves to what still remains. */
export function awaitHandOvers(
  tools: RecoveryTools,
  first: readonly OpenHandOver[],
): Promise<readonly OpenHandOver[]> {
  let open = first;
  const look = async () => {
    const objects = open.map(({ deleted }) => deleted);
    open = await handOverUsers(tools, objects);
    return open;
  };
  const isDone = (left: readonly OpenHandOver[]) => left.length === 0;
  return poll(tools.clock, { look, isDone, pauseMs: 3000, timeoutMs: patienceMs });
}

async function findUser(
  kube: KubeReader,
  deleted: Stored<KubeObject>,
): Promise<UserOfObject | undefined> {
  if (deleted.kind === CephObjectStoreUser.kind) {
    // a user without a mark belongs to the owner of its Secret, which is attached to the successor
    const wasOwner = (user: RgwUser) => hasMark(user, ownerMark(deleted));
    const store = storeOfUser(deleted as CephObjectStoreUser);
    return { store, uid: deleted.metadata.name, wasOwner };
  }
  if (deleted.kind !== ObjectBucketClaim.kind) return undefined;
  const claim = deleted as ObjectBucketClaim;
  const source = await sourceOf(kube, claim);
  if (source === "foreign" || "type" in source) return undefined;
  const { store, bound } = source;
  if (bound?.isGenerated !== true) return undefined;
  return { store, uid: bound.user, wasOwner: (user) => isOwnUser(claim, bound, user) };
}

/** Resolves to why the successor cannot get the user now; undefined if nothing is left to do. */
async function handOver(
  tools: RecoveryTools,
  deleted: Stored<KubeObject>,
  { store, uid, wasOwner }: UserOfObject,
): Promise<string | undefined> {
  const successor = await tools.kube.get(kindOf(deleted), keyOf(deleted));
  if (successor === undefined) return undefined;
  const { outcome, found: reached } = await reachStore(tools.kube, store);
  if (reached === undefined) return "message" in outcome ? outcome.message : undefined;
  const ceph = await reachCeph(tools, store.namespace);
  if (ceph === undefined) return `namespace ${store.namespace} has no mons`;
  const user = await getUser(ceph, reached.gateway, uid);
  if (user === undefined || !wasOwner(user)) return undefined;
  // The deletion of a claim makes its user read-only before a purge. The operator undoes that for
  // a borrowed user, once it has seen that no purge runs.
  const mayBePurged = deleted.kind === ObjectBucketClaim.kind && hasUploadsStopped(user);
  if (mayBePurged) return "RGW may still be purging its bucket";
  await ensureMark(ceph, reached.gateway, user, ownerMark(successor));
  return undefined;
}
