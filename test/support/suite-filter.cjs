// jest's filter for `make test`: leaves out exactly the files that one of the given suites runs.
const path = require("node:path");
const { filesOfSuite } = require("../suites/suites.ts");

module.exports = (paths) => {
  const suites = paths.filter((file) => file.endsWith(".suite.ts"));
  const inSuites = new Set(suites.flatMap(filesOfSuite).map((file) => path.resolve(file)));
  return { filtered: paths.filter((file) => !inSuites.has(file)) };
};
