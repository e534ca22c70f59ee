import { readFileSync } from "node:fs";

/**
 * The files that a page has its reader write: each block of code after a sentence that ends with a
 * file's name.
 */
export function filesOfPage(page: string): Map<string, string> {
  return filesOfText(readFileSync(new URL(`../../${page}`, import.meta.url), "utf8"));
}

/** The same for the text of a page. */
export function filesOfText(text: string): Map<string, string> {
  const files = new Map<string, string>();
  for (const [, name = "", code = ""] of text.matchAll(
    /`([\w.]+)`:\n\n```(?!sh\n)\w+\n([\s\S]*?)^```$/gm,
  ))
    files.set(name, files.has(name) ? `${files.get(name)}\n${code}` : code);
  return files;
}
