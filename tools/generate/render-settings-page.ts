import type { DemoFlags } from "../../src/cli/commands/demo/demo-options.ts";
import { idleKeys } from "../../src/cli/settings/keys.ts";
import { settings } from "../../src/cli/settings/settings.ts";
import { code, markdownTable } from "./markdown-table.ts";

/** A flag without a description does not compile. */
type Descriptions<Flag extends string> = Readonly<
  Record<Flag, readonly [byDefault: string, meaning: string]>
>;

const ofOperator: Descriptions<(typeof settings)[number]["flag"]> = {
  kubeconfig: [
    "in the cluster: its service account; outside: `~/.kube/config`",
    "kubeconfig of the Kubernetes cluster; the variable may list several files, separated by `:`",
  ],
  context: ["the current context", "context in the kubeconfig"],
  namespace: [
    "`rook-ceph`",
    "the operator's own namespace: it contains the operator's Lease. The namespace is also part of some labels, and of the names of the CSI drivers",
  ],
  "watch-namespace": [
    "all namespaces",
    "reconcile objects in this namespace only. The operator also reconciles ObjectBucketClaims in other namespaces if their store is in this namespace. It still reads the CephClusters of other namespaces, so that it does not use their directories or the ports of their mons",
  ],
  "current-namespace-only": [
    "`false`",
    "`true`: reconcile objects in the operator's own namespace only, unless `--watch-namespace` is set",
  ],
  "leader-election": ["`true`", "`true`: if several replicas run, only the leader reconciles"],
  "health-port": [
    "`8080` in the cluster, `0` (off) outside",
    "port of `/healthz`, `/readyz` and `/metrics`",
  ],
  "serve-metrics": [
    "–",
    "if unset, [`/metrics` names each object](../operate/security.md#close-the-operators-metrics) only while a CephCluster has `monitoring.enabled`; `true`: always list each object; `false`: turn `/metrics` off. The probes keep working",
  ],
  "log-level": [
    "`info`",
    "error, warn, info, debug; Rook's `CRITICAL`, `WARNING`, `NOTICE` and `TRACE` select the closest of these levels",
  ],
  "log-format": [
    "`json` in the cluster, `text` outside",
    "json, text; on a terminal, `text` has short lines, and the changes of `Ready` stand out",
  ],
  "ceph-transport": [
    "`librados` in the cluster, `exec` outside",
    "how the operator reaches Ceph: librados, or `exec` in a mon's Pod",
  ],
  "discover-devices-interval": [
    "`60m`",
    "how often the operator inspects a node's devices again, if a filter or `useAllDevices` selects them; `0`: only after the node has rebooted or the Job was deleted",
  ],
  "hostpath-requires-privileged": [
    "`false`",
    "`true`: run every daemon privileged; needed if SELinux denies host paths to unprivileged Pods, as on OpenShift",
  ],
  "claim-fields": [
    "`maxObjects,maxSize`",
    "the keys that [bucket claims](../s3/buckets.md#create-a-bucket-claim) may have in `additionalConfig`",
  ],
  "fence-dead-nodes": [
    "`false`",
    "`true`: [move applications off a dead node](../troubleshoot/dead-nodes.md); needs the permissions in `manifests/fencing.yaml`",
  ],
  "fence-delay": [
    "`0`",
    "how long a node may be `Unknown` before the operator [fences it](../troubleshoot/dead-nodes.md#short-outages), such as `2m`",
  ],
  "copy-policy": [
    "–",
    "the policy against deletions of which the operator [keeps a copy](../operate/back-up.md#the-copy-of-the-policy); needs the permissions in `manifests/protection-copy.yaml`",
  ],
  "selinux-options": [
    "–",
    "SELinux options of every daemon, such as `type=spc_t,level=s0`, to give daemons access to host paths without running privileged",
  ],
};

const ofDemo: Descriptions<keyof DemoFlags> = {
  nodes: ["`3`", "number of nodes"],
  "osds-per-node": ["`2`", "empty disks on each node"],
  operator: [
    "`yes`",
    "run an operator, which holds the Lease; with `no`, the CephCluster waits until you start an operator yourself",
  ],
  upgrade: [
    "`yes` with the operator and up to 30 OSDs, else `no`",
    "show an upgrade from Ceph 19 to 20, and then claim a bucket. During the upgrade, the demo kills the operator and deletes a Pod",
  ],
  once: [
    "–",
    "exit at the end of the demo: with status 0, or with status 1 and the reason if the cluster is not Ready in time",
  ],
  timeout: [
    "–",
    "seconds that `--once` allows for each part: the start of the cluster, the upgrade and the bucket. Without this flag, `--once` gives up after 60 s without progress. It waits longer if there are many OSDs",
  ],
};

