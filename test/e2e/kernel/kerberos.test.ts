import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Service } from "../../../src/library/kube/index.ts";
import { toolbox } from "../support/ceph-cluster.ts";
import { applyCeph, whenReady } from "../support/child-objects.ts";
import { eventually } from "../support/eventually.ts";
import { realm } from "../support/kerberos.ts";
import { kernelNode } from "../support/kernel-node.ts";
import { applyObjects, execInPod, getObject, kubectl } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { commandsOf, Reader } from "../support/reader.ts";
import { replacingPods, startSmallCluster } from "../support/small-store.ts";
import { testCluster } from "../support/test-cluster.ts";

const page = "docs/volumes/nfs-kerberos.md";
const server = "nfs.example.com";
const { alice, bob } = realm.users;

let reader: Reader;

/** The first access after a start of the server may wait for its grace period of 90 s. */
const asRoot = (script: string, input: string | Buffer = "") =>
  execInPod("default", "client", ["bash", "-ec", script], { input, seconds: 240 });

const asUser = (id: number, script: string) =>
  asRoot(`setpriv --reuid=${id} --regid=${id} --clear-groups bash -e`, script);

const logIn = (name: keyof typeof realm.users) =>
  asUser(realm.users[name], `echo ${name}-password | kinit ${name}`);

/** Runs Python with CephFS, past the NFS server. `fs` is in the export's directory. */
const inCephFs = (code: string) =>
  toolbox([
    "bash",
    "-ec",
    'python3 -c "$0" "$(ceph fs subvolume getpath myfs private)"',
    `import cephfs, sys
fs = cephfs.LibCephFS(conffile="")
fs.conf_set("client_permissions", "false")
fs.mount(sys.argv[1].encode())
${code}`,
  ]);

const ownerOf = async (file: string) => Number(await inCephFs(`print(fs.stat("${file}").st_uid)`));

/** A machine of the realm, with the kernel's NFS client. */
async function startClient(): Promise<void> {
  const service = await getObject<Service>(namespace, "service", "rook-ceph-nfs-my-nfs-a");
  // the kernel asks the node, not the Pod, for the ID of a name such as alice@example.com
  await kernelNode.run(`modprobe -a nfsv4 rpcsec_gss_krb5
    printf '[General]\\nDomain = example.com\\n' >/etc/idmapd.conf
    useradd --uid ${alice} alice`);
  const container = {
    name: "client",
    image: realm.image,
    command: ["sleep", "infinity"],
    securityContext: { privileged: true },
  };
  await applyObjects({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: "default", name: "client" },
    spec: {
      ...kernelNode.scheduling,
      hostAliases: [{ ip: service.spec?.clusterIP, hostnames: [server] }],
      containers: [container],
    },
  });
  await kubectl(["wait", "--for=condition=Ready", "pod/client", "--timeout=300s"], {
    seconds: 310,
  });
  await asRoot("cat >/etc/krb5.keytab", await realm.issueKeytab("host/client"));
  await asRoot(
    `cat >/etc/krb5.conf
    useradd --uid ${alice} alice; useradd --uid ${bob} bob
    mkdir -p /run/rpc_pipefs; mount -t rpc_pipefs none /run/rpc_pipefs
    rpc.gssd -f -v -p /run/rpc_pipefs >/tmp/gssd.log 2>&1 </dev/null &`,
    realm.realmConf,
  );
}

const replacingServer = (change: () => Promise<unknown>) =>
  replacingPods("ceph_nfs=my-nfs", change);

describe("an NFS export that requires Kerberos, with a real KDC, SSSD and the kernel's client", () => {
  beforeAll(async () => {
    await startSmallCluster();
    const replicated = { size: 1, requireSafeReplicaSize: false };
    await applyCeph(namespace, "CephFilesystem", "myfs", {
      metadataPool: { replicated },
      dataPools: [{ replicated }],
      metadataServer: { activeCount: 1 },
    });
    await kernelNode.up();
    await realm.start();
    // unlike the official image, the test cluster's image of Ceph has no client of SSSD
    await applyCeph(namespace, "CephNFS", "my-nfs", { server: { active: 1, image: realm.image } });
    await whenReady(namespace, "cephfilesystem", "myfs");
    await whenReady(namespace, "cephnfs", "my-nfs");
    await startClient();
    reader = await Reader.create();
    await reader.write("krb5.keytab", await realm.issueKeytab(`nfs/${server}`));
    await reader.write("realm.conf", realm.realmConf);
    await reader.write("sssd.conf", realm.sssdConf);
    await replacingServer(() =>
      reader.follow(page, "Set up the server", { $SSSD_IMAGE: realm.image }),
    );
    await asRoot(commandsOf(page, "Mount the export with Kerberos").join(""));
  }, 1_800_000);

  afterAll(async () => {
    await reader?.leave();
    await testCluster.down();
  });

  test("stores the files of a user with a ticket under that user's ID from LDAP", async () => {
    await logIn("alice");

    await asUser(alice, "umask 077; echo confidential >/mnt/private/diary");

    expect(await ownerOf("diary")).toBe(alice);
    expect(await asUser(alice, "cd /mnt/private; stat -c %U diary; cat diary")).toBe(
      "alice\nconfidential\n",
    );
  });

  test("refuses a user without a ticket, and a mount without Kerberos or without encryption", async () => {
    await expect(asUser(bob, "touch /mnt/private/note")).rejects.toThrow(/Permission denied/);

    for (const security of ["sys", "krb5"])
      await expect(
        asRoot(
          `mkdir -p /mnt/other; mount -t nfs4 -o sec=${security} ${server}:/private /mnt/other`,
        ),
      ).rejects.toThrow(/Operation not permitted|access denied/);
  });

  test("grants access by a file's owner, and by the groups in LDAP", async () => {
    await inCephFs(`fs.mkdir("team", 0o700)
fs.chown("team", 0, ${realm.team})
fs.chmod("team", 0o770)`);
    await logIn("bob");

    await eventually("bob is served", () => asUser(bob, "touch /mnt/private/note"));
    await asUser(alice, "touch /mnt/private/team/plan");
    await expect(asUser(bob, "cat /mnt/private/diary")).rejects.toThrow(/Permission denied/);
    await expect(asUser(bob, "ls /mnt/private/team")).rejects.toThrow(/Permission denied/);
  });

  test("serves the same mount after a restart with a keytab that has a new key", async () => {
    await reader.write("krb5.keytab", await realm.issueKeytab(`nfs/${server}`));
    await reader.do(`kubectl -n ${namespace} create secret generic nfs-keytab \
      --from-file=krb5.keytab --dry-run=client -o yaml | kubectl replace -f -`);

    await replacingServer(() =>
      reader.follow(page, "Replace the keytab, or change SSSD's settings"),
    );
    // her next ticket for the server has the new key, and that of the client itself still the old one
    await logIn("alice");

    await asUser(alice, "echo again >/mnt/private/later");
    expect(await ownerOf("later")).toBe(alice);
  });
});
