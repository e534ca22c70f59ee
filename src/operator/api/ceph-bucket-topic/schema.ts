import { z } from "zod";
import type { CrdDefinition } from "../crd/crd.ts";
import { secretKey } from "../shared/common.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, flag, text } from "../shared/fields.ts";
import { fixed } from "../shared/fixed.ts";

const uri = (example: string) =>
  z.string().min(1).describe(`URI of the server, such as \`${example}\`.`);

const disableVerifySSL = z.boolean().describe("Do not check the server's certificate.").optional();

const http = z.object({
  uri: uri("http://events.my-app.svc:8080"),
  disableVerifySSL,
  sendCloudEvents: flag("Add the headers of CloudEvents."),
});

const amqp = z.object({
  uri: uri("amqp://rabbitmq.my-app.svc:5672"),
  exchange: z.string().min(1).describe("Name of an existing exchange."),
  ackLevel: z
    .enum(["none", "broker", "routable", "routeable"])
    .describe(
      "When a message counts as delivered: once sent, once the broker has it, or once the broker can route it to a consumer.",
    )
    .default("broker"),
  disableVerifySSL,
});

const kafka = z.object({
  uri: uri("kafka://kafka.my-app.svc:9092"),
  useSSL: flag("Connect with TLS."),
  disableVerifySSL,
  ackLevel: z
    .enum(["none", "broker"])
    .describe("When a message counts as delivered: once sent, or once the broker has it.")
    .default("broker"),
  mechanism: z
    .enum(["PLAIN", "SCRAM-SHA-512", "SCRAM-SHA-256", "GSSAPI", "OAUTHBEARER"])
    .describe("SASL mechanism for the user and password.")
    .default("PLAIN"),
  userSecretRef: secretKey.describe("The user, from a Secret in the topic's namespace.").optional(),
  passwordSecretRef: secretKey
    .describe("The password, from a Secret in the topic's namespace.")
    .optional(),
});

/** The spec of a CephBucketTopic, with Rook's field names. */
export const topicSpec = z
  .object({
    objectStoreName: fixed("objectStoreName", { minLength: 1 })
      .describe("Name of the CephObjectStore.")
      .meta(acts("fixed")),
    objectStoreNamespace: fixed("objectStoreNamespace", { minLength: 1 })
      .describe("Namespace of the CephObjectStore.")
      .meta(acts("fixed")),
    opaqueData: text("Text that each notification contains.").meta(acts("reset")),
    persistent: flag(
      "Queue notifications in Ceph and retry them. Otherwise, RGW tries to deliver each notification once, and the S3 request waits for that attempt.",
    ).meta(acts("reset")),
    endpoint: z
      .object({
        http: http.describe("Send notifications with POST.").optional(),
        amqp: amqp
          .describe(
            "Send notifications to an AMQP 0.9.1 broker, with the topic's name as the routing key.",
          )
          .optional(),
        kafka: kafka.describe("Send notifications to the Kafka topic of the same name.").optional(),
      })
      .describe("The destination of the notifications. Set exactly one of its fields.")
      .meta(acts("reset")),
  })
  .describe("Desired state of the topic.");

/** The status of a CephBucketTopic; only the operator writes it. */
export const topicStatus = z
  .object({
    ...childStatusFields,
    ARN: text("The topic's ARN, by which S3 clients name it.").nullable(),
    secrets: z
      .array(
        z.object({
          name: text("Name."),
          namespace: text("Namespace."),
          uid: text("UID."),
          resourceVersion: text("Version."),
        }),
      )
      .describe("The Secrets from which the topic has its user and password.")
      .optional(),
  })
  .describe("Observed state of the topic. Only the operator writes it.");

/** The CustomResourceDefinition of CephBucketTopic. */
export const topicCrd: Readonly<CrdDefinition> = {
  kind: "CephBucketTopic",
  plural: "cephbuckettopics",
  shortNames: ["cephbt"],
  description: "A destination for the notifications of buckets.",
  spec: topicSpec,
  status: topicStatus,
};
