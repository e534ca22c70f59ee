import { z } from "zod";
import type { CrdDefinition } from "../crd/crd.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, flag, textLike } from "../shared/fields.ts";

/** The spec of a CephObjectRealm, with Rook's field names. */
export const realmSpec = z
  .object({
    pull: z
      .object({
        endpoint: textLike(
          "^https*://",
          "URL of a gateway of the realm's master zone, such as `http://10.2.0.7:80`.",
        ).meta(acts("kept")),
      })
      .describe(
        "Pull the realm from another Ceph cluster, with the keys in the Secret `<name>-keys`, instead of creating it.",
      )
      .optional(),
    defaultRealm: flag(
      "Make this realm the default. `radosgw-admin` uses the default realm if you omit `--rgw-realm`.",
    ).meta(acts("kept")),
  })
  .describe("Desired state of the realm.")
  .default({});

/** The status of a CephObjectRealm; only the operator writes it. */
export const realmStatus = z
  .object(childStatusFields)
  .describe("Observed state of the realm. Only the operator writes it.");

/** The CustomResourceDefinition of CephObjectRealm. */
export const realmCrd: Readonly<CrdDefinition> = {
  kind: "CephObjectRealm",
  plural: "cephobjectrealms",
  shortNames: ["cephor"],
  description:
    "A realm of RGW: a set of users and buckets that the zones of several Ceph clusters can share.",
  spec: realmSpec,
  status: realmStatus,
};
