// Puts a seeded fault into a source on its way to a bundle or to jest: `edits` are places {file,
// find, put} of files, by their path from the top.

/** The edits that are about the file at `path`. */
function editsOf(edits, path) {
  return edits.filter(({ file }) => path.replaceAll("\\", "/").endsWith(`/${file}`));
}

/** `text` with the places changed; throws where a place is not there exactly once. */
function applyMutant(edits, path, text) {
  return editsOf(edits, path).reduce((changed, { file, find, put }) => {
    const pattern = file.endsWith(".ts") ? inAnyLayout(find) : new RegExp(RegExp.escape(find), "g");
    const places = changed.match(pattern)?.length ?? 0;
    if (places !== 1) throw new Error(`${file} has ${places} places that read ${find}`);
    return changed.replace(pattern, () => put);
  }, text);
}

/**
 * The formatter breaks long lines: at a space, after an opening bracket, before a dot, and before a
 * closing bracket, where it adds a comma. The pattern finds the code with and without those breaks.
 */
function inAnyLayout(code) {
  const patternOf = (token) => {
    if (/^\s+$/.test(token)) return "\\s+";
    if (/^\s*[)\]}]$/.test(token)) return `,?\\s*${RegExp.escape(token.trim())}`;
    if (/^[([{]/.test(token)) return `${RegExp.escape(token.trim())}\\s*`;
    if (/^\??\.$/.test(token)) return `\\s*${RegExp.escape(token)}`;
    return RegExp.escape(token);
  };
  const tokens = code.match(/[([{]\s*|\s*[)\]}]|\s+|\?\.|./g);
  return new RegExp(tokens.map(patternOf).join(""), "g");
}

module.exports = { applyMutant, editsOf };
