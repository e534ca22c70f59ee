import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import type { KubeObject } from "../../src/kube/object.ts";

interface Example extends KubeObject {
  readonly spec: {
    readonly healthCheckExprs?: readonly { readonly current: string }[];
    readonly values?: object;
    readonly source?: { readonly helm: { readonly valuesObject: object } };
  };
}

/**
 * The objects of docs/charts.md in their order, with their values. Each HelmRelease and Application
 * is named after its chart.
 */
export function gitOpsExamples(): { readonly object: Example; readonly values: object }[] {
  const page = readFileSync(new URL("../../docs/charts.md", import.meta.url), "utf8");
  return [...page.matchAll(/```yaml\n(apiVersion:[^`]+)```/g)]
    .flatMap(([, text = ""]) =>
      parseAllDocuments(text).map((document) => document.toJS() as Example),
    )
    .map((object) => ({
      object,
      values: object.spec.values ?? object.spec.source?.helm.valuesObject ?? {},
    }));
}
