import { adminOpsUser } from "../ceph-object-store/ceph-object-store.ts";

/** Whether the id of a user in RGW has the form that the operator, or Rook, generates for an ObjectBucketClaim. */
export function isUidOfClaim(uid: string): boolean {
  return /^obc-.+-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$|^ceph-user-[A-Za-z0-9]{8}$/.test(uid);
}

/** Whether a user in RGW belongs to the operator, the dashboard or a claim, so that no spec may name it. */
export function isReservedUid(uid: string): boolean {
  return uid === adminOpsUser || uid === "dashboard-admin" || isUidOfClaim(uid);
}
