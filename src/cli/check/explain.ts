import { printable } from "../printable.ts";
import { type Screen, wrap } from "../terminal.ts";
import type { FilesResult } from "./check-files.ts";
import type { Check } from "./decide.ts";

const counted = (count: number, noun: string) => `${count} ${noun}${count === 1 ? "" : "s"}`;

const colors = { ok: "green", warning: "yellow", unknown: "yellow", failed: "red", error: "red" } as const;

/** One line for each finding, in the form that editors and CI systems link to the file, and a summary. */
export function explainFiles({ files, checked, passedOver, findings }: FilesResult, { paint }: Screen): string {
  const lines = printable(findings).map(
    ({ file, line, column, severity, object, message }) =>
      `${file}:${line}:${column}: ${paint(colors[severity], severity)}: ${object === undefined ? "" : `${object}: `}${message}\n`,
  );
  const count = (severity: "error" | "warning") => counted(findings.filter((each) => each.severity === severity).length, severity);
  const others = passedOver === 0 ? "" : `; passed over ${passedOver} of other kinds`;
  return `${lines.join("")}${count("error")}, ${count("warning")} in ${counted(checked, "object")} of ${counted(files, "file")}${others}\n`;
}

const titles: Readonly<Record<Check["name"], string>> = {
  kubernetes: "Kubernetes",
  rook: "Rook",
  operator: "Operator",
  crds: "CRDs",
  rights: "Rights",
  podSecurity: "Pod Security",
  protection: "Protection",
  drivers: "CSI drivers",
  snapshots: "Snapshots",
  kernels: "Kernels",
  nodes: "Nodes",
};

/** The checks and a summary. A command stays on one line, so that users can copy it. */
export function explainChecks(checks: readonly Check[], { width, paint }: Screen): string {
  const lines = printable(checks).flatMap(({ name, result, message, command }) => [
    wrap(message, width, `${paint(colors[result], result.padEnd(9))}${titles[name].padEnd(14)}`, " ".repeat(23)),
    ...(command === undefined ? [] : [`${" ".repeat(9)}${paint("bold", command)}`]),
  ]);
  const count = (result: Check["result"]) => checks.filter((each) => each.result === result).length;
  const unknown = count("unknown") === 0 ? "" : `, ${count("unknown")} unknown`;
  return `${lines.join("\n")}\n\n${count("failed")} failed, ${counted(count("warning"), "warning")}${unknown}\n`;
}
