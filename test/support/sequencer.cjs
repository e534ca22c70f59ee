// Begins with the suites, which take longest although their files are small: without the times of an
// earlier run, jest begins with the largest files.
const { default: Sequencer } = require("@jest/test-sequencer");

const isSuite = ({ path }) => path.endsWith(".suite.ts");

module.exports = class SuitesFirst extends Sequencer {
  sort(tests) {
    const sorted = super.sort(tests);
    return [...sorted.filter(isSuite), ...sorted.filter((test) => !isSuite(test))];
  }
};
