import { applyObjects, execInPod, kubectl } from "./kubectl.ts";
import { namespace as usualNamespace } from "./operator.ts";
import { testCluster } from "./test-cluster.ts";

const users = ["rbd-provisioner", "rbd-node", "cephfs-provisioner", "cephfs-node"] as const;

/** A user of the CSI drivers: `rook-csi-rbd-node` is its Secret. */
export type CsiUserName = (typeof users)[number];

/**
 * Writes an empty ceph.conf and the keyring of a user, as the drivers do from its Secret:
 * `as rbd-node ceph osd blocklist ls`.
 */
const prelude = `
mkdir -p /etc/ceph; [ -e /etc/ceph/ceph.conf ] || echo '[global]' >/etc/ceph/ceph.conf
as() {
  local id=$(cat /csi/$1/userID) keyring=/tmp/$1; shift
  printf '[client.%s]\\n\\tkey = %s\\n' "$id" "$(cat /csi/\${keyring#/tmp/}/userKey)" >$keyring
  "$@" -m "$MONITORS" -n "client.$id" -k $keyring
}`;

/**
 * A Pod on a node that has only what a CSI driver has: the Secrets, and the addresses in the
 * CephConnection.
 */
export function csiClientOn(node: string, monitors: readonly string[], namespace = usualNamespace) {
  const name = `csi-client-${node}`;
  const secretOf = (user: CsiUserName) => ({
    name: user,
    secret: { secretName: `rook-csi-${user}` },
  });
  const client = {
    /** Makes the Pod, and waits until it runs. */
    async start(): Promise<void> {
      const container = {
        name: "client",
        image: await testCluster.cephImage(),
        imagePullPolicy: "IfNotPresent",
        command: ["sleep", "infinity"],
        env: [{ name: "MONITORS", value: monitors.join(",") }],
        // for /dev/fuse, and to mount
        securityContext: { privileged: true },
        volumeMounts: users.map((user) => ({
          name: user,
          mountPath: `/csi/${user}`,
          readOnly: true,
        })),
      };
      const spec = {
        nodeName: node,
        terminationGracePeriodSeconds: 1,
        containers: [container],
        volumes: users.map(secretOf),
      };
      await applyObjects({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name, namespace },
        spec,
      });
      await kubectl(
        ["wait", "-n", namespace, "--for=condition=Ready", "--timeout=60s", `pod/${name}`],
        { seconds: 70 },
      );
    },

    /** Runs a script of bash in it, with the function `as`. */
    run: (script: string): Promise<string> =>
      execInPod(namespace, name, ["bash", "-euc", `${prelude}\n${script}`], { seconds: 120 }),

    /**
     * Runs a command as a user, and gives what Ceph says where it refuses; undefined where it does
     * not.
     */
    async refusal(user: CsiUserName, command: string): Promise<string | undefined> {
      const said = await client.run(
        `if said=$(as ${user} ${command} 2>&1); then echo done; else echo "refused: $said"; fi`,
      );
      return said.startsWith("refused: ") ? said.trim() : undefined;
    },
  };
  return client;
}
