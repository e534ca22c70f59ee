import type { ConfMistake } from "../../src/ceph/conf-mistake.ts";

/** Texts of a ceph.conf that Ceph reads. */
export const readableConfs: readonly string[] = [
  "",
  "\n",
  "# comment",
  "[global]\n",
  "[global]\na = 1\n",
  "[global]\na =\n",
  "[global]\na = 1\n# comment",
  "[global]\na = 1\n  # comment",
  "[global]\na = 1\n;comment",
  "[global]\r\na = 1\r",
  "[global]\na = 1 \\\n  2\n",
  "[global]\n\\\na = 1\n",
  "[global]\n  \n\t\na = 1\n",
  "[global]\na\\#b = 1\n",
  "# comment\n[global]\na = 1\n",
  "a = 1\n",
];

/** Texts that Ceph refuses, each with its first mistake. */
export const unreadableConfs: readonly (readonly [string, ConfMistake["type"], line: number])[] = [
  ["[global]", "noLastLineBreak", 1],
  ["[global]\na = 1", "noLastLineBreak", 2],
  ["[global]\na = 1 # comment", "noLastLineBreak", 2],
  ["[global]\na = 1\n  ", "noLastLineBreak", 3],
  ["[global]\na\n", "noValue", 2],
  ["[global]\na: 1\n", "noValue", 2],
  ["[global]\na # = 1\n", "noValue", 2],
  ["[global\na = 1\n", "noValue", 1],
  ["[global]\n\u00a0\na = 1\n", "noValue", 2],
  ["\ufeff[global]\na = 1\n", "noValue", 1],
  ["  [global]\n  a = 1\n", "indentedSection", 1],
  ["[global]\n  a = 1\n  [osd]\n  b = 2\n", "indentedSection", 3],
  ["a = 1\nb = 2\n", "noSection", 1],
  ["a = 1\n[global]\nb = 2\n", "noSection", 1],
];
