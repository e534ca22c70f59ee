import type { CephNFS } from "../../src/api/ceph-nfs/ceph-nfs.ts";
import type { CephObjectStore } from "../../src/api/ceph-object-store/ceph-object-store.ts";

/** An object of `ceph.rook.io` in the namespace of the build contexts. */
const objectOf = <S extends object>(kind: string, name: string, spec: S) => ({
  apiVersion: "ceph.rook.io/v1",
  kind,
  metadata: { name, namespace: "rook-ceph" },
  spec,
});

/** A build context whose owner is this object. */
export const contextOf = <C extends object>(context: C, { apiVersion, kind, metadata }: ReturnType<typeof objectOf>) => ({
  ...context,
  owner: { apiVersion, kind, name: metadata.name, uid: "owner-uid" },
});

export const nfs = objectOf<CephNFS["spec"]>("CephNFS", "my-nfs", { server: { active: 1 } });

export const richNfs = objectOf<CephNFS["spec"]>("CephNFS", "my-nfs", {
  server: {
    active: 2,
    image: "example.com/ganesha:7",
    imagePullPolicy: "Always",
    hostNetwork: true,
    port: 12_049,
    logLevel: "debug",
    labels: { team: "files" },
    resources: { limits: { memory: "8Gi" } },
    livenessProbe: { probe: { failureThreshold: 99 } },
  },
  security: {
    kerberos: {
      domainName: "example.com",
      configFiles: { volumeSource: { configMap: { name: "krb5" } } },
      keytabFile: { volumeSource: { secret: { secretName: "keytab" } } },
    },
    sssd: {
      sidecar: {
        image: "example.com/sssd:2",
        debugLevel: 6,
        sssdConfigFile: { volumeSource: { configMap: { name: "sssd", defaultMode: 0o600 } } },
        additionalFiles: [{ subPath: "ca-certs", volumeSource: { secret: { secretName: "ldap-ca" } } }],
      },
    },
  },
});

export const rbdMirror = objectOf("CephRBDMirror", "mirror", { count: 1, priorityClassName: "storage" });

export const fsMirror = objectOf("CephFilesystemMirror", "mirror", {});

export const gateways = objectOf("CephNVMeOFGateway", "nvme", {
  group: "a",
  instances: 1,
  ports: { gatewayPort: 5600 },
  nvmeofConfig: { spdk: { mem_size: "1024" }, "gateway-logs": { log_level: "$(debug)" } },
});

export const store = objectOf<CephObjectStore["spec"]>("CephObjectStore", "my-store", { gateway: { port: 80 } });

export const richStore = objectOf<CephObjectStore["spec"]>("CephObjectStore", "my-store", {
  gateway: { port: 80, securePort: 443, sslCertificateRef: "certificate", instances: 3, opsLogSidecar: {}, hostNetwork: true },
  hosting: { dnsNames: ["s3.example.com"] },
});

export const cosiDriver = objectOf("CephCOSIDriver", "ceph-cosi-driver", { deploymentStrategy: "Always" as const });

export const servedZone = { site: { realm: "my-store", zonegroup: "my-store", zone: "my-store" }, customEndpoints: [], filesHash: "" };
