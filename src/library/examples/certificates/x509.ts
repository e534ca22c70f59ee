// @peculiar/x509 needs this polyfill while it loads
import "reflect-metadata";
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  subtle,
  X509Certificate,
} from "node:crypto";
import * as x509 from "@peculiar/x509";
import { TerminalError } from "jackdaw/runtime";

const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;

/**
 * A new private key. Keys, requests and certificates are in PEM format, and times in milliseconds
 * since 1970.
 */
export function createKey(): string {
  return generateKeyPairSync("ec", algorithm).privateKey.export({ type: "pkcs8", format: "pem" });
}

/** What a certificate says; undefined if it cannot be read, or belongs to another key. */
export function readCertificate(
  pem: string,
  key: string,
): { dnsNames: string[]; notBefore: number; notAfter: number } | undefined {
  try {
    const found = new X509Certificate(pem);
    const dnsNames = (found.subjectAltName ?? "")
      .split(", ")
      .map((each) => each.replace(/^DNS:/, ""));
    const notBefore = Date.parse(found.validFrom);
    const notAfter = Date.parse(found.validTo);
    return found.checkPrivateKey(createPrivateKey(key))
      ? { dnsNames, notBefore, notAfter }
      : undefined;
  } catch {
    return undefined;
  }
}

export async function createAuthority(key: string, name: string, now: number): Promise<string> {
  const extensions = [
    new x509.BasicConstraintsExtension(true, 0, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
  ];
  const keys = await importKeys(key);
  const made = await x509.X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [name.slice(0, 64)] }],
    notBefore: new Date(now),
    notAfter: new Date(now + 3650 * 86_400_000),
    extensions: [...extensions, await x509.SubjectKeyIdentifierExtension.create(keys.publicKey)],
    keys,
  });
  return `${made.toString()}\n`;
}

export async function createRequest(key: string, dnsNames: readonly string[]): Promise<string> {
  // without a subject, the names must be a critical extension
  const extensions = [
    new x509.SubjectAlternativeNameExtension(
      dnsNames.map((value) => ({ type: "dns" as const, value })),
      true,
    ),
  ];
  const made = await x509.Pkcs10CertificateRequestGenerator.create({
    keys: await importKeys(key),
    signingAlgorithm: algorithm,
    extensions,
  });
  return made.toString();
}

/** Takes only the key and the names from the request, so that it cannot ask to be an authority. */
export async function sign(
  pem: string,
  ca: { key: string; certificate: string },
  from: number,
  seconds: number,
): Promise<string> {
  const request = await readRequest(pem).catch(() => undefined);
  if (request === undefined)
    throw new TerminalError("spec.request is no signed PKCS #10 request in PEM format.", {
      reason: "InvalidSpec",
    });
  const authority = new x509.X509Certificate(ca.certificate);
  const made = await x509.X509CertificateGenerator.create({
    issuer: authority.subjectName,
    notBefore: new Date(from),
    notAfter: new Date(from + seconds * 1000),
    publicKey: request.publicKey,
    signingKey: (await importKeys(ca.key)).privateKey,
    extensions: [
      ...request.getExtensions("2.5.29.17"),
      await x509.AuthorityKeyIdentifierExtension.create(authority.publicKey),
    ],
  });
  return `${made.toString()}\n`;
}

async function readRequest(pem: string) {
  const request = new x509.Pkcs10CertificateRequest(pem);
  return (await request.verify()) ? request : undefined;
}

async function importKeys(pem: string) {
  const privateKey = await subtle.importKey(
    "jwk",
    createPrivateKey(pem).export({ format: "jwk" }),
    algorithm,
    false,
    ["sign"],
  );
  const publicKey = await subtle.importKey(
    "jwk",
    createPublicKey(pem).export({ format: "jwk" }),
    algorithm,
    true,
    ["verify"],
  );
  return { privateKey, publicKey };
}
