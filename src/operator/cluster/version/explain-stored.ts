import type { CephImage } from "../../daemons/image/daemon-images.ts";
import { sayTroubles } from "../../daemons/trouble/trouble.ts";
import { plural, sayObjects } from "../../text.ts";
import type { ConditionReason } from "../for-steps/reasons.ts";
import type { StoredRefusal, StoreReading } from "./decide-stored.ts";
import { sayHolds } from "./explain.ts";

/** Reason and message for an image with which no mon may start on the existing stores. */
export function explainStoredRefusal(
  refusal: StoredRefusal,
  wanted: Pick<CephImage, "image" | "label">,
): { readonly reason: ConditionReason; readonly message: string } {
  const image = sayHolds(wanted);
  const onlyDefault = "that image is only the default of the Helm chart";
  switch (refusal.type) {
    case "unknownRelease":
      return {
        reason: "UpgradeRefused",
        message: `${image}, but ${onlyDefault}, and no mon store shows which major version the cluster has; an upgrade cannot be undone, so set the chart's value cephImage.tag to the version that the cluster ran last`,
      };
    case "olderRelease":
      return {
        reason: "DowngradeRefused",
        message: `${image}, but the cluster last ran Ceph ${refusal.stored}, and Ceph cannot downgrade to an older release; set cephVersion.image to the image that the cluster ran last`,
      };
    case "unaskedRelease":
      return {
        reason: "UpgradeRefused",
        message: `${image}, but the cluster last ran Ceph ${refusal.stored}, ${onlyDefault}, and the upgrade cannot be undone; set the chart's value cephImage.tag to the version that the cluster ran last`,
      };
    case "tooNew":
      return {
        reason: "UpgradeRefused",
        message: `${image}, but the cluster last ran Ceph ${refusal.stored}, from which Ceph supports updates only up to ${refusal.next}; set cephVersion.image to the image that the cluster ran last`,
      };
  }
}

/** Reports the Jobs for which the start of the mons waits. */
export function sayReadingStores(readings: readonly StoreReading[], now: number): string {
  const awaited = readings.filter(({ type }) => type === "awaited");
  return [
    "Reading the version of Ceph from the mons' stores, because the cluster has no Deployments",
    ...sayUnreadStores(awaited, now),
  ].join("; ");
}

/** What keeps stores from being read. */
export function sayUnreadStores(readings: readonly StoreReading[], now: number): string[] {
  const troubled = readings.flatMap((each) =>
    "name" in each && each.trouble ? { object: `Job ${each.name}`, trouble: each.trouble } : [],
  );
  const down = readings.flatMap((each) => (each.type === "nodeDown" ? each.hostname : []));
  const ofNodes = `${sayObjects(down)} ${plural(down.length, "is", "are")} not ready`;
  return [...sayTroubles(troubled, now), ...(down.length === 0 ? [] : [ofNodes])];
}
