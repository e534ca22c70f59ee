import type { FieldChange } from "../../../library/kube/index.ts";
import { keyIdAnnotation, keyRecordAnnotation } from "../keys/key-record.ts";

/** The parts of a Pod's template, each with its fields. The first that fits counts. */
const parts = [
  ["image", ["image"]],
  ["CephX key", [keyIdAnnotation, keyRecordAnnotation]],
  ["resources", ["resources"]],
  ["placement", ["affinity", "nodeSelector", "tolerations", "topologySpreadConstraints"]],
  ["probes", ["livenessProbe", "readinessProbe", "startupProbe"]],
  ["command", ["command", "args"]],
  ["environment", ["env", "envFrom"]],
  ["volumes", ["volumes", "volumeMounts", "volumeDevices"]],
  ["network", ["hostNetwork", "dnsPolicy", "ports"]],
  ["labels", ["labels"]],
  ["annotations", ["annotations"]],
  ["Pod's settings", ["template"]],
] as const;

export type PodPart = (typeof parts)[number][0];

/** The part of a daemon's Pod to which a changed field of its Deployment belongs. */
export function partOf({ path }: FieldChange): PodPart {
  const row = parts.find(([, fields]) => fields.some((field) => path.includes(field)));
  return row?.[0] ?? "Pod's settings";
}

/** Why these changes of its Deployment restart a daemon; undefined if they do not. */
export function explainRestart(changes: readonly FieldChange[]): string | undefined {
  const ofTemplate = changes.filter(({ path }) => path[0] === "spec" && path[1] === "template");
  const changed = new Set(ofTemplate.map(partOf));
  const inOrder = parts.map(([part]) => part).filter((part) => changed.has(part));
  if (inOrder.length === 0) return undefined;
  return `the daemon restarts for a change of its ${inOrder.join(", ")}`;
}
