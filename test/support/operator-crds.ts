import type { CustomResourceDefinition } from "../../src/library/kube/kinds.ts";
import { crdOf } from "../../src/operator/api/crd/crd.ts";
import { loadCrds } from "../../src/operator/kinds/index.ts";

/** Building the CRDs takes as long as the start of a cluster, so a file or a suite does it once. */
let text: Promise<string> | undefined;

/** The CRDs of the operator's kinds. Each caller gets a copy of its own. */
export async function operatorCrds(): Promise<readonly CustomResourceDefinition[]> {
  text ??= loadCrds().then((definitions) => JSON.stringify(definitions.map(crdOf)));
  return JSON.parse(await text) as CustomResourceDefinition[];
}
