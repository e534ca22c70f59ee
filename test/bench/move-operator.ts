import { kubectl } from "../e2e/support/kubectl.ts";
import { namespace, operator } from "../e2e/support/operator.ts";

/** Binds the operator to a node, and waits until its only Pod is ready there. */
export async function moveOperator(node: string): Promise<void> {
  const change = {
    spec: { template: { spec: { nodeSelector: { "kubernetes.io/hostname": node } } } },
  };
  const deployment = ["-n", namespace, "deployment/rook-ceph-operator"];
  await kubectl(["patch", ...deployment, "-p", JSON.stringify(change)]);
  await operator.scale(1);
}
