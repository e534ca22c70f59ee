import { counted } from "../../operator/text.ts";
import { printable } from "../frame/printable.ts";
import { type Screen, wrap } from "../frame/terminal.ts";
import type { Check } from "./decide.ts";

const colors = { ok: "green", warning: "yellow", unknown: "yellow", failed: "red" } as const;

const titles: Readonly<Record<Check["name"], string>> = {
  kubernetes: "Kubernetes",
  rook: "Rook",
  operator: "Operator",
  crds: "CRDs",
  rights: "Permissions",
  podSecurity: "Pod Security",
  protection: "Protection",
  helm: "Helm",
  drivers: "CSI drivers",
  snapshots: "Snapshots",
  kernels: "Kernels",
  nodes: "Nodes",
  fences: "Fences",
  hazards: "Hazards",
};

/** The checks and a summary. A command stays on one line, so that users can copy it. */
export function explainChecks(checks: readonly Check[], { width, paint }: Screen): string {
  const lines = printable(checks).flatMap(({ name, result, message, command }) => [
    wrap(
      message,
      width,
      `${paint(colors[result], result.padEnd(9))}${titles[name].padEnd(14)}`,
      " ".repeat(23),
    ),
    ...(command === undefined ? [] : [`${" ".repeat(9)}${paint("bold", command)}`]),
  ]);
  const count = (result: Check["result"]) => checks.filter((each) => each.result === result).length;
  const unknown = count("unknown") === 0 ? "" : `, ${count("unknown")} unknown`;
  return `${lines.join("\n")}\n\n${count("failed")} failed, ${counted(count("warning"), "warning")}${unknown}\n`;
}
