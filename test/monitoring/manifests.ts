import { readdirSync, readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import type { KubeObject } from "../../src/kube/object.ts";

/** One alert of a PrometheusRule. */
export interface AlertRule {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

interface PrometheusRule extends KubeObject {
  readonly spec: {
    readonly groups: readonly { readonly name: string; readonly rules: readonly AlertRule[] }[];
  };
}

// relative to the repository, where both jest and `make manifests` run
const folder = "manifests/monitoring";

/** Every object in manifests/monitoring. */
export const monitoringObjects: readonly KubeObject[] = readdirSync(folder).flatMap((name) =>
  parseAllDocuments(readFileSync(`${folder}/${name}`, "utf8")).map(
    (document) => document.toJS() as KubeObject,
  ),
);

/** The alerts of a PrometheusRule in manifests/monitoring, in their order. */
export function alertsOf(name: string): readonly AlertRule[] {
  const found = monitoringObjects.find(
    ({ kind, metadata }) => kind === "PrometheusRule" && metadata.name === name,
  );
  if (found === undefined) throw new Error(`manifests/monitoring has no PrometheusRule ${name}`);
  return (found as PrometheusRule).spec.groups.flatMap(({ rules }) => rules);
}
