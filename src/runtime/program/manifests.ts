import type { Deployment } from "../../kube/kinds.ts";
import type { KubeObject } from "../../kube/object.ts";
import { type ControllerManager, createManager, forwardTo } from "../manager/controller-manager.ts";
import type { Operator } from "./operator.ts";

/** Where and from what an operator runs. */
export interface ManifestOptions {
  /** Its entry point calls `runOperator`. */
  readonly image: string;
  /** `NAME-system` if absent. */
  readonly namespace?: string | undefined;
}

/**
 * What an operator declares, without a cluster.
 *
 * @example for (const crd of describeOperator(operator).crds()) await kube.create(CustomResourceDefinition, crd);
 */
export function describeOperator({ name, setup }: Operator): Pick<ControllerManager, "crds" | "rules" | "kinds"> {
  const kube = forwardTo(() => {
    throw new Error(`The setup of ${name} uses the cluster; move that to a reconciler or to manager.add.`);
  });
  const manager = createManager({ name, kube });
  setup(manager);
  return manager;
}

/**
 * All objects that install an operator: CRDs, namespace, service account, the rights that its declarations need, and a Deployment that
 * meets the restricted Pod Security Standard.
 *
 * @example const objects = manifestsOf(operator, { image: "registry.example.org/widgets:1.0" });
 */
export function manifestsOf(operator: Operator, options: ManifestOptions): KubeObject[] {
  const { name } = operator;
  const { image, namespace = `${name}-system` } = options;
  const described = describeOperator(operator);
  const labels = { "app.kubernetes.io/name": name };
  const metadata = { name, namespace, labels };
  const apiVersion = "rbac.authorization.k8s.io/v1";
  const subjects = [{ kind: "ServiceAccount", name, namespace }];
  // Kubernetes has ClusterRoles with plain names, such as `view`
  const wide = { name: `${name}-operator`, labels };
  const roleRef = (kind: string, role: string) => ({ apiGroup: "rbac.authorization.k8s.io", kind, name: role });
  const lease = { apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs: ["get", "create", "update"] };
  const objects = [
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    { apiVersion, kind: "ClusterRole", metadata: wide, rules: described.rules() },
    { apiVersion, kind: "ClusterRoleBinding", metadata: wide, subjects, roleRef: roleRef("ClusterRole", wide.name) },
    { apiVersion, kind: "Role", metadata, rules: [lease] },
    { apiVersion, kind: "RoleBinding", metadata, subjects, roleRef: roleRef("Role", name) },
  ];
  // `kubectl delete -f` must not delete a namespace that others use
  const own = options.namespace === undefined ? [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }] : [];
  return [...described.crds(), ...own, ...objects, deploymentOf(metadata, image)];
}

function deploymentOf(metadata: { name: string; namespace: string; labels: Record<string, string> }, image: string): Deployment {
  const { name, namespace, labels } = metadata;
  const container = {
    name: "operator",
    image,
    args: ["--production", "--namespace", namespace],
    ports: [{ name: "http", containerPort: 8080 }],
    livenessProbe: { httpGet: { path: "/healthz", port: "http" }, timeoutSeconds: 5, failureThreshold: 6 },
    readinessProbe: { httpGet: { path: "/readyz", port: "http" }, timeoutSeconds: 5 },
    resources: { requests: { cpu: "10m", memory: "128Mi" } },
    securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } },
  };
  const securityContext = { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: "RuntimeDefault" } };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { serviceAccountName: name, securityContext, containers: [container] } },
    },
  };
}
