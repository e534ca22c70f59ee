import type { CephNetwork } from "../../api/ceph-cluster/attachments.ts";
import type { BuildContext } from "./context.ts";
import type { TemplateParts } from "./pod-parts.ts";

const annotation = "k8s.v1.cni.cncf.io/networks";

/** Asks Multus to attach those of these networks that the spec selects. A Pod on the host network can have no attachments. */
export function attachedTo({ spec, namespace }: BuildContext, networks: readonly CephNetwork[], parts: TemplateParts): TemplateParts {
  const selected = networks.flatMap((network) => spec.network.attachments[network] ?? []).map((each) => ({ namespace, ...each }));
  if (selected.length === 0 || parts.spec.hostNetwork === true) return parts;
  return { ...parts, annotations: { ...parts.annotations, [annotation]: JSON.stringify(selected) } };
}
