import { CephCOSIDriver } from "../../../src/api/ceph-cosi-driver/ceph-cosi-driver.ts";
import { Deployment } from "../../../src/kube/index.ts";
import { typedStore } from "../../../src/simkube/index.ts";
import { type Broken, type Look, promisesOf } from "../../crash/kind-promises.ts";

/** What Ready of a CephCOSIDriver guarantees. */
export const promises = promisesOf(CephCOSIDriver, brokenBy);

function brokenBy({ metadata: { name }, spec }: CephCOSIDriver, { sim, namespace }: Look): Broken {
  const runs =
    typedStore(sim.store).get(Deployment, { namespace, name })?.status?.availableReplicas === 1;
  return runs || spec.deploymentStrategy !== "Always"
    ? []
    : [["its Deployment has no Pod that runs", "kubernetes"]];
}
