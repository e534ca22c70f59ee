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

This page lists the commands of \`jackdaw\`. \`jackdaw COMMAND --help\` prints the same information for one command.

${markdownTable(["command", "purpose"], rows)}
The package also installs the program \`kubectl-jackdaw\`. If it is in \`PATH\`, \`kubectl jackdaw\` is the same as \`jackdaw\`. In a clone,
\`npm run build\` writes the CLI to \`dist/main.mjs\`. In the operator's image, the CLI is named \`rook\`.

| topic | behavior |
| --- | --- |
| flags | \`--name value\` or \`--name=value\`. \`-n\`, \`--context\`, \`--kubeconfig\` and \`-o\` can also come before the command |
| the cluster | commands [read a kubeconfig](settings.md#kubeconfig-and-proxies) as kubectl does. They reach Ceph through \`exec\` in a mon's Pod |
| colors | only on a terminal, and never if \`NO_COLOR\` is set |
| exit codes | 1 after an error, 2 for an unknown command; some commands have more exit codes |
${entries(commands).map(section).join("")}
${jsonSection}`;
}

const jsonSection = `## The JSON of the commands

### JSON of \`status\`

The JSON contains the cluster's figures and the fields \`state\`, \`operatorProgram\`, \`source\`, \`objects.notReady\`, \`notChecked\` and \`problems\`. \`objects.notReady\` has the complete status messages. Each problem has \`severity\`, \`code\`, \`summary\`, \`detail\`, \`since\`, \`evidence\`, \`effects\`, \`claims\`, \`involved\`,
\`remedy\` and \`isOfTenant\`. In \`operatorProgram\`, \`version\` is the tag of the image. \`build\` has the \`version\` and \`commit\` that the running operator reports.

### JSON of \`probe\`

| field of \`--output json\` | content |
| --- | --- |
| \`state\` | \`passed\`, \`warning\`, \`fault\` or \`unchecked\` |
| \`nodes\`, \`classes\` | The rows of the matrices. Each check has a \`verdict\`: \`ok\`, \`warning\`, \`fault\` or \`unchecked\`. If you pass \`--speed\`, each class also has the field \`speed\` |
| \`problems\` | Each problem has \`severity\`, \`code\`, \`summary\`, \`evidence\` and \`remedy\`. Its \`nodes\` and \`classes\` list where it occurs |
| \`notChecked\`, \`notes\` | Why some checks were skipped, and the limitations of the checks that passed |

### JSON of \`capacity\`

Amounts are in bytes. Ratios range from 0 to 1.
With \`--without\`, the key \`without\` takes the place of \`worstDisk\` and \`worstNode\`. If several OSDs depend on the worst disk,
\`worstDisk.device\` has the disk's \`node\` and \`name\`. If the number of PGs limits a pool, \`limit.fewPgs\` has that number.
\`isClose\` says that the estimate is so near to Ceph's \`backfillfull\` limit that the real usage could end on either side of that limit. \`unsettledPgs\` counts the PGs that are degraded, moving or inactive.
`;

/** The help is plain text, in which a flag has no marks. */
const withFlagsAsCode = (text: string) => text.replaceAll(/(?<= )--?[a-z][a-z-]*/g, code);

function section([name, command]: readonly [string, Command]): string {
  const { flags = {}, operands, examples } = command;
  const rows = Object.entries(flags).map(([flag, described]) => [
    code(flagTerm(flag, described)),
    withFlagsAsCode(described.about),
  ]);
  const usage = operands === undefined ? "" : `Its arguments are ${code(operands)}.\n\n`;
  const uses = markdownTable(
    ["example", "purpose"],
    examples.map(([line, about]) => [code(`jackdaw ${line}`), about]),
  );
  return `\n## ${name}\n\n${withFlagsAsCode(descriptionOf(command))}\n\n${usage}${rows.length === 0 ? "" : `${markdownTable(["flag", "meaning"], rows)}\n`}${uses}`;
}
