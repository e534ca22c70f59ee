/**
 * A name as one argument of a command that users copy into a shell, such as a remedy. A plain name stays as it is.
 *
 * @example shellWord("$(date)") // '$(date)'
 */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

/**
 * A value of a spec for a sentence: in quotes if it is empty, or contains blanks or other characters that readers would not see.
 *
 * @example visible("ssd ") // "ssd "
 */
export function visible(text: string): string {
  if (/^[^\s\p{C}]+$/u.test(text)) return text;
  return JSON.stringify(text).replaceAll(/(?! )[\s\p{C}]/gu, (each) => `\\u${(each.codePointAt(0) ?? 0).toString(16).padStart(4, "0")}`);
}
