// A new cluster has an identity and no Deployments for a moment, like one that has lost them. The
// fsid tells the two apart: it ends with a hash of the Pod that has found the version of the first
// image. Another image gets another Pod, and so does a restored cluster.

import { createHash } from "node:crypto";
import type { FoundVersion } from "./versions.ts";

/** The digits of the last group of a UUID. */
const digits = 12;

const hashOf = (uid: string): string =>
  createHash("sha256").update(uid).digest("hex").slice(0, digits);

/** Turns a random UUID into the fsid of a cluster that begins with this image. */
export function fsidOfNewCluster(uuid: string, { detectedBy }: FoundVersion): string {
  return detectedBy === undefined ? uuid : `${uuid.slice(0, -digits)}${hashOf(detectedBy)}`;
}

/** Whether the cluster began with this image, and has had no other. False if that is unknown. */
export function hasOnlyHadImage(fsid: string, { detectedBy }: FoundVersion): boolean {
  return detectedBy !== undefined && fsid.endsWith(hashOf(detectedBy));
}
