import { stringify } from "yaml";
import type { KubeObject } from "../library/kube/index.ts";
import { CephCluster } from "./api/ceph-cluster/ceph-cluster.ts";
import { operatorKinds } from "./kinds/index.ts";

/** One rule of a Role. */
export interface Right {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

const all = ["create", "delete", "get", "list", "patch", "watch"] as const;

/**
 * The finalizers of every kind that the operator reconciles: the CephCluster's, then the others' by
 * the names of their kinds.
 */
const finalizers: readonly string[] = operatorKinds
  .map(({ kind }) => kind)
  .filter(({ apiVersion }) => apiVersion === CephCluster.apiVersion)
  .toSorted(
    (a, b) => Number(b === CephCluster) - Number(a === CephCluster) || (a.kind < b.kind ? -1 : 1),
  )
  .map(({ plural }) => `${plural}/finalizers`);

/** The operator's permissions in a namespace with a CephCluster. */
const rights: readonly Right[] = [
  {
    apiGroups: [""],
    resources: ["configmaps"],
    verbs: ["create", "get", "list", "patch", "watch"],
  },
  { apiGroups: [""], resources: ["secrets", "services"], verbs: all },
  { apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: all },
  { apiGroups: [""], resources: ["pods"], verbs: ["create", "delete", "list", "patch", "watch"] },
  { apiGroups: [""], resources: ["limitranges", "resourcequotas"], verbs: ["list"] },
  { apiGroups: [""], resources: ["events"], verbs: ["create", "get", "list", "patch"] },
  { apiGroups: ["apps"], resources: ["deployments"], verbs: all },
  {
    apiGroups: ["batch"],
    resources: ["jobs"],
    verbs: ["create", "delete", "list", "patch", "watch"],
  },
  { apiGroups: ["batch"], resources: ["cronjobs"], verbs: all },
  {
    apiGroups: ["discovery.k8s.io"],
    resources: ["endpointslices"],
    verbs: ["create", "delete", "get", "list", "patch"],
  },
  { apiGroups: ["policy"], resources: ["poddisruptionbudgets"], verbs: all },
  { apiGroups: ["monitoring.coreos.com"], resources: ["servicemonitors"], verbs: all },
  {
    apiGroups: ["ceph.rook.io"],
    resources: finalizers,
    verbs: ["update"],
  },
];

/** The permissions of a Job that removes OSDs. */
const purgeRights: readonly Right[] = [
  { apiGroups: ["apps"], resources: ["deployments"], verbs: ["delete"] },
];

/**
 * The permissions of the CronJobs that replace passphrases. No other Pod of their service account
 * gets a token for the API server.
 */
const rotationRights: readonly Right[] = [
  { apiGroups: [""], resources: ["secrets"], verbs: ["get", "patch"] },
];

/**
 * The service account of the Job that removes OSDs (manifests/osd-purge.yaml), and the name of its
 * Role.
 */
const purge = "rook-ceph-purge-osd";

/** Service accounts of the Ceph Pods. */
const accounts = [
  "rook-ceph-default",
  "rook-ceph-mgr",
  "rook-ceph-osd",
  "rook-ceph-cmd-reporter",
  purge,
] as const;

/**
 * The name of the operator's Role and its binding. Rook has none of this name: a binding cannot
 * change its role.
 */
const roleName = "rook-ceph-operator";

/**
 * The objects that a namespace needs for a CephCluster: service accounts for the Ceph Pods, and the
 * operator's permissions.
 */
export function namespaceObjects(namespace: string, operatorNamespace: string): KubeObject[] {
  const accountsOfPods = accounts.map((name) => ({
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: { name, namespace },
  }));
  return [
    ...accountsOfPods,
    ...roleWithBinding({
      namespace,
      name: roleName,
      rules: rights,
      account: { name: "rook-ceph-system", namespace: operatorNamespace },
    }),
    ...roleWithBinding({
      namespace,
      name: purge,
      rules: purgeRights,
      account: { name: purge, namespace },
    }),
    ...roleWithBinding({
      namespace,
      name: "rook-ceph-osd-key-rotation",
      rules: rotationRights,
      account: { name: "rook-ceph-osd", namespace },
    }),
  ];
}

const api = "rbac.authorization.k8s.io";

/**
 * A Role and its binding to a service account; without a namespace, a ClusterRole and its binding.
 */
export function roleWithBinding({
  namespace,
  name,
  rules,
  account,
}: {
  readonly namespace?: string;
  readonly name: string;
  readonly rules: readonly Right[];
  readonly account: { readonly name: string; readonly namespace: string };
}): KubeObject[] {
  const [kind, metadata] =
    namespace === undefined ? ["ClusterRole", { name }] : ["Role", { name, namespace }];
  const role = { apiVersion: `${api}/v1`, kind, metadata, rules };
  const binding = {
    apiVersion: `${api}/v1`,
    kind: `${kind}Binding`,
    metadata,
    roleRef: { apiGroup: api, kind, name },
    subjects: [{ kind: "ServiceAccount", ...account }],
  };
  return [role, binding];
}

/** The same as YAML, for kubectl apply. */
export function renderRights(namespace: string, operatorNamespace: string): string {
  return namespaceObjects(namespace, operatorNamespace)
    .map((object) => stringify(object, { version: "1.1", aliasDuplicateObjects: false }))
    .join("---\n");
}
