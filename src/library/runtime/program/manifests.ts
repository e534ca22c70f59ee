import { isPromise } from "node:util/types";
import { ConfigurationError } from "../../kube/credentials/configuration-error.ts";
import type { Deployment } from "../../kube/kinds.ts";
import type { KubeObject, ObjectMeta } from "../../kube/object.ts";
import { type ControllerManager, createManager, forwardTo } from "../manager/controller-manager.ts";
import type { PolicyRule } from "../manager/declarations.ts";
import type { Operator, OperatorPod } from "./operator.ts";

/** Where and from what an operator runs. */
export interface ManifestOptions {
  /** Its entry point calls `runOperator`. */
  readonly image: string;
  /** `NAME-system` if absent. */
  readonly namespace?: string | undefined;
  /**
   * The only namespace that it watches, and in which it gets rights for namespaced kinds; all if
   * absent.
   */
  readonly watchNamespace?: string | undefined;
  /** Of health and metrics; 8080 if absent. With 0, the Pod has no probes. */
  readonly port?: number | undefined;
  /** Also logs passes that change nothing. */
  readonly verbose?: boolean | undefined;
}

type Description = Pick<ControllerManager, "crds" | "rules" | "kinds">;

function managerWithoutCluster(name: string): ControllerManager {
  const kube = forwardTo(() => {
    throw new Error(
      `The setup of ${name} uses the cluster; move that to a reconciler or to manager.add.`,
    );
  });
  return createManager({ name, kube });
}

/**
 * What an operator declares, without a cluster.
 *
 * @throws ConfigurationError if its setup is asynchronous
 * @example for (const crd of describeOperator(operator).crds()) await kube.create(CustomResourceDefinition, crd);
 */
export function describeOperator({ name, setup }: Operator): Description {
  const manager = managerWithoutCluster(name);
  if (!isPromise(setup(manager))) return manager;
  throw new ConfigurationError(
    `The setup of ${name} is async; use the commands crds and manifests, or await before defineOperator.`,
  );
}

/**
 * `describeOperator` for any setup.
 *
 * @example const crds = (await awaitDescription(operator)).crds();
 */
export async function awaitDescription({ name, setup }: Operator): Promise<Description> {
  const manager = managerWithoutCluster(name);
  await setup(manager);
  return manager;
}

/**
 * All objects that install an operator: CRDs, namespace, service account, the rights that its
 * declarations need, and a Deployment that meets the restricted Pod Security Standard.
 *
 * @param described What the operator declares, if its setup has already run.
 * @example const objects = manifestsOf(operator, { image: "registry.example.org/widgets:1.0" });
 */
export function manifestsOf(
  operator: Operator,
  options: ManifestOptions,
  described = describeOperator(operator),
): KubeObject[] {
  const { name } = operator;
  const { namespace = `${name}-system`, watchNamespace } = options;
  const labels = { "app.kubernetes.io/name": name };
  const metadata = { name, namespace, labels };
  const apiGroup = "rbac.authorization.k8s.io";
  const apiVersion = `${apiGroup}/v1`;
  const subjects = [{ kind: "ServiceAccount", name, namespace }];
  const grant = (kind: "Role" | "ClusterRole", role: ObjectMeta, rules: readonly PolicyRule[]) => {
    const binding = {
      apiVersion,
      kind: `${kind}Binding`,
      metadata: role,
      subjects,
      roleRef: { apiGroup, kind, name: role.name },
    };
    return rules.length === 0 ? [] : [{ apiVersion, kind, metadata: role, rules }, binding];
  };
  // Kubernetes has ClusterRoles with plain names, such as `view`
  const wide = { name: `${name}-operator`, labels };
  const objects = [
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    ...grant(
      "ClusterRole",
      wide,
      described.rules(watchNamespace === undefined ? undefined : "Cluster"),
    ),
    ...(watchNamespace === undefined
      ? []
      : grant("Role", { ...wide, namespace: watchNamespace }, described.rules("Namespaced"))),
    ...grant("Role", metadata, [
      {
        apiGroups: ["coordination.k8s.io"],
        resources: ["leases"],
        verbs: ["get", "create", "update"],
      },
    ]),
  ];
  // `kubectl delete -f` must not delete a namespace that others use
  const own =
    options.namespace === undefined
      ? [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }]
      : [];
  return [...described.crds(), ...own, ...objects, deploymentOf(metadata, options, operator.pod)];
}

function deploymentOf(
  metadata: { name: string; namespace: string; labels: Record<string, string> },
  options: ManifestOptions,
  { volumes, ...ofContainer }: OperatorPod = {},
): Deployment {
  const { name, namespace, labels } = metadata;
  const { image, watchNamespace, port, verbose } = options;
  const flag = (key: string, value: string | number | undefined) =>
    value === undefined ? [] : [key, String(value)];
  const served = {
    ports: [{ name: "http", containerPort: port ?? 8080 }],
    livenessProbe: {
      httpGet: { path: "/healthz", port: "http" },
      timeoutSeconds: 5,
      failureThreshold: 6,
    },
    readinessProbe: { httpGet: { path: "/readyz", port: "http" }, timeoutSeconds: 5 },
  };
  const container = {
    name: "operator",
    image,
    args: [
      "--production",
      "--namespace",
      namespace,
      ...flag("--watch-namespace", watchNamespace),
      ...flag("--port", port),
      ...(verbose ? ["--verbose"] : []),
    ],
    ...(port === 0 ? {} : served),
    resources: { requests: { cpu: "10m", memory: "128Mi" } },
    ...ofContainer,
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ["ALL"] },
    },
  };
  const securityContext = {
    runAsNonRoot: true,
    runAsUser: 1000,
    seccompProfile: { type: "RuntimeDefault" },
  };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          serviceAccountName: name,
          securityContext,
          containers: [container],
          ...(volumes && { volumes }),
        },
      },
    },
  };
}
