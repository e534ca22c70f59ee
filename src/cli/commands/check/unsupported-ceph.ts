import { cephVersionSupport, formatCephVersion } from "../../../operator/ceph/ceph-version.ts";
import { sayUnsupported } from "../../../operator/cluster/for-commands.ts";
import { versionOfTag } from "../../../operator/hazards/version-rules.ts";
import { type FieldFinding, type Operator, warning } from "./finding.ts";
import type { Written } from "./written.ts";

/**
 * The finding for a CephCluster's `cephVersion` whose tag names a version that the operator would
 * refuse. It is only a warning, since a tag does not prove what an image contains.
 */
export function unsupportedCeph(cephVersion: Written, operator: Operator): FieldFinding[] {
  const field = "spec.cephVersion.image";
  const image = cephVersion.at("image").text;
  const tag = versionOfTag(image);
  if (tag === undefined) return [];
  const { version, isExact } = tag;
  const support = cephVersionSupport(version);
  const isAllowed = support !== "tooOld" && cephVersion.at("allowUnsupported").value === true;
  if (support === "ok" || isAllowed) return [];
  const found = (message: string) => [warning("UnsupportedCeph", "rule", field, message)];
  if (operator === "rook") {
    const message = `${field} is ${image}, newer than the Ceph 21 that Rook is known to support; if your Rook does not support it, set cephVersion.allowUnsupported`;
    // an older Rook may support an older Ceph
    return support === "tooNew" ? found(message) : [];
  }
  if (!isExact && support === "oldPython") return [];
  const label = isExact ? formatCephVersion(version) : `${version.major}.${version.minor}`;
  return found(`spec.${sayUnsupported(support, { image, label, version })}`);
}
