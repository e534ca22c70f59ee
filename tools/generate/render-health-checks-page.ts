import type { Named, Row } from "../../src/cli/diagnosis/health-checks/row.ts";
import { healthChecks } from "../../src/cli/diagnosis/health-checks/table.ts";
import { sayCommand } from "../../src/operator/daemons/trouble/advice.ts";
import { code, markdownTable } from "./markdown-table.ts";

/** With these, every step of a row applies. */
export const placeholders: Readonly<Named> = {
  isRook: false,
  daemon: "NAME",
  pod: "POD",
  spareMonPod: "POD",
  pg: "PG",
  filesystem: "FILESYSTEM",
  clientNode: "NODE",
  monFreePercent: 50,
  osdCount: 1,
  flags: () => ["FLAG"],
  flagged: [{ who: "NODE", flags: "FLAG" }],
  damaged: { safe: ["PG"], doubtful: ["PG"], unlisted: ["PG"] },
};

const sentence = (text: string) => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;

export const meaningOf = ({ meaning }: Row): string => sentence(meaning);

/** The steps of a row as sentences of Markdown. */
export function sentencesOf({ remedy }: Row, named = placeholders): string[] {
  return remedy(named).flatMap((step) => {
    const commands = step?.commands?.map((each) => code(sayCommand(each))).join(" and ");
    return step === undefined ? [] : sentence(commands ? `${step.text}: ${commands}` : step.text);
  });
}

/** The text of docs/reference/health-checks.md. */
export function healthChecksPage(): string {
  const cellsOf = (row: Row) => {
    const steps = sentencesOf(row);
    const ofRook = sentencesOf(row, { ...placeholders, isRook: true }).filter(
      (step) => !steps.includes(step),
    );
    return [
      row.codes.join(", "),
      row.severity,
      meaningOf(row),
      [...steps, ...(ofRook.length === 0 ? [] : ["**With Rook:**", ...ofRook])].join(" "),
    ];
  };
  const sections = Object.entries(healthChecks).map(
    ([title, rows]) =>
      `\n## ${title}\n\n${markdownTable(["check", "severity", "what it means", "what to do"], rows.map(cellsOf))}`,
  );
  return `# Health checks

This page lists the checks behind \`HEALTH_WARN\` and \`HEALTH_ERR\` in Ceph 18 to 21, and what to do about each on Kubernetes.
[\`jackdaw status\`](../operate/check.md#start-with-jackdaw-status) shows the checks that Ceph raises, with the affected daemons, nodes and disks. In the commands, it replaces placeholders such as \`NAME\` with the real values. It offers only the steps that apply. Run Ceph's commands with
[\`jackdaw tools\`](../operate/check.md#run-cephs-commands-with-or-without-the-toolbox). If a daemon does not answer \`ceph tell NAME ops\`, run \`ceph daemon NAME ops\` in its Pod.

The tables show the severity that \`jackdaw status\` gives each check, with these exceptions:

- If Ceph reports a check as an error, the severity is at least a fault, unless a repair or a key rotation is about to clear the check.
- If OSDs have blocked requests for 5 minutes, this is an outage. It is also an outage if a CephFS rank has not become active within 2 minutes.
- Missing replicas are a fault if Ceph cannot restore them because of a flag, too little free space, or too few OSDs.
- Ceph has no check for laggy PGs. They count as progress. To list them, run \`ceph pg ls laggy\`.
- A running repair counts as progress. Faults that a restarting daemon causes also count as progress.
${sections.join("")}`;
}
