import {
  defineKind,
  type KubeObject,
  type KubeReader,
  type Node,
  type Pod,
  type Stored,
} from "../../../library/kube/index.ts";
import { unlessKubeError } from "../../api/if-installed.ts";
import type { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import { driverSuffix } from "./volumes.ts";

/** The settings of a CSI driver that the operator reads. */
export interface DriverSpec {
  /** For CephFS volumes whose ClientProfile has no options of its own. */
  readonly kernelMountOptions?: Readonly<Record<string, string>>;
  /** A ConfigMap in the Driver's namespace, with the images of its containers. */
  readonly imageSet?: { readonly name?: string };
  readonly nodePlugin?: { readonly tolerations?: NonNullable<Pod["spec"]>["tolerations"] };
}

/**
 * A CSI driver that ceph-csi-operator runs; a user or a chart creates it. Its name ends with its
 * type: `rook-ceph.rbd.csi.ceph.com`.
 */
export interface Driver extends KubeObject {
  readonly spec?: DriverSpec;
}

export const Driver = defineKind<Driver>({
  apiVersion: "csi.ceph.io/v1",
  kind: "Driver",
  plural: "drivers",
  namespaced: true,
});

/** The Drivers in a namespace; undefined if Kubernetes does not have that kind. */
export function driversIn(
  kube: Pick<KubeReader, "list">,
  namespace: string,
): Promise<readonly Stored<Driver>[] | undefined> {
  return unlessKubeError(kube.list(Driver, { namespace }), "notFound");
}

/** Whether ceph-csi-operator has created the object for a Driver. */
export const isOfDriver = ({ metadata }: KubeObject): boolean =>
  (metadata.ownerReferences ?? []).some(
    ({ apiVersion, kind }) => apiVersion === Driver.apiVersion && kind === Driver.kind,
  );

/** Selects the Pods of these drivers: those that create volumes, and those that mount them. */
export function podsOfDrivers(drivers: readonly Stored<Driver>[], namespace: string) {
  const values = drivers.flatMap(({ metadata: { name } }) => [
    `${name}-ctrlplugin`,
    `${name}-nodeplugin`,
  ]);
  return { namespace, expressions: [{ key: "app", operator: "In", values } as const] };
}

/** The StorageClasses for volumes in the cluster of a namespace. */
export function classesOf(
  all: readonly Stored<StorageClass>[],
  namespace: string,
): Stored<StorageClass>[] {
  return all.filter(
    ({ provisioner, parameters }) =>
      provisioner.endsWith(driverSuffix) && parameters?.["clusterID"] === namespace,
  );
}

/**
 * The kubelet lists the CSI drivers that run on its node as the keys of a JSON object, whoever has
 * installed them.
 */
export function hasRegistered({ metadata }: Node, driver: string): boolean {
  return (
    metadata.annotations?.["csi.volume.kubernetes.io/nodeid"]?.includes(`"${driver}"`) === true
  );
}

/**
 * Those of the `classes` whose provisioner is neither one of the `drivers` nor registered on a
 * node; undefined if there are none. All three lists of the result are sorted names. `drivers` is
 * undefined without the kinds of ceph-csi-operator.
 */
export function lackOfDrivers(
  classes: readonly Stored<StorageClass>[],
  drivers: readonly Stored<Driver>[] | undefined,
  nodes: readonly Node[],
) {
  const names = drivers?.map(({ metadata }) => metadata.name).sort();
  const hasDriver = (name: string) =>
    names?.includes(name) === true || nodes.some((node) => hasRegistered(node, name));
  const lacking = classes.filter(({ provisioner }) => !hasDriver(provisioner));
  if (lacking.length === 0) return undefined;
  const provisioners = [...new Set(lacking.map(({ provisioner }) => provisioner))].sort();
  return {
    classes: lacking.map(({ metadata }) => metadata.name).sort(),
    provisioners,
    drivers: names,
  };
}
