import cluster from "../../../manifests/cluster.yaml" with { type: "text" };
import small from "../../../manifests/cluster-small.yaml" with { type: "text" };
import common from "../../../manifests/common.yaml" with { type: "text" };
import csi from "../../../manifests/csi.yaml" with { type: "text" };
import { type Clock, type Kube, type TextReader } from "../../library/kube/index.ts";
import type { CephConnector } from "../../operator/ceph/ceph.ts";
import type { Operator } from "../../operator/hazards/hazard.ts";
import { type Check, checkInstallation } from "./decide.ts";
import { observeInstallation } from "./observe.ts";

/**
 * Checks a Kubernetes against the manifests of this release, which are part of the bundle. @throws
 * KubeError as `observeInstallation` does
 */
export async function checkCluster(
  { kube, clock }: { readonly kube: Kube; readonly clock: Clock },
  reader: TextReader,
  namespace: string,
  operator: Operator,
  connector?: CephConnector,
): Promise<Check[]> {
  return checkInstallation(
    await observeInstallation(
      { kube, clock, reader, connector, manifests: { cluster, small, common, csi } },
      namespace,
      operator,
    ),
  );
}
