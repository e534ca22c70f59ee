import { posix } from "node:path";
import {
  type CephObjectStore,
  gatewayOf,
  servesApi,
} from "../../api/ceph-object-store/ceph-object-store.ts";
import { serviceNamesOf, tlsSecretOf } from "../../api/ceph-object-store/endpoints.ts";
import { type Vault, vaultsOf } from "../../api/ceph-object-store/vault.ts";
import { isTrue } from "../../api/shared/is-true.ts";
import { optionName } from "../../ceph/commands/config.ts";
import type { RgwSite } from "../../ceph/commands/rgw.ts";
import { visible } from "../../ceph/quote.ts";
import { keystonePassword, vaultFilesOf } from "./inputs.ts";

type Options = Readonly<Record<string, string | undefined>>;

/** The zone that the RGWs serve, with the URLs at which other zones reach it. */
export interface ServedZone {
  readonly site: RgwSite;
  readonly customEndpoints: readonly string[];
}

/** The ports on which the RGWs listen; undefined for a protocol that they do not serve. */
export function listenPorts(
  store: CephObjectStore,
  isOnHosts: boolean,
): { readonly http: number | undefined; readonly https: number | undefined } {
  const { port, securePort } = gatewayOf(store);
  const https = tlsSecretOf(store) === undefined ? undefined : (securePort ?? undefined);
  // as with Rook, whose Pods the Service selects during a take-over
  const inPod = https === 8080 ? port : 8080;
  return { http: port ? (isOnHosts ? port : inPod) : undefined, https };
}

/** The value of `rgw_frontends`; the container's script adds the certificate. */
export function frontendsOf(store: CephObjectStore, isOnHosts: boolean): string {
  const { http, https } = listenPorts(store, isOnHosts);
  const { ciphers, cipherSuites, tlsGroups, sslOptions } = store.spec.security ?? {};
  const switches = sslOptions && {
    default_workarounds: sslOptions.defaultWorkarounds,
    no_compression: sslOptions.noCompression,
    single_dh_use: sslOptions.singleDiffieHellmanUse,
    no_sslv2: !sslOptions.sslv2,
    no_sslv3: !sslOptions.sslv3,
    no_tlsv1: !sslOptions.tlsv1_0,
    no_tlsv1_1: !sslOptions.tlsv1_1,
    no_tlsv1_2: sslOptions.tlsv1_2 === false,
  };
  const ssl_options = Object.entries(switches ?? {}).flatMap(([name, isOn]) => (isOn ? name : []));
  const lists =
    https === undefined
      ? {}
      : {
          ssl_options,
          ssl_ciphers: ciphers,
          ssl_ciphersuites: cipherSuites,
          tls_groups: tlsGroups,
        };
  const settings = [
    ["port", http],
    ["ssl_port", https],
    ...Object.entries(lists).map(([name, list]) => [name, list?.join(":")]),
  ];
  return ["beast", ...settings.flatMap(([name, value]) => (value ? `${name}=${value}` : []))].join(
    " ",
  );
}

/** The file in which an RGW logs each request for `opsLogSidecar`. */
export const opsLogFile = "/var/log/rgw/ops.log";

/**
 * The options on the command line of the RGWs, for a major version of Ceph. `rgwCommandFlags`
 * overrides the others.
 */
export function flagsOf(
  store: CephObjectStore,
  { site, customEndpoints }: ServedZone,
  major: number,
): Readonly<Record<string, string>> {
  const { opsLogSidecar, readAffinity, rgwCommandFlags } = gatewayOf(store);
  return defined({
    // any option in Ceph's configuration overrides these
    ...Object.fromEntries(
      Object.entries(defaultOptionsOf(store)).map(([name, value]) => [`default_${name}`, value]),
    ),
    default_rgw_graceful_stop: major >= 20 ? "true" : undefined,
    // Ceph asks Keystone first, so each user of the store itself would wait for Keystone's answer
    default_rgw_s3_auth_order: store.spec.protocols?.s3?.authUseKeystone
      ? "sts,local,external"
      : undefined,
    rgw_realm: site.realm,
    rgw_zonegroup: site.zonegroup,
    rgw_zone: site.zone,
    rgw_enable_apis: apisOf(store),
    rgw_dns_name: dnsNamesOf(store, customEndpoints),
    rgw_enable_ops_log: opsLogSidecar ? "true" : undefined,
    rgw_ops_log_file_path: opsLogSidecar ? opsLogFile : undefined,
    rados_replica_read_policy: major >= 20 ? readAffinity?.type : undefined,
    rgw_keystone_admin_password_path: store.spec.auth?.keystone
      ? posix.join(keystonePassword.folder, keystonePassword.key)
      : undefined,
    ...Object.fromEntries(vaultsOf(store).flatMap((vault) => Object.entries(vaultOptions(vault)))),
    ...normalized(rgwCommandFlags),
  });
}

/** Options whose defaults the operator changes, to the values that Rook sets. */
export function defaultOptionsOf(store: CephObjectStore): Readonly<Record<string, string>> {
  return {
    rgw_run_sync_thread: String(gatewayOf(store).disableMultisiteSyncTraffic !== true),
    rgw_enable_usage_log: "true",
    rgw_log_nonexistent_bucket: "true",
    rgw_log_object_name_utc: "true",
  };
}

