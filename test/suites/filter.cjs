// jest's filter for `make test`, `make test-rest` and `make test-all`. It keeps the suites that
// have a file of the part TEST_PART, and the files of that part which none of those suites runs.
const path = require("node:path");
const { isInPart } = require("./parts.ts");
const { filesOfSuite } = require("./suites.ts");

const isSuite = (file) => file.endsWith(".suite.ts");

module.exports = (paths, part = process.env.TEST_PART) => {
  const suites = paths.filter((file) => isSuite(file) && filesOfSuite(file, part).length > 0);
  const inSuites = new Set(suites.flatMap((suite) => filesOfSuite(suite, part)));
  const runsAlone = (file) => !isSuite(file) && isInPart(file, part) && !inSuites.has(file);
  return { filtered: [...suites, ...paths.filter((file) => runsAlone(path.relative(".", file)))] };
};
