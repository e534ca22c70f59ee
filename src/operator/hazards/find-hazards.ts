import type { KubeObject } from "../../library/kube/index.ts";
import { CephCluster, isExternal } from "../api/ceph-cluster/ceph-cluster.ts";
import { acceptanceOf, howAccepted } from "./acceptance.ts";
import { classRules } from "./class-rules.ts";
import { clusterRules } from "./cluster-rules.ts";
import { deviceRules } from "./device-rules.ts";
import type { HazardFacts, HazardFinding, HazardRule } from "./hazard.ts";
import { keyRules } from "./key-rules.ts";
import { minSizeRules } from "./min-size-rules.ts";
import { mountRules } from "./mount-rules.ts";
import { nfsRules } from "./nfs-rules.ts";
import { nodeRules } from "./node-rules.ts";
import { overrideRules } from "./override-rules.ts";
import { permissionRules } from "./permission-rules.ts";
import { pgTargetRules } from "./pg-target-rules.ts";
import { poolRules } from "./pool-rules.ts";
import { resourceRules } from "./resource-rules.ts";
import { spaceRules } from "./space-rules.ts";
import { storeRules } from "./store-rules.ts";
import { stretchRules } from "./stretch-rules.ts";
import { versionRules } from "./version-rules.ts";

/** All hazards by their codes. The operator and the commands have no others. */
export const hazardRules = {
  ...overrideRules,
  ...versionRules,
  ...permissionRules,
  ...clusterRules,
  ...keyRules,
  ...mountRules,
  ...stretchRules,
  ...deviceRules,
  ...resourceRules,
  ...pgTargetRules,
  ...nodeRules,
  ...spaceRules,
  ...poolRules,
  ...minSizeRules,
  ...nfsRules,
  ...storeRules,
  ...classRules,
} as const;

export type HazardCode = keyof typeof hazardRules;

/** A hazard of one object. */
export interface Hazard extends HazardFinding, Pick<HazardRule, "level" | "needs"> {
  readonly code: HazardCode;
  /** Whether an annotation accepts it by its code alone. */
  readonly isHidden: boolean;
}

/** Its value lists the hazards that the user accepts, as `CODE` or `CODE=CAUSE`, with commas. */
export const acceptAnnotation = "ceph.rook.io/accept-hazards";

/** The words in the annotation of this object. */
export function acceptedBy(object: KubeObject | undefined): string[] {
  return object?.metadata.annotations?.[acceptAnnotation]?.split(/[\s,]+/) ?? [];
}

/**
 * The hazards of an object of any kind, without those that its annotation or that of its
 * CephCluster accepts.
 */
export function findHazards(object: KubeObject, facts: HazardFacts): Hazard[] {
  return findWithHidden(object, facts).filter(({ isHidden }) => !isHidden);
}

/**
 * Like `findHazards`, but it keeps those that are accepted by their code alone, which the user may
 * never have seen. With `isPartial`, as for a patch, only rules for single fields apply.
 */
export function findWithHidden(
  object: KubeObject,
  facts: HazardFacts,
  isPartial = false,
): Hazard[] {
  // charts fill in the settings for daemons, which an external cluster does not have
  if (object.kind === CephCluster.kind && isExternal(object as CephCluster)) return [];
  const accepted = [object, facts.cluster].flatMap(acceptedBy);
  const rules = Object.entries(hazardRules) as [HazardCode, HazardRule][];
  return rules.flatMap(([code, { kinds, under, level, needs, find }]) => {
    const applies =
      kinds.includes(object.kind ?? "") &&
      (under === "both" || under === facts.operator) &&
      (needs === "field" || !isPartial);
    if (!applies) return [];
    return find(object, facts).flatMap((found) => {
      const how = howAccepted({ code, cause: found.cause }, accepted);
      return how === "byCause" ? [] : { ...found, code, level, needs, isHidden: how === "byCode" };
    });
  });
}

/** A hazard as an object's status has it. A warning ends with the code that accepts it. */
export function sayHazard({ code, cause, level, message }: Hazard): string {
  return level === "warning" ? `${message} [${acceptanceOf({ code, cause })}]` : message;
}
