import type { FieldChange } from "../../kube/index.ts";
import { keyIdAnnotation, keyRecordAnnotation } from "../key-record.ts";

/** What a part of a Pod's template stands for, with its fields. The first that fits counts. */
const causes: readonly (readonly [cause: string, fields: readonly string[]])[] = [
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
];

/** Whether the change of a Deployment replaces its Pods. */
export const isOfTemplate = ({ path: [part, field] }: FieldChange): boolean =>
  part === "spec" && field === "template";

/** Why these changes of its Deployment restart a daemon; undefined if they do not. */
export function explainRestart(changes: readonly FieldChange[]): string | undefined {
  const found = new Set(changes.filter(isOfTemplate).map(causeOf));
  if (found.size === 0) return undefined;
  const inOrder = [...causes.map(([cause]) => cause), otherCause].filter((each) => found.has(each));
  return `the daemon restarts for a change of its ${inOrder.join(", ")}`;
}

const otherCause = "Pod's settings";

function causeOf({ path }: FieldChange): string {
  const row = causes.find(([, fields]) => fields.some((field) => path.includes(field)));
  return row?.[0] ?? otherCause;
}
