import type { SpecProblem } from "../shared/spec-problem.ts";
import { type CephBlockPoolRadosNamespace, placeOf } from "./rados-namespace.ts";

/** The longest name in bytes: `osd_max_object_namespace_len`. */
const longest = 256;

/** Problems of a CephBlockPoolRadosNamespace that the schema cannot catch, each with a remedy. */
export function namespaceProblems(object: CephBlockPoolRadosNamespace): SpecProblem[] {
  const { blockPoolName } = object.spec;
  const { namespace } = placeOf(object);
  return [
    ...(blockPoolName === ""
      ? [{ field: "blockPoolName", value: blockPoolName, message: "it must be the name of the CephBlockPool that contains the namespace" }]
      : []),
    // in pool/namespace/image@snapshot these characters separate the names
    ...(/[/@]/.test(namespace) ? [{ field: "name", value: namespace, message: "it must not contain / or @" }] : []),
    ...(Buffer.byteLength(namespace) > longest
      ? [{ field: "name", value: namespace, message: `it must not be longer than ${longest} bytes` }]
      : []),
  ];
}
