import { X509Certificate } from "node:crypto";
import { type KubeReader, Secret, secretText } from "../../../library/kube/index.ts";
import type { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { tlsSecretOf } from "../../api/ceph-object-store/endpoints.ts";
import { isTrue } from "../../api/shared/is-true.ts";
import { asWarning } from "../../reconciler/pass/findings.ts";
import { blocked, done, recheck } from "../../reconciler/pass/outcome.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import { type CertificateSource, explainStore } from "./explain.ts";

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
  const expiry = found && expiryOf(found, now);
  if (found === undefined || expiry === undefined) return { outcome: done };
  const message = explainStore(store, { type: "certificateEnds", ...found, ...expiry });
  if (expiry.stopsClients)
    return { outcome: blocked("CertificateExpired", message, recheck.repair) };
  return { outcome: done, findings: [asWarning(message)] };
}

/** Undefined unless the certificate has expired, or soon will. */
export function expiryOf(
  { from, until, isChecked }: StoreCertificate,
  now: number,
): { readonly hasExpired: boolean; readonly stopsClients: boolean } | undefined {
  if (until - now > Math.min(noticeMs, (until - from) / 6)) return undefined;
  const hasExpired = until < now;
  return { hasExpired, stopsClients: hasExpired && isChecked };
}

/** The certificate of a store's RGWs, without its key. */
export interface StoreCertificate extends CertificateSource {
  /** False if the operator is told not to check it. Clients are then unlikely to. */
  readonly isChecked: boolean;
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
      secret: name,
      secretType: secret.type,
      managedBy: secret.metadata.annotations?.["cert-manager.io/certificate-name"],
      isChecked: !isTrue(secretText(secret, "insecureSkipVerify")),
      isPair: pair !== undefined,
      from: Date.parse(validFrom),
      until: Date.parse(validTo),
    };
  } catch {
    return undefined;
  }
}
