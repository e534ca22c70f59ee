import { X509Certificate } from "node:crypto";
import type { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { tlsSecretOf } from "../../api/ceph-object-store/endpoints.ts";
import { isTrue } from "../../api/shared/is-true.ts";
import { type KubeReader, Secret, secretText } from "../../kube/index.ts";
import { blocked, done, recheck } from "../../reconcile/pass/outcome.ts";
import type { StepResult } from "../../reconcile/pass/steps.ts";
import { explainStore } from "./explain.ts";

/** The longest notice of an expiry, in milliseconds. A short-lived certificate gets a sixth of its life: cert-manager renews it at a third. */
const noticeMs = 14 * 86_400_000;

/**
 * Reports a certificate of the RGWs that has expired or soon will. It only reports, so the RGWs still get the next one. Call it after
 * `readSecrets` has accepted the Secret.
 */
export async function checkCertificate(
  kube: KubeReader,
  store: CephObjectStore,
  now: number,
): Promise<StepResult<never, "CertificateExpired">> {
  const name = tlsSecretOf(store);
  const secret = name === undefined ? undefined : await kube.get(Secret, { namespace: store.metadata.namespace, name });
  const pair = secretText(secret, "tls.crt");
  const text = pair ?? secretText(secret, "cert");
  if (name === undefined || text === undefined) return { outcome: done };
  const { validFrom, validTo } = new X509Certificate(text);
  const [from, until] = [Date.parse(validFrom), Date.parse(validTo)];
  if (until - now > Math.min(noticeMs, (until - from) / 6)) return { outcome: done };
  const hasExpired = until < now;
  const isPair = pair !== undefined;
  const message = explainStore(store, { type: "certificateEnds", secret: name, secretType: secret?.type, isPair, until, hasExpired });
  // where the operator is told not to check the certificate, clients are unlikely to
  const isChecked = !isTrue(secretText(secret, "insecureSkipVerify"));
  if (hasExpired && isChecked) return { outcome: blocked("CertificateExpired", message, recheck.repair) };
  return { outcome: done, warnings: [message] };
}
