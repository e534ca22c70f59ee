import { CustomResourceDefinition } from "../../src/library/kube/kinds.ts";
import type { Kind, KubeObject } from "../../src/library/kube/object.ts";
import { OperatorConfig } from "../../src/operator/csi/configure/mount-options.ts";
import { Driver, type DriverSpec } from "../../src/operator/csi/observe/drivers.ts";
import { defineCrd } from "./define-crd.ts";

const driverSpec = {
  type: "object",
  properties: {
    kernelMountOptions: { type: "object", additionalProperties: { type: "string" } },
    imageSet: { type: "object", properties: { name: { type: "string" } } },
  },
};

/** The kinds of ceph-csi-operator that the operator only reads, with the fields that it uses. */
export const driverDefinitions: readonly CustomResourceDefinition[] = [
  defineCrd(Driver, driverSpec),
  defineCrd(OperatorConfig, { type: "object", properties: { driverSpecDefaults: driverSpec } }),
];

/** The CephFS Driver with Rook's name. */
export const cephfsDriver = (namespace: string, spec: DriverSpec = {}): Driver => ({
  apiVersion: Driver.apiVersion,
  kind: Driver.kind,
  metadata: { namespace, name: `${namespace}.cephfs.csi.ceph.com` },
  spec,
});

/** The objects to create, in order, for a namespace with a Driver. */
export const installDriver = (namespace: string): (readonly [Kind, KubeObject])[] => [
  ...driverDefinitions.map((definition) => [CustomResourceDefinition, definition] as const),
  [Driver, cephfsDriver(namespace)],
];
