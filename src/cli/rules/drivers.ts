// Whether the CSI drivers run where volumes need them.

import type { DaemonSet, Deployment, Node, Pod, Stored } from "../../library/kube/index.ts";
import { hasRegistered } from "../../operator/csi/observe/drivers.ts";
import { named } from "../../operator/daemons/lookups.ts";
import { isReady } from "../../operator/daemons/pod/pods.ts";
import { matchesAffinity, untoleratedTaint } from "../../operator/daemons/pod/schedulable-nodes.ts";
import { type Advice, advise, command } from "../../operator/daemons/trouble/advice.ts";
import { sayObjects } from "../../operator/text.ts";
import { type DriverObjects, pluginOn, podsOf, workloadOf } from "../cluster/drivers.ts";
import { aboutNode, type Finding } from "../findings/finding.ts";
import { formatWhere } from "../findings/source.ts";

/** What shows why a node lacks a driver. */
interface DriverFacts {
  readonly operatorNamespace: string;
  readonly csi: DriverObjects;
  /** Those in the operator's namespace. */
  readonly daemonSets: readonly Stored<DaemonSet>[];
}

/** The finding about a driver that no node has registered; undefined if one has. */
export function driverOnNoNode(
  nodes: readonly Node[],
  driver: string,
  operatorNamespace: string,
): Finding | undefined {
  if (nodes.some((node) => hasRegistered(node, driver))) return undefined;
  const pods = command`kubectl -n ${operatorNamespace} get pods`;
  return {
    code: "DriverDown",
    severity: "fault",
    subject: { kind: "CSIDriver", name: driver },
    summary: (name) => `${name} runs on no node`,
    help: [advise("check ceph-csi-operator and its Pods", pods)],
  };
}

/**
 * The finding about a driver that has no ready provisioner. Undefined if nothing shows that it should
 * have one here: a driver that somebody else has installed may run anywhere.
 */
export function provisionerDown(
  csi: DriverObjects & { readonly deployments?: readonly Stored<Deployment>[] },
  driver: string,
  operatorNamespace: string,
): Finding | undefined {
  const pods = podsOf(csi, driver, "provisioner");
  const workload = workloadOf(csi, driver, "provisioner");
  const signs = [...pods, ...named(csi.drivers, driver), ...named(csi.deployments ?? [], workload)];
  if (csi.pods === undefined || signs.length === 0 || pods.some(isReady)) return undefined;
  return {
    code: "DriverDown",
    severity: "fault",
    subject: { kind: "CSIDriver", name: driver },
    summary: `no provisioner of CSI driver ${driver} is ready`,
    help: [
      advise("see why", command`kubectl -n ${operatorNamespace} describe deployment ${workload}`),
    ],
  };
}

/** The step that restarts the Pod of a plugin. `when` begins its words. */
export function restartPlugin(pod: Pod | undefined, node: string, when: string): Advice {
  return advise(
    `${when}, restart the driver on node ${node}. Mounts of the kernel continue, but those of ceph-fuse and rbd-nbd break`,
    command`kubectl -n ${pod?.metadata.namespace} delete pod ${pod?.metadata.name}`,
  );
}

/** The finding about a node that has not registered a driver, with the reason. */
export function driverNotOnNode(seen: DriverFacts, driver: string, node: Stored<Node>): Finding {
  const { name } = node.metadata;
  const { csi, operatorNamespace: namespace } = seen;
  const lacks = {
    code: "DriverNotOnNode",
    severity: "fault",
    subject: aboutNode(name),
    summary: (name: string) => `node ${name} does not have the CSI driver ${driver}`,
  } as const;
  const hasDriver = named(csi.drivers, driver).length > 0;
  const pod = pluginOn(seen, driver, name);
  if (pod !== undefined && !isReady(pod)) {
    const help = [
      advise(
        "see why its Pod is not ready",
        command`kubectl -n ${namespace} describe pod ${pod.metadata.name}`,
      ),
    ];
    return { ...lacks, help };
  }
  if (pod !== undefined) {
    const field = hasDriver
      ? "spec.nodePlugin.kubeletDirPath of the Driver"
      : "ROOK_CSI_KUBELET_DIR_PATH in Rook's settings";
    const log = command`kubectl -n ${namespace} logs ${pod.metadata.name} -c driver-registrar`;
    const help = [
      advise(
        `if the kubelet's directory is not /var/lib/kubelet, as with k0s and MicroK8s, set ${field}; to check`,
        log,
      ),
    ];
    return {
      ...lacks,
      detail: "its Pod runs there, but the kubelet has not found it",
      help: [...help, restartPlugin(pod, name, "otherwise")],
    };
  }
  return { ...lacks, ...placementCause(seen, driver, node) };
}

/** Why the DaemonSet of a plugin has no Pod for a node. */
function placementCause(
  seen: DriverFacts,
  driver: string,
  node: Stored<Node>,
): Pick<Finding, "detail" | "help"> {
  const { csi, daemonSets, operatorNamespace: namespace } = seen;
  const name = workloadOf(csi, driver, "plugin");
  const spec = named(daemonSets, name)[0]?.spec?.template.spec;
  if (spec === undefined)
    return {
      help: [
        advise("check that the driver's plugin is installed", command`kubectl get daemonsets -A`),
      ],
    };
  const { tolerations = [], affinity, nodeSelector = {} } = spec;
  const isChosen =
    matchesAffinity(node, affinity) &&
    Object.entries(nodeSelector).every(([key, value]) => node.metadata.labels?.[key] === value);
  // Kubernetes lets every DaemonSet tolerate most of its own taints
  const taints = (node.spec?.taints ?? []).filter(
    (taint) =>
      !taint.key.startsWith("node.kubernetes.io/") &&
      untoleratedTaint({ ...node, spec: { taints: [taint] } }, tolerations),
  );
  const [object] = named(csi.drivers, driver);
  const change = (
    field: string,
    setting: string,
    edit = command`kubectl -n ${namespace} edit drivers.csi.ceph.io ${driver}`,
  ) =>
    object !== undefined
      ? advise(`extend spec.nodePlugin.${field} of the Driver, ${formatWhere(object)}`, edit)
      : advise(
          `extend ${setting} in Rook's settings`,
          command`kubectl -n ${namespace} edit configmap rook-ceph-operator-config`,
        );
  if (!isChosen)
    return {
      detail: "the node affinity of its Pods excludes the node",
      help: [change("affinity", "CSI_PLUGIN_NODE_AFFINITY")],
    };
  if (taints.length === 0) {
    const help = advise(
      "see whether Pod Security or a missing ServiceAccount forbids its Pod",
      command`kubectl -n ${namespace} describe daemonset ${name}`,
    );
    return { detail: "its DaemonSet has no Pod there", help: [help] };
  }
  const added = taints.map(({ key, effect }) => ({ key, operator: "Exists", effect }));
  const patch = JSON.stringify({
    spec: { nodePlugin: { tolerations: [...tolerations, ...added] } },
  });
  return {
    detail: `its Pods do not tolerate the taint ${sayObjects(taints.map(({ key }) => key))}`,
    help: [
      change(
        "tolerations",
        "CSI_PLUGIN_TOLERATIONS",
        command`kubectl -n ${namespace} patch drivers.csi.ceph.io ${driver} --type=merge -p ${patch}`,
      ),
    ],
  };
}
