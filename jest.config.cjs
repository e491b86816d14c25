// The Jest projects. A test's directory selects its project: see test/README.md.
require('./test/support/runner/isolate.cjs').isolate();
const path = require('node:path');
const { stageDirectories, stageOfPath } = require('./test/support/runner/directories.cjs');
// Otherwise each test file that bundles something leaves an esbuild process behind until the last test has run.
process.env.ESBUILD_WORKER_THREADS = '0';

const esmPackages = [
  '@hexagon',
  '@kubernetes',
  '@noble',
  '@peculiar',
  'agent-base',
  'asn1js',
  'fast-check',
  'jose',
  'jsonpath-plus',
  'oauth4webapi',
  'openid-client',
  'pure-rand',
  'pvtsutils',
  'pvutils',
  're2js',
  'socks-proxy-agent',
  'tsyringe',
].join('|');
const swc = {
  jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
  module: { type: 'commonjs' },
  // An inline source map triples the text that V8 scans and keeps. Only a debugger needs it there.
  sourceMaps: require('node:inspector').url() === undefined ? true : 'inline',
};

/** Returns the project of a stage. The timeout only ends tests that hang. */
function project(displayName, { timeoutMs = 120_000, alsoRuns = [], exclude = [], ...settings } = {}) {
  const directories = [displayName, ...alsoRuns].map((name) => `<rootDir>/${stageDirectories[name] ?? ''}`);
  const ofOtherStages = Object.values(stageDirectories)
    .map((directory) => `<rootDir>/${directory}/`)
    .filter((other) => !directories.some((directory) => `${directory}/`.startsWith(other)));
  return {
    displayName,
    rootDir: __dirname,
    roots: ['<rootDir>/pkg', '<rootDir>/cmd', '<rootDir>/test', '<rootDir>/deploy', '<rootDir>/proto'],
    testMatch: directories.map((directory) => path.posix.join(directory, '**/*.test.ts')),
    testPathIgnorePatterns: ['/node_modules/', ...ofOtherStages, ...exclude],
    testEnvironment: '<rootDir>/test/support/runner/environment.cjs',
    runtime: '<rootDir>/test/support/runner/runtime.cjs',
    globals: { testTimeoutMs: timeoutMs },
    transform: { '^.+\\.(ts|js|mjs)$': ['@swc/jest', swc] },
    transformIgnorePatterns: [`/node_modules/(?!(${esmPackages})/)`],
    moduleFileExtensions: ['ts', 'js', 'mjs', 'cjs', 'json'],
    cacheDirectory: '<rootDir>/.cache/jest',
    ...settings,
    setupFilesAfterEnv: [
      '<rootDir>/test/support/runner/set-timeout.cjs',
      '<rootDir>/test/support/runner/fail-on-rejected-events.ts',
      '<rootDir>/test/support/runner/fail-on-invalid-writes.ts',
      ...(settings.setupFilesAfterEnv ?? []),
    ],
  };
}

const parallel = [
  project('unit'),
  project('structure'),
  project('integration'),
  project('slow', { timeoutMs: 600_000 }),
];

/** These run the kubectl on the PATH. */
const withKubectl = [
  project('e2e', { timeoutMs: 300_000 }),
  project('cluster', {
    timeoutMs: 300_000,
    globalSetup: '<rootDir>/test/e2e/cluster/set-up.ts',
    globalTeardown: '<rootDir>/test/e2e/cluster/tear-down.ts',
  }),
];

const serial = [
  ...withKubectl,
  ...['readme', 'smoke', 'versions'].map((name) => project(name, { timeoutMs: 180_000 })),
  ...['demo', 'docker-runtime', 'fixtures'].map((name) => project(name, { timeoutMs: 900_000 })),
  project('clients', { timeoutMs: 180_000, globalSetup: '<rootDir>/test/integration/clients/fetch-clients.cjs' }),
  project('examples', { timeoutMs: 600_000 }),
  project('dashboard'),
  // test/e2e/containers/run.sh provides Docker. The walks need a node on loopback.
  project('containers', {
    timeoutMs: 300_000,
    alsoRuns: ['clients'],
    exclude: ['<rootDir>/test/integration/clients/walks/'],
  }),
  // test/e2e/cri/run.sh provides the node.
  project('cri', { timeoutMs: 90_000 }),
];

const args = process.argv.slice(2);
/** The values of --selectProjects, which takes all arguments up to the next flag. */
const selected = /--selectProjects[= ](.*?)(?: -|$)/.exec(args.join(' '))?.[1].split(' ') ?? [];

// A serial project starts clusters, browsers or installers. It runs only if an argument names it or one of its files.
const namedStages = new Set([...selected, ...args.map(stageOfPath)]);
const named = serial.filter(({ displayName }) => namedStages.has(displayName));

// Debian 12 has kubectl 1.20, so the pinned one of "make deps" comes first.
if (named.some((each) => withKubectl.includes(each))) {
  process.env.PATH = `${__dirname}/.cache/clients:${process.env.PATH}`;
}

module.exports = {
  projects: [...parallel, ...named],
  // Jest's default leaves one core idle, which is half of a small CI runner.
  maxWorkers: named.length > 0 ? 1 : Math.min(require('node:os').availableParallelism(), 8),
  // Jest retains part of what each file loads. A worker with gigabytes of that mostly collects garbage.
  ...(named.length === 0 && { workerIdleMemoryLimit: '500MB' }),
  ...(process.env.SHUFFLE !== undefined && { testSequencer: '<rootDir>/test/support/runner/shuffled.cjs' }),
  ...(named.some(({ displayName }) => displayName === 'cluster') && {
    testSequencer: '<rootDir>/test/e2e/cluster/sequencer.cjs',
  }),
};
