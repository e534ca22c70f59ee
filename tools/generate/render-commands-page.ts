import { commands } from "../../src/cli/commands/index.ts";
import type { Command } from "../../src/cli/frame/command.ts";
import { descriptionOf, entries, flagTerm } from "../../src/cli/frame/help.ts";
import { code, markdownTable } from "./markdown-table.ts";

/** The text of docs/reference/commands.md. */
export function commandsPage(): string {
  const rows = entries(commands).map(([name, { summary }]) => [
    `[${name}](#${name.replaceAll(" ", "-")})`,
    summary,
  ]);
  return `# Commands

For administrators: the commands of \`jackdaw\`. \`jackdaw COMMAND --help\` prints the same.

${markdownTable(["command", "purpose"], rows)}
The package also installs the program \`kubectl-jackdaw\`. If it is in \`PATH\`, \`kubectl jackdaw\` is the same as \`jackdaw\`. In a clone,
\`npm run build\` writes the program to \`dist/main.mjs\`; in the operator's image it is \`rook\`.

| topic | behavior |
| --- | --- |
| flags | \`--name value\` or \`--name=value\`. \`-n\`, \`--context\`, \`--kubeconfig\` and \`-o\` may also stand before the command |
| the cluster | commands [read a kubeconfig](settings.md#kubeconfig-and-proxies) as kubectl does. They reach Ceph through \`exec\` in a mon's Pod |
| colors | only on a terminal, and never if \`NO_COLOR\` is set |
| exit codes | 1 after an error, 2 for an unknown command; some commands have more |
${entries(commands).map(section).join("")}`;
}

function section([name, command]: readonly [string, Command]): string {
  const { flags = {}, operands, examples } = command;
  const rows = Object.entries(flags).map(([flag, described]) => [
    code(flagTerm(flag, described)),
    described.about,
  ]);
  const usage = operands === undefined ? "" : `Its arguments are ${code(operands)}.\n\n`;
  const uses = markdownTable(
    ["example", "purpose"],
    examples.map(([line, about]) => [code(`jackdaw ${line}`), about]),
  );
  return `\n## ${name}\n\n${descriptionOf(command)}\n\n${usage}${rows.length === 0 ? "" : `${markdownTable(["flag", "meaning"], rows)}\n`}${uses}`;
}
