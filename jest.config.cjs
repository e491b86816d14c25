/**
 * Unit, contract and tidy tests. The lab and the other suites of real processes have configurations of their own beside
 * them.
 */
require('./test/runner/isolate.cjs').isolate();
// Each test file that bundles something would leave an esbuild with its memory until the last test has run.
process.env.ESBUILD_WORKER_THREADS = '0';

module.exports = {
  roots: ['<rootDir>/pkg', '<rootDir>/cmd', '<rootDir>/test', '<rootDir>/deploy'],
  testMatch: ['**/*.test.ts'],
  testPathIgnorePatterns: [
    '/node_modules/',
    '<rootDir>/test/lab/',
    '<rootDir>/test/clients/',
    '<rootDir>/test/containers/',
    '<rootDir>/test/examples/',
    '<rootDir>/test/hostile/',
    '<rootDir>/test/contract/',
    '<rootDir>/test/page/',
    '<rootDir>/test/cri/',
    '<rootDir>/test/bench/',
  ],
  testEnvironment: 'node',
  // Jest keeps a part of what each file has loaded. With gigabytes of it a worker mostly collects garbage: a file that takes half a
  // minute alone took nine.
  workerIdleMemoryLimit: '500MB',
  // Ends a test that hangs. Slow machines need a part of it.
  testTimeout: 120_000,
  transform: {
    '^.+\\.(ts|js|mjs)$': [
      '@swc/jest',
      {
        jsc: { parser: { syntax: 'typescript' }, target: 'es2022' },
        module: { type: 'commonjs' },
        sourceMaps: 'inline',
      },
    ],
  },
  transformIgnorePatterns: [
    '/node_modules/(?!(@kubernetes|openid-client|oauth4webapi|jsonpath-plus|jose|@peculiar|re2js|@noble|@hexagon|pvtsutils|pvutils|asn1js|tsyringe)/)',
  ],
  moduleFileExtensions: ['ts', 'js', 'mjs', 'cjs', 'json'],
  cacheDirectory: '<rootDir>/.cache/jest',
};
