import { RE2JS } from "re2js";

/**
 * Compiles a regular expression with Go's syntax, as Rook does, into a test that matches anywhere in a text. Matching takes linear
 * time, so that a pattern of one cluster cannot slow down the others.
 *
 * @throws RE2JSException with Go's message if the pattern is invalid
 * @example goRegex("^active\\+clean$")("active+clean") // true
 */
export function goRegex(pattern: string): (text: string) => boolean {
  // every unset filter of a spec, in every pass
  if (pattern === "") return () => true;
  const compiled = RE2JS.compile(pattern);
  return (text) => compiled.test(text);
}
