// jest's filter for `make test`, `make test-rest` and `make test-all`. It keeps the files of the
// part that TEST_PART names, and leaves out exactly those that one of the given suites runs.
const path = require("node:path");
const { isQuick } = require("../suites/quick.ts");
const { filesOfSuite } = require("../suites/suites.ts");

const isInPart = {
  quick: isQuick,
  rest: (file) => !isQuick(file),
  all: () => true,
};

module.exports = (paths, part = process.env.TEST_PART ?? "all") => {
  const chosen = paths.filter((file) => isInPart[part](path.relative(".", file)));
  const suites = chosen.filter((file) => file.endsWith(".suite.ts"));
  const inSuites = new Set(suites.flatMap(filesOfSuite).map((file) => path.resolve(file)));
  return { filtered: chosen.filter((file) => !inSuites.has(file)) };
};
