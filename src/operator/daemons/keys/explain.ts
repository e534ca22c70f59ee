import type { Deployment } from "../../../library/kube/index.ts";
import { sayShortly, type Trouble } from "../trouble/trouble.ts";
import type { RotationObstacle } from "./key-rotation.ts";

/** Why the rotation that a field of a spec requests has not begun. */
export function explainObstacle(field: string, obstacle: RotationObstacle): string {
  switch (obstacle) {
    case "tooOld":
      return `${field} requests new keys, which requires Ceph 19.2.3, and 19.2.6 or 20.2.4 for the type aes256k; update cephVersion.image`;
    case "update":
      return `${field} requests new keys; the operator creates them once Ceph's daemons run the version in cephVersion.image`;
  }
}

/** Why keys of the generation `present` keep their type, although a field of a spec names `aes`. */
export function explainStrongerType(field: string, present: number): string {
  return `${field}.keyType is aes, but the keys keep the stronger type aes256k; set keyType to aes256k, or, if a client needs aes, raise keyGeneration to ${present + 1}`;
}

/** Two processes of one name, of which the operator cannot lock out the former one. */
export interface LastingFight {
  readonly daemon: string;
  readonly formerPod: string;
  readonly obstacle: { readonly deployment: Deployment } & (
    | { readonly type: "held" }
    | { readonly type: "refused"; readonly trouble: Trouble | undefined }
  );
}

export function explainFight({ daemon, formerPod, obstacle }: LastingFight): string {
  const deployment = `Deployment ${obstacle.deployment.metadata.name}`;
  const why =
    obstacle.type === "held"
      ? `a user has paused ${deployment} or excluded it from reconciliation`
      : `${deployment} ${obstacle.trouble === undefined ? "would get no new Pod" : sayShortly(obstacle.trouble)}`;
  return `${daemon} still runs in the deleted Pod ${formerPod}, and displaces its successor. The operator cannot restart the successor with a new key, because ${why}; change that, or power off the node of the deleted Pod`;
}
