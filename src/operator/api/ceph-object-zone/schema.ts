import { z } from "zod";
import type { CrdDefinition } from "../crd/crd.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, texts } from "../shared/fields.ts";
import { poolFields } from "../shared/pool-schema.ts";
import { sharedPools } from "../shared/shared-pools-schema.ts";

const pool = (description: string) =>
  z
    .object({
      ...poolFields,
      application: poolFields.application
        .meta({ support: "none", usual: "rgw" })
        .describe("No effect: these pools always have the application `rgw`."),
    })
    .describe(description)
    .nullable()
    .optional();

/** The spec of a CephObjectZone, with Rook's field names. */
export const zoneSpec = z
  .object({
    zoneGroup: z
      .string()
      .describe("Name of the CephObjectZoneGroup in the same namespace.")
      .meta(acts("fixed")),
    metadataPool: pool(
      "Settings of the pools for metadata and the indexes of buckets. They must be replicated.",
    ),
    dataPool: pool(
      "Settings of the pool for the objects. Without replicated and erasureCoded, a new pool gets three replicas, and an existing pool keeps its type and size.",
    ),
    sharedPools,
    customEndpoints: texts(
      "URLs at which other zones reach this one, such as a load balancer's. Defaults to the endpoints of its CephObjectStores.",
    )
      .nullable()
      .meta(acts("reset")),
    preservePoolsOnDelete: z
      .boolean()
      .describe("Keep the zone's pools, with all their data, when the zone is deleted.")
      .default(true)
      .meta(acts("reset")),
  })
  .describe("Desired state of the zone.");

/** The status of a CephObjectZone; only the operator writes it. */
export const zoneStatus = z
  .object(childStatusFields)
  .describe("Observed state of the zone. Only the operator writes it.");

/** The CustomResourceDefinition of CephObjectZone. */
export const zoneCrd: Readonly<CrdDefinition> = {
  kind: "CephObjectZone",
  plural: "cephobjectzones",
  shortNames: ["cephoz"],
  description:
    "A zone of RGW: the pools in which one Ceph cluster stores its copy of a zonegroup's objects.",
  spec: zoneSpec,
  status: zoneStatus,
};
