import { readFileSync } from "node:fs";
import { Registry } from "prom-client";
import { parseAllDocuments } from "yaml";
import { createRuntimeMetrics, registerProcessMetrics } from "../../src/library/runtime/index.ts";
import { createFenceGauge } from "../../src/operator/cluster/dead-nodes/metrics.ts";
import { createMirroringGauge } from "../../src/operator/kinds/ceph-block-pool/mirroring-metrics.ts";
import { createCertificateGauges } from "../../src/operator/kinds/ceph-object-store/certificate-metrics.ts";
import { loadCrds, operatorKinds } from "../../src/operator/kinds/index.ts";
import { code, markdownTable } from "./markdown-table.ts";
import { alertsPage } from "./render-alerts-page.ts";
import { codesPage } from "./render-codes-page.ts";
import { commandsPage } from "./render-commands-page.ts";
import { defaultsSection } from "./render-defaults.ts";
import { fieldsPage } from "./render-fields-page.ts";
import { healthChecksPage } from "./render-health-checks-page.ts";
import { labelsPage } from "./render-marks-pages.ts";
import { settingsPage } from "./render-settings-page.ts";

/** The text of every generated page, by its path. Reads manifests/ in the working directory. */
export async function referencePages(): Promise<Record<string, string>> {
  const pages = {
    commands: commandsPage(),
    fields: fieldsPage(await loadCrds(), operatorKinds),
    codes: codesPage(operatorKinds),
    "health-checks": healthChecksPage(),
    alerts: [alertsPage(), metricsSection()].join("\n"),
    settings: [settingsPage(), defaultsSection(), permissionsSection()].join("\n"),
    labels: labelsPage(),
  };
  const note =
    "\n<!-- `make manifests` writes this page; see tools/generate/reference-pages.ts -->\n";
  return Object.fromEntries(
    Object.entries(pages).map(([name, text]) => [`docs/reference/${name}.md`, text + note]),
  );
}

/** What prom-client keeps of a metric, but does not type. */
interface Metric {
  readonly name: string;
  readonly type: unknown;
  readonly help: string;
  readonly labelNames?: readonly string[];
}

function metricsSection(): string {
  const registry = new Registry();
  createRuntimeMetrics(registry);
  createCertificateGauges(registry);
  createFenceGauge(registry);
  createMirroringGauge(registry);
  registerProcessMetrics(registry);
  const metrics: readonly Metric[] = registry.getMetricsAsArray();
  const rows = metrics.map(({ name, type, labelNames = [], help }) => [
    code(name),
    String(type),
    labelNames.join(", ") || "–",
    help,
  ]);
  return `## Metrics

The operator serves these metrics at \`/metrics\` of its health port (\`--health-port\`, 8080 in the
manifests), unless you [close them](../operate/security.md#close-the-operators-metrics). [Monitoring](../operate/monitoring.md) covers the installation, and the metrics of Ceph itself.
By default, \`jackdaw_object_not_ready_seconds\` has values only while monitoring is on.

Metrics named \`controller_runtime_…\`, \`workqueue_…\` and \`leader_election_…\` have the same names and labels as the metrics of controller-runtime, so existing
dashboards work. The operator's histograms have fewer buckets than those of controller-runtime.

${markdownTable(["name", "type", "labels", "meaning"], rows)}
| label | values |
| --- | --- |
| result | \`success\`, \`requeue_after\` (the pass asked for another one), \`error\` |
| verb | get, list, watch, create, update, apply, patch, delete |
| code | the HTTP status, \`unreachable\`, \`aborted\` |
| outcome | \`created\`, \`counted\` (an existing event occurred again), \`dropped\` |
| namespace | empty for a cache of all namespaces |
`;
}

interface Role {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly rules?: readonly (Readonly<
    Record<"apiGroups" | "resources" | "verbs", readonly string[]>
  > & {
    readonly resourceNames?: readonly string[];
  })[];
}

/** Where each role of manifests/common.yaml applies. */
const scopes: Readonly<Record<string, string>> = {
  "rook-ceph-global":
    "This role applies in the whole Kubernetes cluster. The Secret `rook-ceph-mon` contains Ceph's admin key.",
  "rook-ceph-object-bucket":
    "This role applies only in the namespaces where it is bound. These are the namespaces with [bucket claims or users](../s3/buckets.md#permissions-that-the-operator-needs) of an object store.",
  "rook-ceph-operator":
    "This role applies in each namespace with a CephCluster. The operator creates Pods only in dry runs.",
  "rook-ceph-osd-key-rotation":
    "This role applies in each namespace with a CephCluster. It is for the CronJobs that replace the passphrases of OSDs.",
  "rook-ceph-purge-osd":
    "This role applies in each namespace with a CephCluster. It is for the Job that removes OSDs.",
  "rook-ceph-system": "This role applies in the operator's namespace.",
};

function permissionsSection(): string {
  const objects = parseAllDocuments(readFileSync("manifests/common.yaml", "utf8")).map(
    (document) => document.toJS() as Role,
  );
  const sections = objects.flatMap(({ kind, metadata: { name }, rules }) => {
    if (rules === undefined) return [];
    const scope = scopes[name];
    if (scope === undefined)
      throw new Error(
        `${kind} ${name} is new: add where it applies to tools/generate/reference-pages.ts`,
      );
    const rows = rules.map(({ apiGroups, resources, resourceNames = ["all"], verbs }) =>
      [apiGroups.map((group) => group || "core"), resources, resourceNames, verbs].map((list) =>
        list.join(", "),
      ),
    );
    return `\n### ${kind} ${name}\n\n${scope}\n\n${markdownTable(["group", "resources", "names", "verbs"], rows)}`;
  });
  return `## Permissions of the operator

The following tables list what the operator may do. [Architecture](../develop/architecture.md#cache-and-permissions) has the reasons.

\`manifests/common.yaml\` grants all these permissions for the namespace \`rook-ceph\`. Before you create a CephCluster in another namespace, create the
Roles, their bindings and the service accounts of Ceph's Pods there. \`manifests/second-cluster.yaml\` is an example. The following command creates the Roles, bindings and service accounts in any namespace:

\`\`\`sh
kubectl -n rook-ceph exec deploy/rook-ceph-operator -- rook rights NAMESPACE | kubectl apply -f -
\`\`\`

If the Roles or their bindings are missing, the CephCluster reports \`MissingRights\`, and its message contains the command that creates them.

To [fence dead nodes](../troubleshoot/dead-nodes.md), the operator also needs \`manifests/fencing.yaml\`. That file grants \`list\` on all Pods and \`patch\` on Nodes. An admission policy limits such patches to the operator's own taint.

To [keep a copy of the policy against deletions](../operate/back-up.md#the-copy-of-the-policy), the operator also needs \`manifests/protection-copy.yaml\`. That file lets it read that policy and its binding, and write their two copies.
${sections.join("")}`;
}
