import { createHash } from "node:crypto";
import { type KubeReader, type Secret, secretText } from "../../../library/kube/index.ts";
import { type CephObjectStore, gatewayOf } from "../../api/ceph-object-store/ceph-object-store.ts";
import { tlsSecretOf } from "../../api/ceph-object-store/endpoints.ts";
import { type Vault, vaultsOf } from "../../api/ceph-object-store/vault.ts";
import { type StepResult } from "../../reconciler/pass/steps.ts";
import { createSecretReader, isKeyPair } from "../../reconciler/read-secrets.ts";

/** What the RGWs get from the Secrets that the spec names. */
export interface SecretInputs {
  /** Ceph options with values from Secrets. */
  readonly options: Readonly<Record<string, string>>;
  /**
   * Changes with what an RGW reads only when it starts: certificates, tokens and its credentials for
   * Keystone. Empty without any.
   */
  readonly filesHash: string;
}

/**
 * The files that a Vault needs: the field that names each Secret, its key, and the name of the
 * file.
 */
export function vaultFilesOf({ use, details, tokenSecret }: Vault) {
  const ofTls = (name: string) => ({
    field: `security.${use}.connectionDetails.${name}`,
    secret: details[name],
  });
  return [
    {
      field: `security.${use}.tokenSecretName`,
      secret: tokenSecret,
      key: "token",
      file: "vault.token",
      option: "token_file",
    },
    { ...ofTls("VAULT_CACERT"), key: "cert", file: "vault.ca", option: "ssl_cacert" },
    { ...ofTls("VAULT_CLIENT_CERT"), key: "cert", file: "vault.crt", option: "ssl_clientcert" },
    { ...ofTls("VAULT_CLIENT_KEY"), key: "key", file: "vault.key", option: "ssl_clientkey" },
  ].flatMap(({ secret, ...rest }) => (secret ? [{ secret, ...rest }] : []));
}

/**
 * The RGWs read the password of Keystone's service user from a file, because Ceph would replace
 * words such as `$name` in the value of an option.
 */
export const keystonePassword = { folder: "/etc/ceph/keystone", key: "OS_PASSWORD" } as const;

/** The Ceph options for the other variables in the Secret of Keystone's service user. */
const keystoneOptions = {
  OS_USERNAME: "rgw_keystone_admin_user",
  OS_PROJECT_NAME: "rgw_keystone_admin_project",
  OS_PROJECT_DOMAIN_NAME: "rgw_keystone_admin_domain",
} as const;

/** Reads the Secrets that a store names; finds nothing unless all of them can be used. */
export async function readSecrets(
  kube: KubeReader,
  store: CephObjectStore,
): Promise<StepResult<SecretInputs, "SecretUnusable">> {
  const { caBundleRef, rgwConfigFromSecret } = gatewayOf(store);
  const secrets = createSecretReader(kube, store.metadata.namespace, "SecretUnusable");

  // the files are not trimmed, because another hash restarts the RGWs
  const files: (string | undefined)[] = [];
  const tls = { of: "spec.gateway.sslCertificateRef", name: tlsSecretOf(store) };
  if (tls.name !== undefined) {
    const found = await secrets.get(tls);
    const pair = secretText(found, "tls.crt");
    const bundle = secretText(found, "cert");
    const [cert, key] =
      pair === undefined ? [bundle, bundle] : [pair, secretText(found, "tls.key")];
    if (found !== undefined && !isKeyPair(cert, key))
      secrets.refuse(
        tls,
        "needs a certificate and its own private key as PEM, in tls.crt and tls.key or both in cert",
      );
    files.push(cert);
  }
  if (caBundleRef)
    files.push(
      await secrets.text({ of: "spec.gateway.caBundleRef", name: caBundleRef, key: "cabundle" }),
    );
  for (const { field, secret, key } of vaultsOf(store).flatMap(vaultFilesOf))
    files.push(await secrets.text({ of: `spec.${field}`, name: secret, key }));

  const options: Record<string, string> = {};
  const keystone = {
    of: "spec.auth.keystone.serviceUserSecretName",
    name: store.spec.auth?.keystone?.serviceUserSecretName,
  };
  if (keystone.name !== undefined) {
    for (const [key, option] of Object.entries(keystoneOptions))
      options[option] = (await secrets.text({ ...keystone, key })).trimEnd();
    const password = await secrets.text({ ...keystone, key: keystonePassword.key });
    const found = await secrets.get(keystone);
    // More people can read the Pods than the Secret. With the UID, their hash does not help to guess
    // the password.
    files.push(found?.metadata.uid, password, ...Object.values(options));
    const lacks = keystoneLack(found);
    if (lacks !== undefined) secrets.refuse(keystone, `needs ${lacks}`);
  }
  for (const [option, ref] of Object.entries(rgwConfigFromSecret ?? {})) {
    const value = await secrets.text({ ...ref, of: `spec.gateway.rgwConfigFromSecret.${option}` });
    if (value !== "") options[option] = value.trimEnd();
  }
  const outcome = secrets.outcome();
  return outcome.state === "done"
    ? { outcome, found: { options, filesHash: files.length === 0 ? "" : hashOf(files) } }
    : { outcome };
}

/** What RGW requires of the variables that it has no option for. */
function keystoneLack(secret: Secret | undefined): string | undefined {
  const required = {
    OS_AUTH_TYPE: "password",
    OS_IDENTITY_API_VERSION: "3",
    OS_USER_DOMAIN_NAME: secretText(secret, "OS_PROJECT_DOMAIN_NAME")?.trim(),
  };
  const [key, value] =
    Object.entries(required).find(
      ([name, wanted]) => wanted && (secretText(secret, name)?.trim() ?? wanted) !== wanted,
    ) ?? [];
  return (
    key &&
    `${key} with ${key === "OS_USER_DOMAIN_NAME" ? "the value of OS_PROJECT_DOMAIN_NAME" : `the value ${value}`}`
  );
}

/** A short hash of any JSON. */
export function hashOf(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 16);
}
