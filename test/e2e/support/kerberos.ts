import { deriveImage } from "./derived-image.ts";
import { applyObjects, execInPodBytes, kubectl } from "./kubectl.ts";
import { testCluster } from "./test-cluster.ts";

const image = "docker.io/jackdaw/kerberos:test";
const host = "realm.default.svc";

const packages = "add krb5-kdc krb5-admin-server krb5-user slapd sssd-ldap libnss-sss";

/** The IDs that LDAP has for its users. Each user's password is `NAME-password`. */
const users = { alice: 20_001, bob: 20_002 } as const;
/** Only alice is a member of this group. */
const team = 30_000;

const realmConf = `[libdefaults]
default_realm = EXAMPLE.COM
dns_canonicalize_hostname = false
rdns = false
[realms]
EXAMPLE.COM = {
  kdc = ${host}
}
`;

const sssdConf = `[sssd]
services = nss
domains = example
[domain/example]
id_provider = ldap
ldap_uri = ldap://${host}
ldap_search_base = dc=example,dc=com
ldap_id_use_start_tls = false
`;

const entries = [
  "dn: dc=example,dc=com\nobjectClass: domain",
  `dn: cn=team,dc=example,dc=com\nobjectClass: posixGroup\ngidNumber: ${team}\nmemberUid: alice`,
  ...Object.entries(users).flatMap(([name, id]) => [
    `dn: cn=${name},dc=example,dc=com\nobjectClass: posixGroup\ngidNumber: ${id}`,
    `dn: uid=${name},dc=example,dc=com\nobjectClass: account\nobjectClass: posixAccount
cn: ${name}\nuidNumber: ${id}\ngidNumber: ${id}\nhomeDirectory: /`,
  ]),
];

const serve = `cd /tmp
echo '${realmConf}' >/etc/krb5.conf
kdb5_util create -s -P master-password
for user in ${Object.keys(users).join(" ")}; do kadmin.local addprinc -pw $user-password $user; done
mkdir ldap
cat >slapd.conf <<END
include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/nis.schema
moduleload /usr/lib/ldap/back_mdb.so
database mdb
suffix dc=example,dc=com
directory /tmp/ldap
END
echo '${entries.join("\n\n")}' | slapadd -f slapd.conf
krb5kdc
exec slapd -f slapd.conf -h ldap:/// -d none`;

/** The realm EXAMPLE.COM in the Pod `realm`: Debian's KDC, and its users in Debian's OpenLDAP. */
export const realm = {
  /** Ceph's image, with SSSD and the programs of Kerberos. */
  image,
  users,
  team,
  /** The texts of krb5.conf and sssd.conf for its members. */
  realmConf,
  sssdConf,

  /** The nodes that are up get the image. */
  async start(): Promise<void> {
    await testCluster.loadImage(await deriveImage("sid", image, packages));
    const metadata = { namespace: "default", name: "realm", labels: { app: "realm" } };
    const readinessProbe = { tcpSocket: { port: 389 }, periodSeconds: 2 };
    const container = { name: "realm", image, command: ["bash", "-ec", serve], readinessProbe };
    await applyObjects(
      { apiVersion: "v1", kind: "Pod", metadata, spec: { containers: [container] } },
      {
        apiVersion: "v1",
        kind: "Service",
        metadata,
        spec: { selector: metadata.labels, clusterIP: "None" },
      },
    );
    await kubectl(["wait", "--for=condition=Ready", "pod/realm", "--timeout=180s"], {
      seconds: 190,
    });
  },

  /** Gives a service a new key. The keytab also has its previous keys. */
  issueKeytab: (principal: string): Promise<Buffer> =>
    execInPodBytes("default", "realm", [
      "bash",
      "-ec",
      `keytab=/tmp/$(basename $0).keytab
      { kadmin.local getprinc $0 || kadmin.local addprinc -randkey $0
        kadmin.local ktadd -k $keytab $0; } >&2
      cat $keytab`,
      principal,
    ]),
};
