import type { Meanings } from "../../reconciler/status/meanings.ts";

/** Condition reasons of the kinds that have a ClientProfile. */
export const profileReasons = {
  ClusterIdTaken: {
    meaning:
      "the `clusterID` is in use. Either another object has the same `clusterID`, or the ClientProfile with that name is still being deleted. If two objects shared a `clusterID`, the CSI drivers would create volumes in the wrong place",
    helps:
      "delete the other object, which the message names, or create your object again with another `clusterID`",
  },
} as const satisfies Meanings;

export type ProfileReason = keyof typeof profileReasons;
