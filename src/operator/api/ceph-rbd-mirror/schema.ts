import { z } from "zod";
import type { CrdDefinition } from "../crd/crd.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, texts } from "../shared/fields.ts";
import { keptStatusFields } from "../shared/kept-status-schema.ts";
import { podSettingsFields } from "../shared/pod-settings-schema.ts";

/** The spec of a CephRBDMirror, with Rook's field names. */
export const rbdMirrorSpec = z
  .object({
    count: z
      .int()
      .meta({ minimum: 1 })
      .describe("Number of rbd-mirror daemons. Each daemon copies a share of the images.")
      .meta(acts("fixed")),
    peers: z
      .object({
        secretNames: texts(
          "Names of Secrets with a peer's bootstrap token (`token`) and a mirrored pool (`pool`).",
        ),
      })
      .describe(
        "Deprecated; use `mirroring.peers` of a CephBlockPool. If you remove a peer here, it remains a peer in Ceph.",
      )
      .nullable()
      .optional()
      .meta(acts("kept")),
    ...podSettingsFields("daemons"),
  })
  .describe("Desired state of the rbd-mirror daemons.");

/** The status of a CephRBDMirror; only the operator writes it. */
export const rbdMirrorStatus = z
  .object({ ...childStatusFields, cephx: keptStatusFields.cephx })
  .describe("Observed state of the rbd-mirror daemons. Only the operator writes it.");

/** The CustomResourceDefinition of CephRBDMirror. */
export const rbdMirrorCrd: Readonly<CrdDefinition> = {
  kind: "CephRBDMirror",
  plural: "cephrbdmirrors",
  shortNames: ["cephrbdm"],
  description: "The daemons that copy mirrored RBD images from peer clusters.",
  spec: rbdMirrorSpec,
  status: rbdMirrorStatus,
};
