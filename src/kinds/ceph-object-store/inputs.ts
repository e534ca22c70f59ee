import { createHash, createPrivateKey, X509Certificate } from "node:crypto";
import { type CephObjectStore, gatewayOf } from "../../api/ceph-object-store/ceph-object-store.ts";
import { tlsSecretOf } from "../../api/ceph-object-store/endpoints.ts";
import { type Vault, vaultsOf } from "../../api/ceph-object-store/vault.ts";
import { type KubeReader, Secret } from "../../kube/index.ts";
import { secretText } from "../../rgw/find-gateway.ts";

/** A Secret that a field of the spec names and that cannot be used. */
export interface SecretProblem {
  readonly field: string;
  readonly secret: string;
  /** What it has to contain; undefined if it does not exist. */
  readonly lacks: string | undefined;
}

/** What the RGWs get from the Secrets that the spec names. */
export interface SecretInputs {
  /** Ceph options with values from Secrets. */
  readonly options: Readonly<Record<string, string>>;
  /** Changes with the files that an RGW reads only when it starts: certificates and tokens. Empty without any. */
  readonly filesHash: string;
  readonly problems: readonly SecretProblem[];
}

/** The files that a Vault needs: the field that names each Secret, its key, and the name of the file. */
export function vaultFilesOf({ use, details, tokenSecret }: Vault) {
  const ofTls = (name: string) => ({ field: `security.${use}.connectionDetails.${name}`, secret: details[name] });
  return [
    { field: `security.${use}.tokenSecretName`, secret: tokenSecret, key: "token", file: "vault.token", option: "token_file" },
    { ...ofTls("VAULT_CACERT"), key: "cert", file: "vault.ca", option: "ssl_cacert" },
    { ...ofTls("VAULT_CLIENT_CERT"), key: "cert", file: "vault.crt", option: "ssl_clientcert" },
    { ...ofTls("VAULT_CLIENT_KEY"), key: "key", file: "vault.key", option: "ssl_clientkey" },
  ].flatMap(({ secret, ...rest }) => (secret ? [{ secret, ...rest }] : []));
}

/** The Ceph options for each variable in the Secret of Keystone's service user. */
const keystoneOptions = {
  OS_USERNAME: "rgw_keystone_admin_user",
  OS_PASSWORD: "rgw_keystone_admin_password",
  OS_PROJECT_NAME: "rgw_keystone_admin_project",
  OS_PROJECT_DOMAIN_NAME: "rgw_keystone_admin_domain",
} as const;

/** Reads the Secrets that a store names. */
export async function readSecrets(kube: KubeReader, store: CephObjectStore): Promise<SecretInputs> {
  const namespace = store.metadata.namespace ?? "";
  const { caBundleRef, rgwConfigFromSecret } = gatewayOf(store);
  const problems: SecretProblem[] = [];
  const get = (name: string) => (name === "" ? undefined : kube.get(Secret, { namespace, name }));
  const read = async (field: string, secret: string, key: string, isOptional = false): Promise<string | undefined> => {
    const found = await get(secret);
    const text = secretText(found, key);
    const isKnown = found === undefined && problems.some((each) => each.field === field);
    if (text === undefined && !isOptional && !isKnown) problems.push({ field, secret, lacks: found && `the key ${key}` });
    return text;
  };

  const files: (string | undefined)[] = [];
  const tls = tlsSecretOf(store);
  if (tls !== undefined) {
    const found = await get(tls);
    const [pair, bundle] = [secretText(found, "tls.crt"), secretText(found, "cert")];
    const [cert, key] = pair === undefined ? [bundle, bundle] : [pair, secretText(found, "tls.key")];
    const lacks = "a certificate and its own private key as PEM, in tls.crt and tls.key or both in cert";
    if (!isKeyPair(cert, key)) problems.push({ field: "gateway.sslCertificateRef", secret: tls, lacks: found && lacks });
    files.push(cert);
  }
  if (caBundleRef) files.push(await read("gateway.caBundleRef", caBundleRef, "cabundle"));
  for (const { field, secret, key } of vaultsOf(store).flatMap(vaultFilesOf)) files.push(await read(field, secret, key));

  const options: Record<string, string> = {};
  const keystone = store.spec.auth?.keystone?.serviceUserSecretName;
  if (keystone !== undefined) {
    const field = "auth.keystone.serviceUserSecretName";
    for (const [key, option] of Object.entries(keystoneOptions)) options[option] = (await read(field, keystone, key))?.trimEnd() ?? "";
    const lacks = keystoneLack(await get(keystone));
    if (lacks !== undefined) problems.push({ field, secret: keystone, lacks });
  }
  for (const [option, { name = "", key, optional }] of Object.entries(rgwConfigFromSecret ?? {})) {
    const value = await read(`gateway.rgwConfigFromSecret.${option}`, name, key, optional);
    if (value !== undefined) options[option] = value.trimEnd();
  }
  return { options, filesHash: files.length === 0 ? "" : hashOf(files), problems };
}

/** An RGW with any other certificate does not start. */
function isKeyPair(cert = "", key = ""): boolean {
  try {
    return new X509Certificate(cert).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}

/** What RGW requires of the variables that it has no option for. */
function keystoneLack(secret: Secret | undefined): string | undefined {
  const required = {
    OS_AUTH_TYPE: "password",
    OS_IDENTITY_API_VERSION: "3",
    OS_USER_DOMAIN_NAME: secretText(secret, "OS_PROJECT_DOMAIN_NAME")?.trim(),
  };
  const [key, value] =
    Object.entries(required).find(([name, wanted]) => wanted && (secretText(secret, name)?.trim() ?? wanted) !== wanted) ?? [];
  return key && `${key} with ${key === "OS_USER_DOMAIN_NAME" ? "the value of OS_PROJECT_DOMAIN_NAME" : `the value ${value}`}`;
}

/** A short hash of any JSON. */
export function hashOf(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 16);
}
