import type { Kind } from "../../library/kube/index.ts";
import type { CrdDefinition } from "../api/crd/crd.ts";
import { clusterKind } from "../cluster/kind.ts";
import { type DaemonType, inUpdateOrder } from "../daemons/daemon-type.ts";
import type { ChildParts } from "../reconciler/child-kind.ts";
import type { KindDefinition, ManagedObject } from "../reconciler/kind-definition.ts";
import { triggeredByChildren } from "../reconciler/triggered-by-children.ts";
import { blockPoolKind } from "./ceph-block-pool/kind.ts";
import { radosNamespaceKind } from "./ceph-block-pool-rados-namespace/kind.ts";
import { notificationKind } from "./ceph-bucket-notification/kind.ts";
import { topicKind } from "./ceph-bucket-topic/kind.ts";
import { clientKind } from "./ceph-client/kind.ts";
import { cosiDriverKind } from "./ceph-cosi-driver/kind.ts";
import { filesystemKind } from "./ceph-filesystem/kind.ts";
import { filesystemMirrorKind } from "./ceph-filesystem-mirror/kind.ts";
import { subvolumeGroupKind } from "./ceph-filesystem-subvolume-group/kind.ts";
import { nfsKind } from "./ceph-nfs/kind.ts";
import { nvmeofKind } from "./ceph-nvmeof-gateway/kind.ts";
import { realmKind } from "./ceph-object-realm/kind.ts";
import { objectStoreKind } from "./ceph-object-store/kind.ts";
import { storeAccountKind } from "./ceph-object-store-account/kind.ts";
import { storeUserKind } from "./ceph-object-store-user/kind.ts";
import { zoneKind } from "./ceph-object-zone/kind.ts";
import { zoneGroupKind } from "./ceph-object-zone-group/kind.ts";
import { rbdMirrorKind } from "./ceph-rbd-mirror/kind.ts";
import { claimKind } from "./object-bucket-claim/kind.ts";

/** The kinds that belong to a CephCluster. CONTRIBUTING.md describes how to add one. */
export const childKinds: readonly (KindDefinition &
  Pick<ChildParts<ManagedObject>, "problems" | "clusterNamespace">)[] = [
  clientKind,
  blockPoolKind,
  radosNamespaceKind,
  filesystemKind,
  subvolumeGroupKind,
  objectStoreKind,
  storeAccountKind,
  storeUserKind,
  nfsKind,
  rbdMirrorKind,
  filesystemMirrorKind,
  nvmeofKind,
  realmKind,
  zoneGroupKind,
  zoneKind,
  topicKind,
  notificationKind,
  cosiDriverKind,
];

/** Every kind that the operator reconciles. */
export const operatorKinds: readonly KindDefinition[] = [
  triggeredByChildren(
    clusterKind,
    childKinds.map(({ kind }) => kind),
  ),
  ...childKinds,
  claimKind,
];

/** Kinds whose objects block the deletion of the CephCluster in their namespace. */
export const dependentKinds: readonly Kind[] = operatorKinds
  .filter(({ isDependent }) => isDependent)
  .map(({ kind }) => kind);

/** All daemon types in update order, from the mons on. */
export const daemonTypes: readonly DaemonType[] = inUpdateOrder(
  operatorKinds.flatMap((kind) => kind.daemonTypes ?? []),
);

export { wantedDaemons } from "../cluster/wanted-daemons.ts";
export { addReleasedBucketController } from "./object-bucket-claim/released/controller.ts";

/** The schemas of all kinds, in order. */
export function loadCrds(): Promise<CrdDefinition[]> {
  return Promise.all(
    operatorKinds.flatMap(({ crd, moreCrds = [] }) => [crd, ...moreCrds].map((load) => load())),
  );
}
