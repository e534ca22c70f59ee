import { acceptanceOf } from "../../../operator/hazards/acceptance.ts";
import { counted } from "../../../operator/text.ts";
import { printable } from "../../frame/printable.ts";
import type { Screen } from "../../frame/terminal.ts";
import type { FileFinding, FilesResult } from "./check-files.ts";
import type { Operator } from "./finding.ts";
import type { Place } from "./written.ts";

const colors = { warning: "yellow", error: "red" } as const;

const nothingChecked =
  "Nothing was checked: these files have no object of Ceph's kinds, and no values of the chart rook-ceph-cluster";

const nameTheCause =
  "A code alone also accepts every later cause. To accept only the present one, write all that is in the brackets.";

// GitHub Actions takes a line that begins with :: for a command
const sayPlace = ({ file, line, column }: Place) =>
  `${/^\s*::/.test(file) ? "./" : ""}${file}:${line}:${column}`;
const sayFinding = ({ object, message, code, cause }: FileFinding) =>
  `${object === undefined ? "" : `${object}: `}${message}${code === undefined ? "" : ` [${acceptanceOf({ code, cause })}]`}`;

/**
 * One line for each finding, in the form that editors and CI systems link to the file, then what it
 * has checked and what not.
 */
export function explainFiles(given: FilesResult, { paint }: Screen, operator?: Operator): string {
  const result = printable(given);
  const lines = result.findings.map(
    (each) =>
      `${sayPlace(each)}: ${paint(colors[each.severity], each.severity)}: ${sayFinding(each)}`,
  );
  const nothing = result.checked === 0 ? [`${paint("yellow", "warning")}: ${nothingChecked}`] : [];
  return `${[...lines, ...nothing, ...summaryOf(result, operator)].join("\n")}\n`;
}

/**
 * The same with commands for GitHub Actions, which shows each finding at its line of a pull
 * request.
 */
export function annotateFiles(given: FilesResult, operator?: Operator): string {
  const result = printable(given);
  const lines = result.findings.map((each) => {
    const place = `file=${each.file.replaceAll(/[%:,]/g, encodeURIComponent)},line=${each.line},col=${each.column}`;
    return `::${each.severity} ${place}::${`${sayPlace(each)}: ${sayFinding(each)}`.replaceAll("%", "%25")}`;
  });
  const nothing = result.checked === 0 ? [`::warning::${nothingChecked}`] : [];
  return `${[...lines, ...nothing, ...summaryOf(result, operator)].join("\n")}\n`;
}

/** `operator` is undefined if the user has named none. */
function summaryOf(result: FilesResult, operator?: Operator): string[] {
  const { files, checked, passedOver, findings, clusters, unchecked, hasRook } = result;
  const count = (severity: "error" | "warning", more = 0) =>
    counted(findings.filter((each) => each.severity === severity).length + more, severity);
  const others = passedOver === 0 ? "" : `; passed over ${passedOver} of other kinds`;
  return [
    ...result.accepted.map((each) => `accepted: ${sayPlace(each)}: ${sayFinding(each)}`),
    ...(result.accepted.some(({ cause }) => cause !== undefined) ? [nameTheCause] : []),
    ...result.staleAcceptances.map(
      (each) =>
        `stale: ${sayPlace(each)}: ${each.word} accepts no warning here; correct or remove it`,
    ),
    ...clusters.map((each) => `checked: ${sayPlace(each)}: CephCluster/${each.name}`),
    ...unchecked.map((each) => `not checked: ${sayPlace(each)}: ${each.message}`),
    ...(hasRook && operator === undefined
      ? [
          "These files install Rook, but were judged for Jackdaw. If you keep Rook, add --operator rook.",
        ]
      : []),
    `${count("error")}, ${count("warning", checked === 0 ? 1 : 0)} in ${counted(checked, "object")} of ${counted(files, "file")}${others}`,
  ];
}
