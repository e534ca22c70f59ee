import { checkOfAlert } from "../../test/monitoring/alert-remedies.ts";
import { type AlertRule, alertsOf } from "../../test/monitoring/manifests.ts";

/** The first part of docs/reference/alerts.md: the alerts of manifests/monitoring. */
export function alertsPage(): string {
  return `# Alerts and metrics

This page lists the alerts and the [metrics](#metrics) of the operator. [Monitoring](../operate/monitoring.md) says how to install them.

When an alert fires, its annotation \`description\` tells you what to do. [\`jackdaw status\`](../operate/check.md#start-with-jackdaw-status) shows the cause in your cluster.

## Alerts about Ceph

${alertTable(alertsOf("prometheus-ceph-rules"))}
## Alerts about the operator

${alertTable(alertsOf("rook-ceph-operator-rules"))}`;
}

function alertTable(rules: readonly AlertRule[]): string {
  const rows = rules.map(({ alert, expr, labels, annotations, for: after = "0m" }) => {
    const summary = withPlaceholders(annotations["summary"] ?? "");
    const check = checkOfAlert(alert, expr);
    const link = check === undefined ? "" : ` ([${check}](health-checks.md))`;
    return `| ${alert} | ${labels["severity"] ?? ""} | ${after} | ${summary}${link} |\n`;
  });
  return `| alert | severity | after | what happens |\n| --- | --- | --- | --- |\n${rows.join("")}`;
}

/**
 * A summary with placeholders, such as DAEMON for `{{ $labels.ceph_daemon }}` and N for
 * `{{ $value }}`.
 */
function withPlaceholders(summary: string): string {
  return summary
    .replaceAll(/ (?:of|in) Ceph cluster \{\{ \$labels\.cluster \}\}/g, "")
    .replaceAll(/\{\{ \$labels\.(?:ceph_)?(\w+) \}\}/g, (_template, label: string) =>
      label.toUpperCase(),
    )
    .replaceAll(/\{\{.*?\}\}/g, "N");
}
