import { z } from "zod";
import { type CrdDefinition, column, messageColumn, readyColumn } from "../crd/crd.ts";
import { probeSettings } from "../shared/common.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import {
  acts,
  flag,
  keepsUnknown,
  obsolete,
  rules,
  text,
  textMap,
  texts,
  whole,
} from "../shared/fields.ts";
import { keptStatusFields } from "../shared/kept-status-schema.ts";
import { poolFields } from "../shared/pool-schema.ts";
import { sharedPools } from "../shared/shared-pools-schema.ts";
import { gateway } from "./gateway-schema.ts";

const rgwPool = z.object({
  ...poolFields,
  application: poolFields.application
    .meta({ support: "none", usual: "rgw" })
    .describe("No effect: these pools always have the application `rgw`."),
});

const keystone = z.object({
  url: z.string().describe("URL of Keystone.").meta(acts("reported")),
  serviceUserSecretName: z
    .string()
    .describe(
      "Secret with the credentials that the RGWs use to call Keystone. Its entries are OpenStack variables, such as `OS_USERNAME` and `OS_PASSWORD`.",
    )
    .meta(acts("reported")),
  acceptedRoles: z
    .array(z.string())
    .describe("Roles whose users may send requests.")
    .meta(acts("reported")),
  implicitTenants: text("Give each new user a tenant of its own: true, false, swift or s3.").meta(
    acts("reported"),
  ),
  tokenCacheSize: whole("Number of tokens that each RGW caches.").nullable().meta(acts("reported")),
  revocationInterval: whole("No effect; Ceph has no such option anymore.")
    .nullable()
    .meta(obsolete),
});

const protocols = z.object({
  enableAPIs: z
    .array(
      z.enum(["s3", "s3website", "swift", "swift_auth", "admin", "sts", "iam", "notifications"]),
    )
    .describe(
      "The APIs that the RGWs serve. Defaults to all. CephObjectStoreUsers and bucket claims require the API `admin`.",
    )
    .nullable()
    .optional()
    .meta(acts("reset")),
  s3: z
    .object({
      enabled: flag("Deprecated; use `enableAPIs` instead.").nullable().meta(acts("reset")),
      authUseKeystone: flag("Let Keystone check the keys of S3 requests.")
        .nullable()
        .meta(acts("reported")),
    })
    .describe("Settings of S3.")
    .nullable()
    .optional(),
  swift: z
    .object({
      accountInUrl: flag("The URLs of Swift contain the account.").nullable(),
      urlPrefix: text(
        "First part of the path of Swift's URLs. Defaults to swift; `/` disables S3.",
      ).nullable(),
      versioningEnabled: flag("Enable Swift's versions of objects.").nullable(),
    })
    .describe("Settings of Swift.")
    .nullable()
    .optional()
    .meta(acts("reported")),
});

const vault = (description: string) =>
  z
    .object({
      connectionDetails: textMap(
        "Connection settings: KMS_PROVIDER (vault), VAULT_ADDR, VAULT_SECRET_ENGINE, VAULT_BACKEND_PATH …",
      ),
      tokenSecretName: text("Secret whose key `token` has the token for Vault."),
    })
    .describe(description)
    .nullable()
    .optional()
    .meta(acts("reset"));

const tlsNames = (description: string) =>
  z.array(z.string()).max(1000).describe(description).optional().meta(acts("reset"));

const security = z.object({
  kms: vault("The Vault server with the keys that clients specify in their requests (SSE-KMS)."),
  s3: vault("The Vault in which the RGWs manage keys themselves (SSE-S3)."),
  keyRotation: z
    .object({
      enabled: z.boolean().describe("No effect.").default(false),
      schedule: text("No effect."),
    })
    .describe("No effect; accepted for compatibility with Rook.")
    .nullable()
    .optional()
    .meta(obsolete),
  sslOptions: z
    .object({
      defaultWorkarounds: flag("Work around known faults of TLS clients."),
      noCompression: flag("Disable the compression of TLS."),
      singleDiffieHellmanUse: flag("Create a new Diffie-Hellman key for each connection."),
      sslv2: flag("Allow SSL 2."),
      sslv3: flag("Allow SSL 3."),
      tlsv1_0: flag("Allow TLS 1.0."),
      tlsv1_1: flag("Allow TLS 1.1."),
      tlsv1_2: flag("Allow TLS 1.2. Defaults to true."),
    })
    .describe("Options of TLS.")
    .optional()
    .meta(acts("reset")),
  ciphers: tlsNames("Ciphers for TLS 1.2 and earlier, by OpenSSL's names."),
  cipherSuites: tlsNames("Cipher suites for TLS 1.3."),
  tlsGroups: tlsNames("Groups for the key exchange of TLS."),
});

