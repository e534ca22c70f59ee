import { z } from "zod";
import type { Volume } from "../../../library/kube/index.ts";
import type { CrdDefinition } from "../crd/crd.ts";
import { probeSettings, resources } from "../shared/common.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, obsolete, oneOf, port, text, whole } from "../shared/fields.ts";
import { keptStatusFields } from "../shared/kept-status-schema.ts";
import { anySchema } from "../shared/kubernetes-schemas.ts";
import { podSettingsFields } from "../shared/pod-settings-schema.ts";

const sources = [
  "configMap",
  "emptyDir",
  "hostPath",
  "persistentVolumeClaim",
  "projected",
  "secret",
] as const;

/** Kubernetes validates the source when the operator applies the Deployment. */
const volumeSource = z
  .custom<Pick<Volume, (typeof sources)[number]>>(() => true)
  .meta({
    type: "object",
    properties: Object.fromEntries(sources.map((name) => [name, anySchema])),
  })
  .describe("A volume as in a Pod, with exactly one source.");

const files = (description: string) =>
  z.object({ volumeSource: volumeSource.optional() }).describe(description).optional();

const sidecar = z
  .object({
    image: z.string().min(1).describe("Image with SSSD."),
    sssdConfigFile: files(
      "A volume with the file `sssd.conf`, which must have the mode 0600. Defaults to the image's file.",
    ),
    additionalFiles: z
      .array(
        z.object({
          subPath: z
            .string()
            .min(1)
            .regex(/^[^:]+$/)
            .describe("Directory below /etc/sssd/rook-additional."),
          volumeSource,
        }),
      )
      .describe("Further volumes of SSSD, such as certificates.")
      .optional(),
    resources: resources.describe("Requests and limits of SSSD.").optional(),
    debugLevel: whole("Log level of SSSD; 0 leaves it to sssd.conf.", { minimum: 0, maximum: 10 }),
  })
  .describe("Run SSSD in a container next to each server.")
  .optional();

const kerberos = z
  .object({
    principalName: z
      .string()
      .describe(
        "The service in the servers' principals. Clients ask for `<principalName>/<host>@<realm>`, where `<host>` is the name in their mount command.",
      )
      .default("nfs"),
    domainName: text("The domain by which the servers map names to ids (idmapd.conf)."),
    configFiles: files("A volume with Kerberos configuration files. krb5.conf includes them all."),
    keytabFile: files("A volume with the file `krb5.keytab`."),
  })
  .describe("Authentication of clients with Kerberos.")
  .nullable()
  .optional();

/** The spec of a CephNFS, with Rook's field names. */
export const nfsSpec = z
  .object({
    server: z
      .object({
        active: z
          .int()
          .describe("Number of NFS servers. Each has its own Service.")
          .meta(acts("fixed")),
        ...podSettingsFields("NFS servers"),
        logLevel: text(
          "Log level of NFS-Ganesha, such as NIV_EVENT or NIV_DEBUG. Defaults to NIV_INFO.",
        ),
        hostNetwork: z
          .boolean()
          .describe("Run the servers on the host network. Defaults to the CephCluster's network.")
          .nullable()
          .optional(),
        port: port("Port of the servers and their Services. Defaults to 2049.", 1).meta({
          format: "int32",
        }),
        image: z
          .string()
          .min(1)
          .max(1_572_864)
          .describe("Image with NFS-Ganesha. Defaults to the CephCluster's image.")
          .optional(),
        imagePullPolicy: oneOf(
          ["IfNotPresent", "Always", "Never", ""],
          "Pull policy of the image. Defaults to the CephCluster's setting.",
        ),
        livenessProbe: probeSettings.describe("Liveness probe of the servers.").optional(),
      })
      .describe("The NFS servers.")
      .meta(acts("reset")),
    security: z
      .object({
        sssd: z
          .object({ sidecar })
          .describe("Look up users and groups with SSSD, for example in LDAP.")
          .nullable()
          .optional(),
        kerberos,
      })
      .describe("Identities of NFS clients.")
      .nullable()
      .optional()
      .meta(acts("reset")),
    rados: z
      .object({
        pool: text("The pool is always `.nfs`."),
        namespace: text("The RADOS namespace always has the name of the CephNFS."),
      })
      .describe("No effect; accepted for compatibility with Rook.")
      .nullable()
      .optional()
      .meta(obsolete),
  })
  .describe("Desired state of the NFS servers.");

/** The status of a CephNFS; only the operator writes it. */
export const nfsStatus = z
  .object({ ...childStatusFields, cephx: keptStatusFields.cephx })
  .describe("Observed state of the NFS servers. Only the operator writes it.");

/** The CustomResourceDefinition of CephNFS. */
export const nfsCrd: Readonly<CrdDefinition> = {
  kind: "CephNFS",
  plural: "cephnfses",
  shortNames: ["nfs"],
  description: "NFS servers that export CephFS directories and buckets.",
  spec: nfsSpec,
  status: nfsStatus,
};
