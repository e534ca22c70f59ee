// jest's transform: TypeScript without its types, scripts as text. SEEDED_FAULT holds the edits of
// a seeded fault as JSON, see `make mutants`.
const { createHash } = require("node:crypto");
const { stripTypeScriptTypes } = require("node:module");
const { applyMutant, editsOf } = require("./apply-mutant.cjs");

const edits = JSON.parse(process.env.SEEDED_FAULT ?? "[]");

module.exports = {
  getCacheKey(source, path, { instrument }) {
    // jest adds its counters for coverage to the result, and caches both under this key
    const parts = [source, path, instrument, editsOf(edits, path), process.version];
    return createHash("sha1").update(JSON.stringify(parts)).digest("hex");
  },
  process(original, path) {
    const source = applyMutant(edits, path, original);
    if (/\.(py|sh|txt)$/.test(path)) return { code: `module.exports = ${JSON.stringify(source)};` };
    // blanks take the place of the types, so lines and columns stay as they are, and no source map
    // is necessary
    return { code: stripTypeScriptTypes(source) };
  },
};
