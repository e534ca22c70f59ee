// The gate for node updaters, as docs/operate/node-updaters.md shows it.
import { readFileSync } from "node:fs";
import { evaluate } from "@marcbachmann/cel-js";
import { parse } from "yaml";
import type { CephCluster } from "../../src/api/ceph-cluster/ceph-cluster.ts";

interface Updater {
  readonly healthChecks: readonly { readonly kind: string; readonly expr: string }[];
}

/** The `spec` in the page's block of YAML that contains this text. */
function specWith(text: string): unknown {
  const page = readFileSync(
    new URL("../../docs/operate/node-updaters.md", import.meta.url),
    "utf8",
  );
  const blocks = [...page.matchAll(/```yaml\n([^`]+)```/g)].map(([, block = ""]) => block);
  const block = blocks.find((each) => each.includes(text));
  if (block === undefined)
    throw new Error(`docs/operate/node-updaters.md has no YAML with ${text}`);
  return (parse(block) as { spec: unknown }).spec;
}

/** What the page adds to the spec of the CephCluster, so that the gate can open. */
export const nodeGateSpec = () =>
  specWith("muteHealthWarning:") as Pick<CephCluster["spec"], "healthCheck">;

/** Evaluates the page's check for the kind of this object, with the variables that tuppr sets. */
export function passesNodeGate(object: {
  readonly kind?: string;
  readonly status?: unknown;
}): boolean {
  const { healthChecks } = specWith("healthChecks:") as Updater;
  const check = healthChecks.find(({ kind }) => kind === object.kind);
  if (check === undefined) throw new Error(`The gate has no check for a ${object.kind}`);
  return evaluate(check.expr, { object, status: object.status ?? {} }) === true;
}
