// The Jest projects. A test file's name or directory selects its project: see test/README.md.
require('./test/support/runner/isolate.cjs').isolate();
const { formerStages } = require('./test/support/runner/former-names.cjs');
// Otherwise each test file that bundles something leaves an esbuild process behind until the last test has run.
process.env.ESBUILD_WORKER_THREADS = '0';

const esmPackages = '@kubernetes|openid-client|oauth4webapi|jsonpath-plus|jose|@peculiar|re2js|@noble|@hexagon';
const swc = {
  jsc: { parser: { syntax: 'typescript' }, target: 'es2022' },
  module: { type: 'commonjs' },
  // An inline source map triples the text that V8 scans and keeps. Only a debugger needs it there.
  sourceMaps: require('node:inspector').url() === undefined ? true : 'inline',
};

/** `testMatch` is relative to the repository. The timeout only ends tests that hang. */
function project(displayName, testMatch, { timeoutMs = 120_000, exclude = [], ...settings } = {}) {
  return {
    displayName,
    rootDir: __dirname,
    roots: ['<rootDir>/pkg', '<rootDir>/cmd', '<rootDir>/test', '<rootDir>/deploy', '<rootDir>/proto'],
    testMatch: testMatch.map((pattern) => `<rootDir>/${pattern}`),
    testPathIgnorePatterns: ['/node_modules/', ...exclude],
    testEnvironment: '<rootDir>/test/support/runner/environment.cjs',
    runtime: '<rootDir>/test/support/runner/runtime.cjs',
    globals: { testTimeoutMs: timeoutMs },
    transform: { '^.+\\.(ts|js|mjs)$': ['@swc/jest', swc] },
    transformIgnorePatterns: [`/node_modules/(?!(${esmPackages}|pvtsutils|pvutils|asn1js|tsyringe)/)`],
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

/** The directories under test/ that belong to a project other than `unit`. */
const directories = {
  structure: 'repository/structure',
  contract: 'upstream/contract',
  hostile: 'robustness/hostile',
  clients: 'integration/clients',
  examples: 'integration/examples',
  dashboard: 'integration/dashboard',
  containers: 'e2e/containers',
  cri: 'e2e/cri',
  demo: 'e2e/demo',
  cluster: 'e2e/cluster',
};
const directory = (name) => `test/${directories[name]}/**/*.test.ts`;
const suffix = (name) => `**/*.${name}.test.ts`;
const hasSuffix = '\\.(integration|smoke|slow|e2e)\\.test\\.ts$';
const ownProject = `<rootDir>/test/(bench|${Object.values(directories).join('|')})/`;
const documentation = 'test/repository/docs/lint.test.ts';

const parallel = [
  project('unit', ['**/*.test.ts'], { exclude: [hasSuffix, ownProject, documentation] }),
  project('structure', [directory('structure'), documentation], { exclude: [hasSuffix] }),
  project('integration', [suffix('integration'), directory('contract'), directory('hostile')], {
    exclude: ['\\.(smoke|slow|e2e)\\.test\\.ts$'],
  }),
  project('slow', [suffix('slow')], { timeoutMs: 600_000 }),
];

const serial = [
  project('smoke', [suffix('smoke')], { timeoutMs: 180_000 }),
  project('demo', [directory('demo')], { timeoutMs: 900_000, exclude: [hasSuffix] }),
  project('e2e', [suffix('e2e')], { timeoutMs: 300_000 }),
  project('clients', [directory('clients')], {
    timeoutMs: 180_000,
    exclude: [hasSuffix],
    globalSetup: '<rootDir>/test/integration/clients/fetch-clients.cjs',
  }),
  project('examples', [directory('examples')], { timeoutMs: 600_000, exclude: [hasSuffix] }),
  project('dashboard', [directory('dashboard')], { exclude: [hasSuffix] }),
  // test/e2e/containers/run.sh provides Docker. The walks need a node on loopback.
  project('containers', [directory('containers'), directory('clients')], {
    timeoutMs: 300_000,
    exclude: [hasSuffix, '<rootDir>/test/integration/clients/walks/'],
  }),
  // test/e2e/cri/run.sh provides the node.
  project('cri', [directory('cri')], { timeoutMs: 90_000, exclude: [hasSuffix] }),
  project('cluster', [directory('cluster')], {
    timeoutMs: 300_000,
    exclude: [hasSuffix],
    globalSetup: '<rootDir>/test/e2e/cluster/set-up.ts',
    globalTeardown: '<rootDir>/test/e2e/cluster/tear-down.ts',
  }),
];

const args = process.argv.slice(2);
/** The values of --selectProjects, which takes all arguments up to the next flag. */
const selected = /--selectProjects[= ](.*?)(?: -|$)/.exec(args.join(' '))?.[1].split(' ') ?? [];
const selectedAs = (name) => selected.find((given) => (formerStages.get(given) ?? given) === name);

// A serial project starts clusters, browsers or installers. It runs only if an argument names it or one of its files.
const named = serial.filter(({ displayName: name }) => {
  const inDirectory = name in directories ? `|test/${directories[name]}($|/)` : '';
  const pattern = new RegExp(`\\.${name}\\.test${inDirectory}`);
  // On their own, these names are path patterns for the packages and files of the same name.
  const isNamed = args.includes(name) && !['cluster', 'dashboard', 'demo'].includes(name);
  return isNamed || selectedAs(name) !== undefined || args.some((arg) => pattern.test(arg));
});

// These run the kubectl on the PATH. Debian 12 has version 1.20, so the pinned one of "make deps" comes first.
if (named.some(({ displayName }) => displayName === 'cluster' || displayName === 'e2e')) {
  process.env.PATH = `${__dirname}/.cache/clients:${process.env.PATH}`;
}

module.exports = {
  projects: [...parallel, ...named].map((each) => ({
    ...each,
    displayName: selectedAs(each.displayName) ?? each.displayName,
  })),
  // Jest's default leaves one core idle, which is half of a small CI runner.
  maxWorkers: named.length > 0 ? 1 : Math.min(require('node:os').availableParallelism(), 8),
  // Jest retains part of what each file loads. A worker with gigabytes of that mostly collects garbage.
  ...(named.length === 0 && { workerIdleMemoryLimit: '500MB' }),
  ...(process.env.SHUFFLE !== undefined && { testSequencer: '<rootDir>/test/support/runner/shuffled.cjs' }),
  ...(named.some(({ displayName }) => displayName === 'cluster') && {
    testSequencer: '<rootDir>/test/e2e/cluster/sequencer.cjs',
  }),
};
