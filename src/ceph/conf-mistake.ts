/** A mistake for which Ceph refuses a whole ceph.conf. Lines begin at 1. */
export interface ConfMistake {
  readonly type: "noLastLineBreak" | "noValue" | "indentedSection" | "noSection";
  readonly line: number;
}

/**
 * The first mistake with which every Ceph program exits at its start; undefined if none is certain.
 * This is no whole parser: the operator holds restarts for these mistakes, so in doubt a text
 * passes. test/e2e/long/ceph-alone.test.ts compares it with Ceph.
 */
export function confMistakeOf(text: string): ConfMistake | undefined {
  const lines = text.split(/\r\n|\r|\n/);
  const statements = lines.flatMap((whole, index) => {
    // a backslash escapes the next character; at the end of a line, it continues that line
    const isContinued = lines[index - 1]?.endsWith("\\") === true;
    const content = whole.replaceAll(/\\./g, "_").replace(/[#;].*/s, "");
    const isEmpty = /^[ \t]*\\?$/.test(content);
    return isContinued || isEmpty ? [] : [{ content, line: index + 1 }];
  });
  for (const [index, { content, line }] of statements.entries()) {
    if (/^[ \t]+\[/.test(content)) return { type: "indentedSection", line };
    if (/^\[.*\]/s.test(content) || content.endsWith("\\")) continue;
    if (!content.includes("=")) return { type: "noValue", line };
    // Ceph accepts a file that has one option and nothing else
    if (index === 0 && statements.length > 1) return { type: "noSection", line };
  }
  const endsWell = /^$|^[ \t]*[#;]/.test(lines.at(-1) ?? "");
  return endsWell ? undefined : { type: "noLastLineBreak", line: lines.length };
}
