import { z } from "zod";
import type { Volume } from "../../../library/kube/index.ts";
import { placement, resources, secretKey } from "../shared/common.ts";
import { acts, flag, oneOf, text, textMap, whole } from "../shared/fields.ts";
import { anySchema } from "../shared/kubernetes-schemas.ts";

const volumeMount = z.object({
  subPath: z
    .string()
    .meta({ minLength: 1, pattern: "^[^:]+$" })
    .describe("Folder below /var/rgw at which the volume is mounted."),
  volumeSource: z
    .custom<Omit<Volume, "name">>(() => true)
    .meta(anySchema)
    .describe(
      "The volume, as in a Pod: secret, configMap, projected, hostPath, emptyDir or persistentVolumeClaim.",
    ),
});

/** `spec.gateway` of a CephObjectStore, with Rook's field names. */
export const gateway = z
  .object({
    port: whole("Port of the Service for HTTP; 0 disables HTTP.", { format: "int32" }),
    securePort: whole("Port of the Service for HTTPS. It requires a certificate.", {
      minimum: 0,
      maximum: 65_535,
      format: "int32",
    }).nullable(),
    sslCertificateRef: text(
      "Secret with the certificate. Either it has the type `kubernetes.io/tls`, or its entry `cert` contains the private key, the certificate and the chain in PEM format.",
    ).nullable(),
    caBundleRef: text(
      "Secret with the CA certificates that the RGWs trust when they call other servers. The certificates must be in its entry `cabundle`.",
    ).nullable(),
    instances: whole("Number of RGW Pods. Defaults to 1.", { format: "int32" }).nullable(),
    placement: placement.describe("Scheduling constraints of the RGWs.").nullable().optional(),
    resources: resources.describe("Requests and limits of each RGW.").nullable().optional(),
    annotations: textMap("Annotations of the RGW Pods."),
    labels: textMap("Labels of the RGW Pods."),
    priorityClassName: text("Priority class of the RGW Pods."),
    hostNetwork: flag(
      "Run the RGWs on the network of their nodes. Defaults to the CephCluster's network.",
    ).nullable(),
    service: z
      .object({
        annotations: textMap("Annotations of the Service."),
        labels: textMap("Labels of the Service."),
        trafficDistribution: oneOf(
          ["PreferClose", "PreferSameZone", "PreferSameNode"],
          "Lead clients to an RGW in their zone or on their node. PreferClose requires Kubernetes 1.31, and the others 1.34.",
        ),
      })
      .describe("The Service in front of the RGWs.")
      .nullable()
      .optional(),
    dashboardEnabled: flag("Let Ceph's dashboard manage this store. Defaults to true.").nullable(),
    disableMultisiteSyncTraffic: flag(
      "Use these RGWs only for clients. The RGWs of another store must then replicate the zone.",
    ),
    externalRgwEndpoints: z
      .array(
        z.object({
          ip: text("IP address of an RGW."),
          hostname: text("DNS name of an RGW; it takes precedence over ip."),
        }),
      )
      .describe(
        "RGWs that run elsewhere. If you set this field, the operator creates neither pools nor Pods, and uses the first endpoint.",
      )
      .nullable()
      .optional(),
    rgwConfig: textMap(
      "Ceph options of the RGWs, stored in Ceph's configuration. Most take effect without a restart.",
    ).meta({
      onRemoval: "reported",
    }),
    rgwConfigFromSecret: z
      .record(z.string(), secretKey)
      .describe("Like `rgwConfig`, but the values come from Secrets.")
      .nullable()
      .optional()
      .meta({ onRemoval: "reported" }),
    rgwCommandFlags: textMap(
      "Ceph options on the command line of the RGWs. A change restarts them.",
    ),
    additionalVolumeMounts: z
      .array(volumeMount)
      .describe("Additional volumes for the RGWs, with files that their options refer to.")
      .optional(),
    opsLogSidecar: z
      .object({ resources: resources.describe("Requests and limits of the container.").optional() })
      .describe(
        "Add a container `ops-log`, which prints a line of JSON for each request, without the signatures of presigned URLs.",
      )
      .nullable()
      .optional(),
    readAffinity: z
      .object({
        type: z
          .enum(["localize", "balance", "default"])
          .describe("The nearest OSD (localize), any OSD (balance), or the primary (default)."),
      })
      .describe("The OSD from which an RGW reads. Requires Ceph 20.")
      .optional(),
  })
  .describe("The RGWs (RADOS gateways).")
  .nullable()
  .optional()
  .meta(acts("reset"));
