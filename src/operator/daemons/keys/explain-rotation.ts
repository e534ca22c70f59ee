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