/** The first part of docs/reference/settings.md. */
export function settingsPage(): string {
  const flags = settings.map((each) => [
    code(`--${each.flag}`),
    "env" in each ? code(each.env) : "–",
    ...ofOperator[each.flag],
  ]);
  const idle = Object.entries(idleKeys).map(([key, { instead }]) => [code(key), instead]);
  const demo = Object.entries(ofDemo).map(([flag, description]) => [
    code(`--${flag}`),
    ...description,
  ]);
  return `# Settings, defaults and permissions

This page lists the operator's flags and variables, [the defaults that it gives Ceph](#defaults-for-logs-open-files-and-the-allocator), and [its permissions](#permissions-of-the-operator).

## Flags and variables

${markdownTable(["flag", "environment", "default", "meaning"], flags)}
## Settings in a ConfigMap

The ConfigMap \`rook-ceph-operator-config\` in the operator's namespace can also set the operator's environment variables, as in Rook. A flag takes precedence over the ConfigMap, and the ConfigMap takes precedence over the environment. The operator watches the ConfigMap. \`ROOK_LOG_LEVEL\`, \`ROOK_DISCOVER_DEVICES_INTERVAL\`,
\`ROOK_HOSTPATH_REQUIRES_PRIVILEGED\`, \`ROOK_OBC_ALLOW_ADDITIONAL_CONFIG_FIELDS\`, \`JACKDAW_FENCE_DEAD_NODES\`, \`JACKDAW_FENCE_DELAY\`, \`JACKDAW_SERVE_METRICS\` and \`JACKDAW_SELINUX_OPTIONS\` take effect immediately. The other variables take effect when the operator restarts. For example:

\`\`\`sh
kubectl -n rook-ceph patch configmap rook-ceph-operator-config --type merge -p '{"data":{"ROOK_LOG_LEVEL":"DEBUG"}}'
\`\`\`

If you installed with Helm, do not edit the ConfigMap. Set the [value of the operator chart](../../charts/rook-ceph/values.yaml) instead, such as \`logLevel\`, and upgrade the Helm release.

If a value is invalid, that setting keeps its previous value, and the operator's log says why. Other settings are not affected. After a restart of the operator, the invalid setting has the value from the environment, or its default. In the cluster, the operator does not start until it has read the ConfigMap, or has learned that the ConfigMap does not exist. Until then, \`/readyz\` and the log say why the operator waits. The following keys of Rook have no effect. The operator logs such a key if its value in the ConfigMap or the environment differs from the default of Rook's charts:

${markdownTable(["key", "what happens instead"], idle)}
## Kubeconfig and proxies

The operator and \`plan\` read a kubeconfig as kubectl does, and use the same credentials and proxy for \`exec\`.

| topic | behavior |
| --- | --- |
| which file | \`--kubeconfig\`, else \`KUBECONFIG\`, else \`~/.kube/config\`, else the service account of the Pod. Only \`jackdaw operator\` and \`jackdaw ceph osd remove\` prefer the service account to \`~/.kube/config\` |
| several files | if several files define the same name, or a \`current-context\`, the first file takes precedence. Missing files are skipped. Relative paths start at the directory of their file |
| credentials | client certificates, \`token\`, \`tokenFile\`, \`username\` and \`password\`, \`exec\`, and the \`auth-provider\` \`oidc\`. Files with credentials are read again every 60 s. No credentials are sent to an \`http://\` server |
| server's certificate | must be in \`certificate-authority\`, or be signed by a CA in that field. An intermediate CA is enough. Without that field, the CAs of Node.js and of the system are trusted. \`SSL_CERT_FILE\` and \`SSL_CERT_DIR\` replace the system's CAs |
| impersonation | \`as\`, \`as-uid\`, \`as-groups\`, \`as-user-extra\` |
| \`exec\` plugins | get \`KUBERNETES_EXEC_INFO\`, and can prompt on the terminal. A plugin runs again when its credential expires or the API server rejects it |
| kuberc | a plugin runs only if \`credentialPluginPolicy\` and \`credentialPluginAllowlist\` in \`~/.kube/kuberc\` allow it. \`KUBERC\` specifies another file, and \`KUBERC=off\` or \`KUBECTL_KUBERC=false\` ignores the file. The aliases and defaults in the file have no effect |
| proxy | the cluster's \`proxy-url\`; else \`HTTPS_PROXY\`, or \`HTTP_PROXY\` for an \`http://\` server. The schemes are \`http\`, \`https\` and \`socks5\` |
| no proxy | the proxy variables do not apply to loopback, nor to the domains, addresses and networks in \`NO_PROXY\` |

The proxy variables also apply in the operator's Pod. If the Pod has \`HTTPS_PROXY\`, add the address of the Service \`kubernetes\` to \`NO_PROXY\`. You can also add the network of all Services instead, for example \`10.96.0.0/12\`.

## Settings of the demo

Pass these flags with \`make demo ARGS="…"\`.

${markdownTable(["flag", "default", "meaning"], demo)}
In the demo, annotate a Node to change its hardware:

| annotation | example | meaning |
| --- | --- | --- |
| \`sim.jackdaw.dev/disks\` | \`sdb sdc:20 sdd=ext4\` | its disks, separated by spaces, optionally with size in GiB and content |
| \`sim.jackdaw.dev/power\` | \`off\` | the node has no power |
| \`sim.jackdaw.dev/broken-mons\` | \`b d\` | mons whose store on this node is damaged |
`;
}
