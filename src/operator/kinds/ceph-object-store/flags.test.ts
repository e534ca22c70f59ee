import { describe, expect, test } from "@jest/globals";
import { cephFacts } from "../../../simceph/ceph-facts.ts";
import type { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { flagsOf, frontendsOf, protocolOptionsOf } from "./flags.ts";
import { objectStoreKind } from "./kind.ts";

const storeOf = (spec: CephObjectStore["spec"]): CephObjectStore => ({
  apiVersion: "ceph.rook.io/v1",
  kind: "CephObjectStore",
  metadata: { namespace: "ns", name: "it" },
  spec,
});
const zone = {
  site: { realm: "r", zonegroup: "g", zone: "z" },
  customEndpoints: ["https://lb.example.com:8443/"],
};
const tls = {
  VAULT_CACERT: "ca",
  VAULT_CLIENT_CERT: "crt",
  VAULT_CLIENT_KEY: "key",
  VAULT_SKIP_VERIFY: "True",
  VAULT_NAMESPACE: "n",
};
const vault = (more: Record<string, string>) => ({
  KMS_PROVIDER: "vault",
  VAULT_ADDR: "https://vault",
  ...tls,
  ...more,
});

const full = storeOf({
  gateway: {
    port: 80,
    opsLogSidecar: {},
    readAffinity: { type: "balance" },
    rgwCommandFlags: { "--rgw-zone": "other" },
  },
  hosting: { dnsNames: ["s3.example.com"] },
  auth: {
    keystone: {
      url: "http://keystone",
      serviceUserSecretName: "s",
      acceptedRoles: ["a"],
      implicitTenants: "Swift",
      tokenCacheSize: 0,
    },
  },
  protocols: {
    s3: { authUseKeystone: true },
    swift: { accountInUrl: false, urlPrefix: "/", versioningEnabled: true },
  },
  security: {
    kms: {
      tokenSecretName: "token",
      connectionDetails: vault({ VAULT_SECRET_ENGINE: "kv", VAULT_BACKEND_PATH: "rgw/" }),
    },
    s3: {
      connectionDetails: vault({ VAULT_SECRET_ENGINE: "transit", VAULT_AUTH_METHOD: "agent" }),
    },
  },
});

describe("the options of RGWs", () => {
  test.each(["18.2.7", "20.2.4"])("are all known to Ceph %s", (version) => {
    const major = Number.parseInt(version, 10);
    const names = Object.keys({ ...flagsOf(full, zone, major), ...protocolOptionsOf(full, major) });
    expect(names.length).toBeGreaterThan(35);
    expect(
      names.filter(
        (name) => cephFacts(version).option(name.replace(/^default_/, "")) === undefined,
      ),
    ).toEqual([]);
  });

  test("list each usual name of the Service beside those of hosting and of the zone", () => {
    expect(flagsOf(full, zone, 20)["rgw_dns_name"]?.split(",")).toEqual([
      "s3.example.com",
      "rook-ceph-rgw-it.ns.svc",
      "rook-ceph-rgw-it.ns.svc.cluster.local",
      "rook-ceph-rgw-it.ns",
      "rook-ceph-rgw-it",
      "lb.example.com",
    ]);
  });

  test("follow the fields, and rgwCommandFlags wins", () => {
    expect(flagsOf(full, zone, 20)).toMatchObject({
      rgw_zone: "other",
      rgw_enable_apis: "swift,swift_auth,admin,sts,iam,notifications",
      rgw_crypt_vault_prefix: "/v1/rgw/data",
      rgw_crypt_vault_token_file: "/etc/vault/rgw/kms/vault.token",
      rgw_crypt_sse_s3_vault_auth: "agent",
    });
  });

  test("let the store's own users in without asking Keystone", () => {
    expect(flagsOf(full, zone, 20)["default_rgw_s3_auth_order"]).toBe("sts,local,external");
    expect(flagsOf(storeOf({}), zone, 20)).not.toHaveProperty("default_rgw_s3_auth_order");
  });

  test("take the keys of the engine kv from Vault's usual path, as OSDs do", () => {
    const kms = { connectionDetails: vault({ VAULT_SECRET_ENGINE: "kv" }) };
    expect(flagsOf(storeOf({ security: { kms } }), zone, 20)["rgw_crypt_vault_prefix"]).toBe(
      "/v1/secret/data",
    );
  });

  test.each<[CephObjectStore["spec"], boolean, string]>([
    [{ gateway: { port: 80, securePort: 443 } }, false, "beast port=8080"],
    [
      { gateway: { port: 80, securePort: 443, sslCertificateRef: "s" } },
      true,
      "beast port=80 ssl_port=443",
    ],
    [
      { gateway: { port: 80, securePort: 8080, sslCertificateRef: "s" } },
      false,
      "beast port=80 ssl_port=8080",
    ],
    [
      {
        gateway: {
          securePort: 443,
          service: { annotations: { "service.beta.openshift.io/serving-cert-secret-name": "s" } },
        },
        security: { sslOptions: { tlsv1_1: true }, cipherSuites: ["A", "B"], ciphers: [] },
      },
      false,
      "beast ssl_port=443 ssl_options=no_sslv2:no_sslv3:no_tlsv1 ssl_ciphersuites=A:B",
    ],
  ])("make the frontend listen as in %j", (spec, isOnHosts, expected) => {
    expect(frontendsOf(storeOf(spec), isOnHosts)).toBe(expected);
  });
});

describe.each([
  ["kms", "rgw_crypt_vault_prefix"],
  ["s3", "rgw_crypt_sse_s3_vault_prefix"],
])("VAULT_TRANSIT_BACKEND_PATH in security.%s", (use, option) => {
  const storeWith = (path: string, rgwCommandFlags = {}) => {
    const details = { VAULT_SECRET_ENGINE: "transit", VAULT_TRANSIT_BACKEND_PATH: path };
    const security = { [use]: { connectionDetails: vault(details) } };
    return storeOf({ gateway: { rgwCommandFlags }, security });
  };

  test("leaves existing objects their keys, and is reported with the flag that sets the path", () => {
    expect(flagsOf(storeWith("ceph/"), zone, 20)[option]).toBe("/v1/transit");
    expect(objectStoreKind.withoutEffect(storeWith("ceph/"))).toEqual([
      `security.${use}.connectionDetails.VAULT_TRANSIT_BACKEND_PATH (the RGWs use /v1/transit; if no object has its key there, set ${option} to /v1/ceph in gateway.rgwCommandFlags)`,
    ]);
  });

  test("is not reported if the RGWs use that path", () => {
    const withFlag = storeWith("ceph/", { [option]: "/v1/ceph" });
    expect(flagsOf(withFlag, zone, 20)[option]).toBe("/v1/ceph");
    expect(objectStoreKind.withoutEffect(withFlag)).toEqual([]);
    expect(objectStoreKind.withoutEffect(storeWith("transit"))).toEqual([]);
  });
});
