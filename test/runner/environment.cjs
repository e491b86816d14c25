// Jest's Node.js environment, with an ordinary global object.
//
// Jest gives each test file a context whose global object is a proxy. V8 cannot optimize lookups in it, so each use of
// `Object`, `Math` or `Map` leaves JavaScript. DONT_CONTEXTIFY keeps the isolation without that cost.
const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');

module.exports = class Environment extends TestEnvironment {
  constructor(config, context) {
    const { createContext } = vm;
    // Node.js 22.3 to 22.7 lack the constant. They get Jest's own context.
    vm.createContext = (proxy) => createContext(vm.constants?.DONT_CONTEXTIFY ?? proxy);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
  }
};