const hosting = z.object({
  advertiseEndpoint: z
    .object({
      dnsName: z.string().min(1).describe("DNS name of the endpoint."),
      port: z
        .int()
        .meta({ minimum: 1, maximum: 65_535, format: "int32" })
        .describe("Port of the endpoint."),
      useTls: z.boolean().describe("Whether the endpoint uses HTTPS."),
    })
    .describe("The endpoint that users, claims and other zones get. Defaults to the Service.")
    .nullable()
    .optional(),
  dnsNames: texts(
    "Further DNS names of the store. Clients may put a bucket's name before each: `<bucket>.<name>`.",
  ),
});

/** The spec of a CephObjectStore, with Rook's field names. */
export const objectStoreSpec = z
  .object({
    metadataPool: rgwPool
      .describe("Settings of the pools for metadata and indexes. They must be replicated.")
      .nullable()
      .optional(),
    dataPool: rgwPool
      .describe(
        "Settings of the pool for the objects. Without replicated and erasureCoded, a new pool gets three replicas, and an existing pool keeps its type and size.",
      )
      .nullable()
      .optional(),
    sharedPools,
    preservePoolsOnDelete: flag("Deleting the CephObjectStore keeps its pools.").meta(
      acts("reset"),
    ),
    gateway,
    protocols: protocols.describe("The APIs of the RGWs.").optional(),
    auth: z
      .object({
        keystone: keystone.describe("Authentication by OpenStack Keystone.").nullable().optional(),
      })
      .describe("Authentication in addition to RGW's own users.")
      .optional(),
    zone: z
      .object({ name: z.string().describe("Name of a CephObjectZone in this namespace.") })
      .describe(
        "The multisite zone that the RGWs serve. If you set this field, the pools belong to the CephObjectZone.",
      )
      .nullable()
      .optional()
      .meta(acts("reset")),
    healthCheck: z
      .object({
        startupProbe: probeSettings
          .describe("Startup probe of the RGWs.")
          .optional()
          .meta(acts("reset")),
        readinessProbe: probeSettings
          .describe("Readiness probe of the RGWs.")
          .optional()
          .meta(acts("reset"))
          .meta(keepsUnknown),
      })
      .describe("Probes of the RGWs.")
      .nullable()
      .optional(),
    security: security.describe("Encryption of objects and connections.").nullable().optional(),
    allowUsersInNamespaces: texts(
      "Other namespaces whose CephObjectStoreUsers may use this store; `*` allows all.",
    ).meta(acts("reset")),
    hosting: hosting.describe("DNS names of the store.").nullable().optional().meta(acts("reset")),
    defaultRealm: flag(
      "Make the store's realm the default realm in Ceph. `radosgw-admin` uses the default realm if you specify none.",
    ).meta(acts("kept")),
  })
  .meta(
    rules({
      rule: "!(has(self.defaultRealm) && self.defaultRealm && has(self.zone) && size(self.zone.name) > 0)",
      message: "defaultRealm cannot be used with zone.name; set it in the CephObjectRealm",
    }),
  )
  .describe("Desired state of the object store.");

/** The status of a CephObjectStore; only the operator writes it. */
export const objectStoreStatus = z
  .object({
    ...childStatusFields,
    cephx: keptStatusFields.cephx,
    message: text("Not written; accepted for compatibility with Rook."),
    info: textMap(
      "URLs of the store: `endpoint`, and `secureEndpoint` if it has both HTTP and HTTPS.",
    ),
    endpoints: z
      .object({
        insecure: texts("URLs with HTTP.").nullable(),
        secure: texts("URLs with HTTPS.").nullable(),
      })
      .describe("All URLs of the store.")
      .optional(),
    replicas: whole("Number of RGW Pods.", { format: "int32" }),
    selector: text("Label selector of the RGW Pods, for autoscalers."),
  })
  .describe("Observed state of the object store. Only the operator writes it.");

/** The CustomResourceDefinition of CephObjectStore. */
export const objectStoreCrd: Readonly<CrdDefinition> = {
  kind: "CephObjectStore",
  plural: "cephobjectstores",
  shortNames: ["cephos"],
  description: "An object store for S3 and Swift, with its pools and RGWs.",
  columns: [
    column("Phase", "string", ".status.phase"),
    column("Endpoint", "string", ".status.info.endpoint"),
    column("SecureEndpoint", "string", ".status.info.secureEndpoint"),
    column("Age", "date", ".metadata.creationTimestamp"),
    readyColumn,
    messageColumn,
  ],
  scale: {
    specReplicasPath: ".spec.gateway.instances",
    statusReplicasPath: ".status.replicas",
    labelSelectorPath: ".status.selector",
  },
  spec: objectStoreSpec,
  status: objectStoreStatus,
};
