import bucketClaims from "../../../../manifests/bucket-claims.yaml" with { type: "text" };
import common from "../../../../manifests/common.yaml" with { type: "text" };
import crds from "../../../../manifests/crds.yaml" with { type: "text" };
import csi from "../../../../manifests/csi.yaml" with { type: "text" };
import csiCrds from "../../../../manifests/csi-crds.yaml" with { type: "text" };
import fencing from "../../../../manifests/fencing.yaml" with { type: "text" };
import operator from "../../../../manifests/operator.yaml" with { type: "text" };
import protection from "../../../../manifests/protection.yaml" with { type: "text" };
import protectionCopy from "../../../../manifests/protection-copy.yaml" with { type: "text" };
import { type ManifestFlags, readManifestOptions } from "./read-options.ts";
import { publishedImage, renderManifests } from "./render.ts";

/**
 * What `jackdaw manifests` prints. The files are part of the bundle, so the command also works in
 * the operator's image. @throws SettingsError
 */
export function runManifests(flags: ManifestFlags): string {
  const files = {
    bucketClaims,
    common,
    crds,
    csi,
    csiCrds,
    fencing,
    operator,
    protection,
    protectionCopy,
  };
  return renderManifests(files, readManifestOptions(flags, publishedImage(files)));
}
