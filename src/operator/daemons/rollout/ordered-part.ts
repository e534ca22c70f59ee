import type { Deployment } from "../../../library/kube/index.ts";
import { imageOfDeployment } from "../image/daemon-images.ts";
import { keyIdOf } from "../keys/key-record.ts";
import { daemonContainer } from "../pod/daemon-container.ts";
import { networksAnnotation } from "../pod/multus.ts";

/** The parts of a Pod that a daemon may get only after the types before it. */
export type OrderedPart = "image" | "keys" | "network";

/** The first such part in which two Deployments of a daemon differ; undefined for any other edit. */
export function orderedPartOf({
  wanted,
  found,
}: Readonly<Record<"wanted" | "found", Deployment>>): OrderedPart | undefined {
  if (imageOfDeployment(wanted)?.image !== imageOfDeployment(found)?.image) return "image";
  if (keyIdOf(wanted)?.generation !== keyIdOf(found)?.generation) return "keys";
  return networkOf(wanted) === networkOf(found) ? undefined : "network";
}

/** Where the daemon listens, and with which protocols. */
function networkOf(deployment: Deployment): string {
  const { metadata, spec } = deployment.spec?.template ?? {};
  const flags = daemonContainer(deployment)?.args ?? [];
  return JSON.stringify([
    spec?.hostNetwork === true,
    metadata?.annotations?.[networksAnnotation],
    flags.filter((flag) => /^--(ms-|public-network|cluster-network)/.test(flag)),
  ]);
}
