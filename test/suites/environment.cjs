// jest's environment for Node, with constants for the built-in objects. jest's global object is a
// proxy, so each use of `Array` or `JSON` would take a microsecond. jest's own remedy, the option
// `sandboxInjectedGlobals`, has no effect on ES modules.
const { runInContext } = require("node:vm");
const { TestEnvironment } = require("jest-environment-node");

/** Those that fake timers replace, such as `Date`, must not be constants. */
const builtIns = `Array, Boolean, Buffer, Error, JSON, Map, Math, Number, Object, Promise, Reflect,
  RegExp, Set, String, Symbol, Uint8Array, WeakMap, WeakSet, structuredClone`;

module.exports = class SuiteEnvironment extends TestEnvironment {
  async setup() {
    await super.setup();
    runInContext(`const { ${builtIns} } = globalThis;`, this.getVmContext());
  }
};
