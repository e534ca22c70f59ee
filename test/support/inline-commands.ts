import { readFileSync } from "node:fs";

/**
 * The commands of a program that a page of the repository has in sentences and tables:
 * `ceph osd tree`, without repetitions.
 */
export function inlineCommands(page: string, program: string): string[] {
  const text = readFileSync(new URL(`../../${page}`, import.meta.url), "utf8").replaceAll(
    /^ *```[\s\S]*?^ *```$/gm,
    "",
  );
  const all = [...text.matchAll(/`([^`\n]+)`/g)].map(([, code = ""]) =>
    code.replaceAll("\\|", "|"),
  );
  return [...new Set(all.filter((code) => code.startsWith(`${program} `)))];
}
