// Lets the test files of one worker share compiled modules.
//
// Jest compiles every module again for each test file. A vm.Script can run in many contexts: each run creates new
// functions and module state, but V8 parses the source and generates its bytecode only once.
const v8 = require('node:v8');
const vm = require('node:vm');

const contexts = new WeakSet();
/** By file name. Holds at most one version of each module. */
const scripts = new Map();

function scriptFor(source, parameters, filename) {
  const known = scripts.get(filename);
  if (known?.source === source) return known.script;
  const wrapped = `(function (${parameters.join(', ')}) {\n${source.replace(/^#!/, '//')}\n})`;
  const script = new vm.Script(wrapped, { filename, lineOffset: -1 });
  scripts.set(filename, { source, script });
  return script;
}

const { compileFunction } = vm;
vm.compileFunction = (source, parameters, options) =>
  contexts.has(options?.parsingContext)
    ? scriptFor(source, parameters, options.filename).runInContext(options.parsingContext)
    : compileFunction(source, parameters, options);

// Otherwise V8 discards the bytecode of functions that the last few test files did not call.
v8.setFlagsFromString('--no-flush-bytecode');

/** Makes Jest load the modules of this context from shared scripts. */
function shareScriptsWith(context) {
  contexts.add(context);
}

module.exports = { shareScriptsWith };