/** The options that the fields for Keystone and Swift ask for in Ceph's configuration. */
export function protocolOptionsOf(
  { spec: { auth, protocols } }: CephObjectStore,
  major: number,
): Readonly<Record<string, string>> {
  const { keystone } = auth ?? {};
  const { s3, swift } = protocols ?? {};
  return defined({
    rgw_keystone_url: keystone?.url,
    rgw_keystone_accepted_roles: keystone?.acceptedRoles.join(","),
    rgw_keystone_implicit_tenants: keystone?.implicitTenants?.toLowerCase() || undefined,
    rgw_keystone_token_cache_size: keystone?.tokenCacheSize?.toString(),
    // later versions know only this one
    rgw_keystone_api_version: keystone && major < 20 ? "3" : undefined,
    rgw_s3_auth_use_keystone: s3?.authUseKeystone?.toString(),
    rgw_swift_account_in_url: swift?.accountInUrl?.toString(),
    rgw_swift_url_prefix: swift?.urlPrefix ?? undefined,
    rgw_swift_versioning_enabled: swift?.versioningEnabled?.toString(),
  });
}

/** Options by the names that Ceph shows. */
export function normalized<T>(
  options: Readonly<Record<string, T>> | null | undefined,
): Readonly<Record<string, T>> {
  return Object.fromEntries(
    Object.entries(options ?? {}).map(([name, value]) => [optionName(name), value]),
  );
}

function defined(options: Options): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(options).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, value]],
    ),
  );
}

function apisOf(store: CephObjectStore): string | undefined {
  const listed = store.spec.protocols?.enableAPIs ?? [];
  if (listed.length > 0) return listed.join(",");
  // s3website would enable S3, too
  return servesApi(store, "s3") ? undefined : "swift,swift_auth,admin,sts,iam,notifications";
}

/**
 * With this option, RGW takes any other host of a request for the name of a bucket. So it is set
 * only for `hosting`, and lists all.
 */
function dnsNamesOf(
  store: CephObjectStore,
  customEndpoints: readonly string[],
): string | undefined {
  const given = hostedNamesOf(store);
  const ofZone = customEndpoints.flatMap(
    (url) => URL.parse(url.includes("://") ? url : `http://${url}`)?.hostname ?? [],
  );
  return given.length === 0
    ? undefined
    : [...new Set([...given, ...serviceNamesOf(store), ...ofZone])].join(",");
}

/** The DNS names in `hosting`. */
export function hostedNamesOf({ spec: { hosting } }: CephObjectStore): string[] {
  return [
    ...(hosting?.advertiseEndpoint ? [hosting.advertiseEndpoint.dnsName] : []),
    ...(hosting?.dnsNames ?? []),
  ];
}

const vaultOptionNames = {
  kms: { backend: "rgw_crypt_s3_kms_backend", start: "rgw_crypt_vault" },
  s3: { backend: "rgw_crypt_sse_s3_backend", start: "rgw_crypt_sse_s3_vault" },
} as const;

const transitPrefix = "/v1/transit";

/**
 * Each `VAULT_TRANSIT_BACKEND_PATH` that names another path than the RGWs use, with its remedy. The
 * operator does not follow it: Ceph does not tell which path has the keys of existing objects.
 */
export function unusedTransitPaths(store: CephObjectStore): string[] {
  const flags = normalized(gatewayOf(store).rgwCommandFlags);
  return vaultsOf(store).flatMap(({ use, details }) => {
    const path = details["VAULT_TRANSIT_BACKEND_PATH"];
    if (!path || details["VAULT_SECRET_ENGINE"] !== "transit") return [];
    const option = `${vaultOptionNames[use].start}_prefix`;
    const used = posix.join(flags[option] ?? transitPrefix, ".");
    const wanted = posix.join("/v1", path, ".");
    if (used === wanted) return [];
    const remedy = `the RGWs use ${visible(used)}; if no object has its key there, set ${option} to ${visible(wanted)} in gateway.rgwCommandFlags`;
    return [`security.${use}.connectionDetails.VAULT_TRANSIT_BACKEND_PATH (${remedy})`];
  });
}

function vaultOptions(vault: Vault): Options {
  const { use, details, tokenSecret } = vault;
  const engine = details["VAULT_SECRET_ENGINE"];
  const options: Options = {
    addr: details["VAULT_ADDR"],
    auth: tokenSecret === undefined ? "agent" : "token",
    secret_engine: engine,
    // Rook ignores VAULT_BACKEND_PATH for transit, and existing objects need the same keys
    prefix:
      engine === "kv"
        ? posix.join("/v1", details["VAULT_BACKEND_PATH"] || "secret", "data")
        : transitPrefix,
    namespace: details["VAULT_NAMESPACE"],
    verify_ssl: isTrue(details["VAULT_SKIP_VERIFY"]) ? "false" : undefined,
    ...Object.fromEntries(
      vaultFilesOf(vault).map(({ option, file }) => [option, `/etc/vault/rgw/${use}/${file}`]),
    ),
  };
  const { backend, start } = vaultOptionNames[use];
  return {
    [backend]: "vault",
    ...Object.fromEntries(
      Object.entries(options).map(([name, value]) => [`${start}_${name}`, value]),
    ),
  };
}
