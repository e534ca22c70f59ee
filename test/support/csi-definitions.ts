import type { CustomResourceDefinition } from "../../src/library/kube/kinds.ts";
import { ClientProfile } from "../../src/operator/api/shared/client-profile.ts";
import { CephConnection } from "../../src/operator/csi/configure/ceph-connection.ts";
import { defineCrd } from "./define-crd.ts";

const text = { type: "string" } as const;
const options = { type: "object", additionalProperties: text } as const;
/** Extensions of OpenAPI, whose names the types of the client spell differently. */
const extension = (name: string, value: unknown): object => ({ [`x-kubernetes-${name}`]: value });
const immutable = {
  type: "string",
  ...extension("validations", [{ rule: "self == oldSelf", message: "field is immutable" }]),
} as const;
const secretReference = {
  type: "object",
  ...extension("map-type", "atomic"),
  properties: { name: text, namespace: text },
} as const;

/** The schema of a ClientProfile's spec, whose drivers have Secrets with these purposes. */
function profileSpec(...purposes: string[]): Parameters<typeof defineCrd>[1] {
  const properties = Object.fromEntries(purposes.map((name) => [name, secretReference]));
  const secrets = { type: "object", properties };
  return {
    type: "object",
    required: ["cephConnectionRef"],
    properties: {
      cephConnectionRef: {
        type: "object",
        ...extension("map-type", "atomic"),
        properties: { name: text },
      },
      cephFs: {
        type: "object",
        properties: {
          subVolumeGroup: text,
          radosNamespace: immutable,
          kernelMountOptions: options,
          fuseMountOptions: options,
          cephCsiSecrets: secrets,
        },
      },
      rbd: { type: "object", properties: { radosNamespace: immutable, cephCsiSecrets: secrets } },
    },
  };
}

/**
 * The kinds of ceph-csi-operator that the operator writes, with the fields and limits of release
 * 1.0.4, which refuses more than later ones, and which clusters may still run.
 */
export const csiDefinitions: readonly CustomResourceDefinition[] = [
  defineCrd(CephConnection, {
    type: "object",
    required: ["monitors"],
    properties: {
      monitors: { type: "array", minItems: 1, items: text },
      readAffinity: {
        type: "object",
        required: ["crushLocationLabels"],
        properties: { crushLocationLabels: { type: "array", minItems: 1, items: text } },
      },
      rbdMirrorDaemonCount: { type: "integer", minimum: 1 },
    },
  }),
  defineCrd(ClientProfile, profileSpec("controllerPublishSecret")),
];

/** The ClientProfile of releases 1.1.0 to 1.1.2. */
export const newerProfileDefinition: CustomResourceDefinition = defineCrd(
  ClientProfile,
  profileSpec("controllerPublishSecret", "nodePublishSecret"),
  { type: "object", properties: { phase: text, message: text } },
);
