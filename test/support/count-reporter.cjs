// Ends a jest run with one plain line, for scripts: "N passed, N failed" (", N skipped" where there
// are any). If LEFT_OUT says what the run has left out, that comes just before.
// It waits for the end of the process, as jest prints its own summary after every other reporter's.
// With forceExit, jest has silenced process.stdout by then.
const { writeSync } = require("node:fs");

module.exports = class CountReporter {
  onRunComplete(_contexts, results) {
    const failed = results.numFailedTests + results.numRuntimeErrorTestSuites;
    const skipped = results.numPendingTests + results.numTodoTests;
    const leftOut = process.env.LEFT_OUT ? `${process.env.LEFT_OUT}\n` : "";
    const line = `\n${leftOut}${results.numPassedTests} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}\n`;
    process.once("exit", () => writeSync(1, line));
  }
};
