import { X509Certificate } from "node:crypto";
import type { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { tlsSecretOf } from "../../api/ceph-object-store/endpoints.ts";
import { isTrue } from "../../api/shared/is-true.ts";
import { type KubeReader, Secret, secretText } from "../../kube/index.ts";
import { blocked, done, recheck } from "../../reconcile/pass/outcome.ts";
import type { StepResult } from "../../reconcile/pass/steps.ts";
import { explainStore } from "./explain.ts";

/**
 * The longest notice of an expiry, in milliseconds. A short-lived certificate gets a sixth of its
 * life: cert-manager renews it at a third.
 */
const noticeMs = 14 * 86_400_000;

/**
 * Reports a certificate of the RGWs that has expired or soon will. It only reports, so the RGWs
 * still get the next one. Call it after `readSecrets` has accepted the Secret.
 */
export async function checkCertificate(
  kube: KubeReader,
  store: CephObjectStore,
  now: number,
): Promise<StepResult<never, "CertificateExpired">> {
  const found = await readCertificate(kube, store);
  if (found === undefined) return { outcome: done };
  const { name, secret, isPair, from, until } = found;
  if (until - now > Math.min(noticeMs, (until - from) / 6)) return { outcome: done };
  const hasExpired = until < now;
  const message = explainStore(store, {
    type: "certificateEnds",
    secret: name,
    secretType: secret.type,
    isPair,
    until,
    hasExpired,
  });
  // where the operator is told not to check the certificate, clients are unlikely to
  const isChecked = !isTrue(secretText(secret, "insecureSkipVerify"));
  if (hasExpired && isChecked)
    return { outcome: blocked("CertificateExpired", message, recheck.repair) };
  return { outcome: done, warnings: [message] };
}

/** The certificate of a store's RGWs. */
interface StoreCertificate {
  /** Of its Secret. */
  readonly name: string;
  readonly secret: Secret;
  /** Whether the Secret has `tls.crt`, and not `cert`. */
  readonly isPair: boolean;
  /** Its validity, in milliseconds since 1970. */
  readonly from: number;
  readonly until: number;
}

/**
 * Undefined if the store has no certificate, or if its Secret contains none; `readSecrets` reports
 * that.
 */
export async function readCertificate(
  kube: Pick<KubeReader, "get">,
  store: CephObjectStore,
): Promise<StoreCertificate | undefined> {
  const name = tlsSecretOf(store);
  const secret =
    name === undefined
      ? undefined
      : await kube.get(Secret, { namespace: store.metadata.namespace, name });
  if (name === undefined || secret === undefined) return undefined;
  const pair = secretText(secret, "tls.crt");
  try {
    const { validFrom, validTo } = new X509Certificate(pair ?? secretText(secret, "cert") ?? "");
    return {
      name,
      secret,
      isPair: pair !== undefined,
      from: Date.parse(validFrom),
      until: Date.parse(validTo),
    };
  } catch {
    return undefined;
  }
}
