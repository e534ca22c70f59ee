import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { hasPython } from "../../../../../test/support/has-python.ts";
import { runPython } from "../../../../../test/support/run-python.ts";
import { goRegex } from "../../../api/shared/go-regex.ts";
import { regexAutomaton } from "../../../api/shared/regex-automaton.ts";

const texts = [
  "",
  ..."sda sdb SDB sdb1 sd sdc12 nvme0n1 vdb dm-0 loop0 sd_b sd-b sd[b] sd{,2} sd{b} b]c x.y x+y".split(
    " ",
  ),
  "/dev/sdb",
  "/dev/disk/by-path/pci-0000:00:04.0-scsi-0:0:0:1",
  "/dev/disk/by-label/größe",
  "/dev/disk/by-label/٣",
  "a b",
  "sdb\n",
  "a\nsdb",
  // the Kelvin sign, which is a K without regard to case
  "dis\u212a",
  "/dev/disk/by-id/nvme-Samsung_SSD_980_PRO_2TB_S6B0NL0T123456A",
  "/dev/disk/by-id/nvme-Samsung_SSD_980_PRO_2TB_S6B0NL0T123456A-part1",
];

const patterns = [
  "^sd[b-d]$",
  "^nvme.n1",
  "^/dev/disk/by-path/pci-.*",
  "^sd[^a]",
  "(sdb|sdc)",
  "^vd[b-z]+$",
  "^sd.{1,2}$",
  // Python's `re` would not end
  String.raw`^/dev/disk/by-id/(\w+-?)+-part1$`,
  "^(.*)*X$",
  // it reads these differently, or not at all
  String.raw`^\pL+$`,
  String.raw`[\p{Nd}]$`,
  "(?U)a+",
  "(?m)^sdb$",
  "(?i)disk$",
  "^sd[[:alpha:]]$",
  "^sd[^[:alpha:]]",
  "^sd[[:^alpha:]b]",
  "[[:digit:][:punct:]]",
  "[[:xdigit:]]{2}",
  "[[:space:]]",
  "[[:word:]]+[[:upper:]]",
  String.raw`\Asdb\z`,
  String.raw`^/dev/sd\w\z`,
  "(?<bus>pci|usb)",
  "(?P<bus>pci|usb)",
  "(?i)^SD[b-d]$",
  "^(?i)SDB$",
  "^s(?i)D(?-i)b$",
  "x(?i)Y|S(D)B",
  "(s(?i)D|V)B",
  "(?i:SD)b",
  "(?i-i:SD)b",
  "(?ii)SDB",
  "(?)sdb",
  "(?P<1a>sd)b",
  "^*sd",
  "$?",
  String.raw`\A+sd`,
  "(?s).*",
  "(?is)SD.",
  String.raw`\Qsd[b]\E$`,
  String.raw`\Qx.y`,
  "sd{,2}",
  "sd{b}",
  "d{1,2}",
  String.raw`\d\D`,
  String.raw`[\d_]+$`,
  String.raw`[^\D]`,
  String.raw`[\W]`,
  String.raw`\s|\S\w$`,
  String.raw`\be$`,
  String.raw`\Bb`,
  String.raw`sd\x62`,
  String.raw`sd\x{62}`,
  String.raw`gr\x{f6}`,
  String.raw`sd\x{10062}`,
  String.raw`sd\142`,
  String.raw`[\x{61}-\x{63}]$`,
  "[]b]c",
  "[^]b]$",
  "[a-]$",
  "[+-[:alpha:]]",
  "sd[[]b",
  String.raw`sd\[b\]`,
  String.raw`x\.y|x\+y`,
  "a||b&&c~~",
  "[a&&b]",
  "^(a+)+$",
];

const atoms = fc.constantFrom(
  "s",
  "d",
  "B",
  ".",
  "[a-c]",
  "[^s]",
  "^",
  "$",
  String.raw`\b`,
  String.raw`\d`,
  "(?i)",
  "()",
);
const { expression } = fc.letrec<{ expression: string }>((tie) => ({
  expression: fc.oneof(
    { maxDepth: 4 },
    atoms,
    fc
      .tuple(tie("expression"), fc.constantFrom("", "", "|"), tie("expression"))
      .map((parts) => parts.join("")),
    fc
      .tuple(tie("expression"), fc.constantFrom("*", "+", "?", "*?", "{2}", "{1,3}"))
      .map(([inner, times]) => `(${inner})${times}`),
  ),
}));

/** The texts that each filter matches in the script. */
function inScript(filters: readonly string[]): Record<string, string[] | undefined> {
  const input = JSON.stringify({ automata: filters.map(regexAutomaton), texts });
  const matched = runPython("drivers.match_filters", { input }) as string[][];
  return Object.fromEntries(filters.map((filter, index) => [filter, matched[index]]));
}

const inGo = (filters: readonly string[]) =>
  Object.fromEntries(filters.map((filter) => [filter, texts.filter(goRegex(filter))]));

const withPython = hasPython ? describe : describe.skip; // without python3 the script cannot run

withPython("a filter matches in the script what it does in Go:", () => {
  test("filters of specs, and every kind of syntax", () => {
    expect(inScript(patterns)).toEqual(inGo(patterns));
  });

  test("generated filters", async () => {
    const filters = await fc.sample(expression, { seed: 1, numRuns: 100 });

    expect(inScript(filters)).toEqual(inGo(filters));
  });
});
