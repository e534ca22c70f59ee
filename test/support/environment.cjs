// jest's environment for Node, with a plain global object. jest's own one is a proxy behind
// interceptors of Node: there, each use of `Array`, `JSON` or any other global takes a microsecond,
// which adds up to a third of the time of the tests.
const vm = require("node:vm");
const { TestEnvironment } = require("jest-environment-node");

// Each test file evaluates hundreds of modules again. With this cache, V8 parses each module only
// once a worker.
const { SourceTextModule } = vm;
const parsed = new Map();
vm.SourceTextModule = class extends SourceTextModule {
  constructor(code, options) {
    const known = parsed.get(options.identifier);
    const cachedData = known?.code === code ? known.data : undefined;
    super(code, { ...options, cachedData });
    if (cachedData === undefined)
      parsed.set(options.identifier, { code, data: this.createCachedData() });
  }
};

// The same for CommonJS, such as jest's own modules: a script runs anew in each context, but keeps
// the functions that V8 has compiled.
const compiled = new Map();
/**
 * How the modules of the current test file import; a script must not keep it, or that file's
 * context would stay alive.
 */
const importers = new Map();
const importerOf =
  (filename) =>
  (...request) =>
    importers.get(filename)(...request);
vm.compileFunction = (code, parameters, { filename, parsingContext, importModuleDynamically }) => {
  importers.set(filename, importModuleDynamically);
  if (compiled.get(filename)?.code !== code) {
    const options = { filename, lineOffset: -1, importModuleDynamically: importerOf(filename) };
    compiled.set(filename, {
      code,
      script: new vm.Script(`(function (${parameters.join()}) {\n${code}\n})`, options),
    });
  }
  return compiled.get(filename).script.runInContext(parsingContext);
};

/** See operator-crds.ts. */
const textsOfWorker = new Map();

module.exports = class PlainEnvironment extends TestEnvironment {
  constructor(config, context) {
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
    // jest asks for 100 calls with every error, and simulated servers answer with thousands of
    // errors
    this.global.Error.stackTraceLimit = 25;
    this.global.textsOfWorker = textsOfWorker;
    importers.clear();
  }
};
