import {
  type ConfigMap,
  ConfigMap as ConfigMapKind,
  type Node,
  Node as NodeKind,
  PersistentVolumeClaim,
  type Pod,
  Pod as PodKind,
  type Secret,
  Secret as SecretKind,
  Service,
} from "../../library/kube/index.ts";
import {
  hasPower,
  isConnected,
  type KubeStore,
  nodeIps,
  typedStore,
} from "../../library/simkube/index.ts";

/** The simulated Ceph's view of its daemons. Returned objects must not be changed. */
export interface DaemonView {
  /** Pods that can run, by their label `app`. */
  pods(namespace: string, app: string): readonly Pod[];
  /** The other Pods with that label; none if absent. */
  silentPods?(namespace: string, app: string): readonly Pod[];
  secret(namespace: string, name: string): Secret | undefined;
  /**
   * Whether the programs of a node reach Ceph, and since which boot; undefined without that Node.
   */
  machine?(
    node: string,
  ):
    | { readonly isConnected: boolean; readonly hasKubelet: boolean; readonly bootID: string }
    | undefined;
  /** Whether a Service forwards this address to a Pod; if absent, every address has a Service. */
  forwards?(address: string, pod: Pod): boolean;
  /** Changes whenever the Pods may have changed; if absent, they are read for each command. */
  version?(): number;
}

/** What Pods mount, in addition. */
export interface DaemonsAndMounts extends DaemonView {
  configMap(namespace: string, name: string): ConfigMap | undefined;
  claim(namespace: string, name: string): PersistentVolumeClaim | undefined;
}

/** Whether a node has its kubelet, but does not reach the other nodes. */
export function lacksPeers(view: DaemonView, node: string): boolean {
  const machine = view.machine?.(node);
  return machine !== undefined && machine.hasKubelet && !machine.isConnected;
}

const outlivingApps: readonly string[] = ["rook-ceph-mgr", "rook-ceph-mds"];

/**
 * The daemons of a simulated Kubernetes: Pods on nodes with power whose addresses are still valid.
 * Only a kubelet ends a process. So a mgr or an MDS outlives the forced deletion of its Pod, until
 * its node has a kubelet again, loses power or is deleted.
 */
export function daemonsIn(kubeStore: KubeStore): DaemonsAndMounts {
  const store = typedStore(kubeStore);
  const byApp = new Map<string, Map<string, Pod>>();
  let version = 0;
  const idOf = (namespace: string, app: string) => `${namespace}/${app}`;
  const note = (pod: Pod, isThere: boolean): void => {
    const app = pod.metadata.labels?.["app"];
    if (app === undefined) return;
    version += 1;
    const id = idOf(pod.metadata.namespace ?? "", app);
    const pods = byApp.getOrInsert(id, new Map());
    if (isThere) pods.set(pod.metadata.uid ?? "", pod);
    else pods.delete(pod.metadata.uid ?? "");
  };
  for (const pod of store.list(PodKind)) note(pod, true);
  const isFrozen = (name = ""): boolean => {
    const node = store.get(NodeKind, { name });
    return node !== undefined && !hasPower(node) && isConnected(node);
  };
  /** The deleted Pods whose processes still run, by their UIDs. */
  const orphans = new Map<string, Pod>();
  const notePod = (pod: Pod, isDeleted: boolean): void => {
    const { uid = "", labels } = pod.metadata;
    const isOrphan =
      isDeleted && outlivingApps.includes(labels?.["app"] ?? "") && isFrozen(pod.spec?.nodeName);
    if (isOrphan) orphans.set(uid, pod);
    else orphans.delete(uid);
    note(pod, !isDeleted || isOrphan);
  };
  kubeStore.subscribe((resource, { object, type }) => {
    if (resource.kind === "Pod") notePod(object, type === "deleted");
    if (resource.kind === "Node") for (const pod of orphans.values()) notePod(pod, true);
    if (resource.kind === "Node" || resource.kind === "Service") version += 1;
  });
  const runs = (pod: Pod): boolean => {
    const node = pod.spec?.nodeName ? store.get(NodeKind, { name: pod.spec.nodeName }) : undefined;
    return node !== undefined && isConnected(node) && isReachable(pod, node);
  };
  const all = (namespace: string, app: string) => [
    ...(byApp.get(idOf(namespace, app))?.values() ?? []),
  ];
  return {
    pods: (namespace, app) => all(namespace, app).filter(runs),
    silentPods: (namespace, app) => all(namespace, app).filter((pod) => !runs(pod)),
    secret: (namespace, name) => store.get(SecretKind, { namespace, name }),
    configMap: (namespace, name) => store.get(ConfigMapKind, { namespace, name }),
    claim: (namespace, name) => store.get(PersistentVolumeClaim, { namespace, name }),
    machine: (name) => {
      const node = store.get(NodeKind, { name });
      return (
        node && {
          isConnected: isConnected(node),
          hasKubelet: hasPower(node),
          bootID: node.status?.nodeInfo?.bootID ?? "",
        }
      );
    },
    forwards: (address, { metadata: { namespace, labels = {} } }) =>
      store
        .list(Service, namespace)
        .filter(({ spec }) => spec?.clusterIP === address)
        .flatMap(({ spec }) => (spec?.selector === undefined ? [] : [spec.selector]))
        .some((selector) =>
          Object.entries(selector).every(([key, value]) => labels[key] === value),
        ),
    version: () => version,
  };
}

/**
 * A daemon on the host network keeps listening on the address that its node had when it started.
 */
function isReachable({ spec, status }: Pod, node: Node): boolean {
  return (
    spec?.hostNetwork !== true ||
    status?.podIP === undefined ||
    nodeIps(node).includes(status.podIP)
  );
}
