// With E2E_TIMES set, ends a run with two tables: how long each case took, and whether each file
// has passed, failed or not run.
const { writeSync } = require("node:fs");
const path = require("node:path");

const seconds = (ms) => `${((ms ?? 0) / 1000).toFixed(1)} s`.padStart(9);
const nameOf = ({ testFilePath }) => path.relative(process.cwd(), testFilePath);

/** The time of a file includes the start and the end of its cluster. */
const timesOf = (file) => [
  `${seconds(file.perfStats.end - file.perfStats.start)}  ${nameOf(file)}`,
  ...file.testResults.map(
    ({ duration, fullName, status }) =>
      `${seconds(duration)}      ${status === "passed" ? "" : `${status}: `}${fullName}`,
  ),
];

/** The title of a case that can be skipped says what the case needs, so it serves as the reason. */
function verdictOf(file) {
  const { testExecError, numFailingTests, numPassingTests, testResults: cases } = file;
  if (testExecError || numFailingTests > 0) return `failed   ${nameOf(file)}`;
  const skipped = cases.filter(({ status }) => status !== "passed");
  if (skipped.length === 0) return `passed   ${nameOf(file)}`;
  const reason = `skips ${skipped.length} of ${cases.length} cases, first "${skipped[0].fullName}"`;
  return `${numPassingTests > 0 ? "passed " : "not run"}  ${nameOf(file)}: ${reason}`;
}

module.exports = class TimesReporter {
  hasShownNothing = false;

  onRunComplete(_contexts, { testResults, numPassedTests }) {
    if (!process.env.E2E_TIMES) return;
    this.hasShownNothing = numPassedTests === 0;
    const files = testResults.toSorted((a, b) => a.testFilePath.localeCompare(b.testFilePath));
    const lines = [...files.flatMap(timesOf), "", ...files.map(verdictOf)];
    process.once("exit", () => writeSync(1, `\n${lines.join("\n")}\n`));
  }

  /** Jest would exit with 0 after a run that has skipped everything. */
  getLastError() {
    return this.hasShownNothing ? new Error("no case has passed") : undefined;
  }
};
