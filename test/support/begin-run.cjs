// What jest does once, before the first file of unit tests.
const nodeModule = require("node:module");
const vm = require("node:vm");
const findPython = require("./find-python.cjs");

const remedy = `Run "npx jest FILE", or let your editor start node_modules/.bin/node with --experimental-vm-modules; see CONTRIBUTING.md.`;

/** An editor starts jest without npm, which would choose the project's Node and its flag. */
function whyNodeCannotRunTests() {
  if (nodeModule.stripTypeScriptTypes === undefined)
    return `The tests need the Node that "npm ci" installs, but jest runs on ${process.version}.`;
  if (vm.SourceTextModule === undefined)
    return "The tests are ES modules, so jest needs Node's flag --experimental-vm-modules.";
  return undefined;
}

module.exports = () => {
  const problem = whyNodeCannotRunTests();
  if (problem !== undefined) throw new Error(`${problem} ${remedy}`);
  findPython();
};
