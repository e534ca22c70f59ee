import { defineKind, type KubeObject } from "../../kube/index.ts";

/** Secrets for what a driver does without a StorageClass, such as fencing a node. */
export interface ProfileSecrets {
  readonly controllerPublishSecret: { readonly name: string; readonly namespace: string };
}

/**
 * What the CSI drivers do for one `clusterID` of StorageClasses; a kind of ceph-csi-operator. Its
 * name is that id, and it is in the namespace of the drivers. Only the fields that the operator
 * uses, and that all releases of ceph-csi-operator since 1.0 have.
 */
export interface ClientProfile extends KubeObject {
  readonly spec: {
    /** The CephConnection in the same namespace. */
    readonly cephConnectionRef: { readonly name: string };
    readonly cephFs?: {
      /** The subvolume group for new volumes; the drivers use `csi` if it is not set. */
      readonly subVolumeGroup?: string;
      /**
       * The RADOS namespace of the metadata pool where the drivers record volumes; `csi` if it is
       * not set. Immutable.
       */
      readonly radosNamespace?: string;
      readonly kernelMountOptions?: Readonly<Record<string, string>>;
      readonly fuseMountOptions?: Readonly<Record<string, string>>;
      readonly cephCsiSecrets?: ProfileSecrets;
    };
    readonly rbd?: {
      /**
       * The RADOS namespace for images, in each pool; the default one if it is not set. Immutable.
       */
      readonly radosNamespace?: string;
      readonly cephCsiSecrets?: ProfileSecrets;
    };
  };
}

export const ClientProfile = defineKind<ClientProfile>({
  apiVersion: "csi.ceph.io/v1",
  kind: "ClientProfile",
  plural: "clientprofiles",
  namespaced: true,
  keepsManagers: true,
});
