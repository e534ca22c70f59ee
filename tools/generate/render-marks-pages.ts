import { operatorKinds } from "../../src/operator/kinds/index.ts";
import { finalizerOf } from "../../src/operator/reconciler/deletion/finalizer.ts";
import { type Mark, type Nature, natures } from "../../test/marks/mark.ts";
import { marks } from "../../test/marks/marks.ts";
import { code, markdownTable } from "./markdown-table.ts";

const nameOf = ({ place, keys }: Mark) =>
  `${place === "other" ? "" : `${place}: `}${keys.map(code).join(", ")}`;

function section(heading: string, nature: Nature): string {
  const chosen = marks.filter(({ is }) => is === nature);
  const costOf = (mark: Mark) => ("ifLost" in mark ? [mark.ifLost] : []);
  const costHead = chosen.flatMap(costOf).length > 0 ? ["if it is lost"] : [];
  const rows = chosen.map((mark) => [nameOf(mark), mark.on, mark.says, ...costOf(mark)]);
  const table = markdownTable(["mark", "where", "what it says", ...costHead], rows);
  return `${heading}\n\n${natures[nature]}\n\n${table}`;
}

/** The text of docs/reference/labels.md. */
export function labelsPage(): string {
  const finalizers = operatorKinds.map(({ kind }) => [code(finalizerOf(kind)), kind.kind]);
  return `# Labels, annotations and records

This page lists the labels, annotations, finalizers and other marks that the operator reads and writes.
In a name, \`*\` stands for any text.

${section("## What the operator reads", "input")}
${section("## What the operator derives", "derived")}
## Finalizers

The operator removes an object's finalizer when the object is being deleted, no other object needs it, and its clean-up is complete.

${markdownTable(["name", "on"], finalizers)}
## Records

The operator [keeps no state](../develop/architecture.md#state) between passes, apart from these records.

${section("### Progress", "progress")}
${section("### Unfinished work", "unfinished")}
${section("### Ownership", "ownership")}
${section("### Identity", "identity")}
## Votes of the witnesses

While a node is silent, each mon's [witness](../operate/node-loss.md) writes the silent daemons and the time to the config-key \`jackdaw/witness/MON\` in Ceph.
A vote counts for 2.5 seconds, and the witness removes it afterwards. The operator never reads the votes. If a vote is lost, the failover only takes longer.
`;
}
