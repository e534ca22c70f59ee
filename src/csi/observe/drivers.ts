import { unlessKubeError } from "../../api/if-installed.ts";
import { defineKind, type KubeObject, type Stored, type StoredReader } from "../../kube/index.ts";

/** The settings of a CSI driver that the operator reads. */
export interface DriverSpec {
  /** For CephFS volumes whose ClientProfile has no options of its own. */
  readonly kernelMountOptions?: Readonly<Record<string, string>>;
}

/** A CSI driver that ceph-csi-operator runs; a user or a chart creates it. Its name ends with its type: `rook-ceph.rbd.csi.ceph.com`. */
export interface Driver extends KubeObject {
  readonly spec?: DriverSpec;
}

export const Driver = defineKind<Driver>({ apiVersion: "csi.ceph.io/v1", kind: "Driver", plural: "drivers", namespaced: true });

/** The Drivers in a namespace; undefined if Kubernetes does not have that kind, or if the operator has the Role of an earlier release. */
export function driversIn(live: Pick<StoredReader, "list">, namespace: string): Promise<readonly Stored<Driver>[] | undefined> {
  return unlessKubeError(live.list(Driver, { namespace }), "notFound", "forbidden");
}
