// Jest's Node.js environment, with an ordinary global object.
//
// Jest gives each test file a context whose global object is a proxy. V8 cannot optimize lookups in it, so each use of
// `Object`, `Math` or `Map` leaves JavaScript. DONT_CONTEXTIFY keeps the isolation without that cost.
const { rmSync } = require('node:fs');
const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');
const { reuseRsaKeys } = require('./reuse-rsa-keys.cjs');
const { shareScriptsWith } = require('./share-scripts.cjs');

module.exports = class Environment extends TestEnvironment {
  constructor(config, context) {
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
    // See pkg/base/testing/temporary-directory.ts. An afterAll hook there would run before those of the test file.
    this.global.directoriesToRemove = [];
    // See pkg/base/testing/free-ports.ts.
    this.global.serversToClose = [];
    reuseRsaKeys();
    // V8's coverage counts offsets in the source, which the wrapper of a shared script would shift.
    if (config.globalConfig.coverageProvider !== 'v8') shareScriptsWith(this.context);
  }

  async teardown() {
    // See pkg/tools/recording/running-tests.ts. A cluster that was never stopped must not reach the next file.
    delete globalThis[Symbol.for('coxswain.running-tests.v1')];
    for (const directory of this.global.directoriesToRemove) rmSync(directory, { recursive: true, force: true });
    for (const server of this.global.serversToClose) server.close();
    await super.teardown();
  }
};
