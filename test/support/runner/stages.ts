/** The stages of each Make target, in the order in which they start. */
import path from 'node:path';
import { basicIntegrationFiles, clusterSample } from './file-lists.ts';
import type { Need } from './stage-needs.ts';
import { inJest, jestProject, make, node, script, withExtraWorkers, withoutExtraCas } from './stage.ts';
import type { Command, Runnable, Stage } from './stage.ts';

const tsc = (project: string): Command => node('node_modules/@typescript/native/bin/tsc', '-p', project);

function check(name: string, command: Command, needs: readonly Need[] = []): Stage {
  return { name, command, needs, sharing: 'core' };
}

/** A stage that creates clusters, and mostly waits for them. */
function withClusters(stage: Stage): Stage {
  return { sharing: 'background', preparedBy: ['images'], ...stage };
}

/** Runs the test files that contain `text` again, with other variables. */
function rerun(text: string, env: NodeJS.ProcessEnv): Runnable {
  return { command: ['test/support/runner/jest-containing.sh', text], isJest: true, env };
}

const clusterTools: readonly Need[] = ['kubectl', 'ps', 'ip', 'ss', 'curl', 'openssl', 'root', 'nodes'];

function e2eStage(name: string): Stage {
  return withClusters({ name, ...jestProject(name), needs: clusterTools, preparedBy: ['images', 'binaries'] });
}

function sequences(firstSeed: string): Runnable {
  return { command: script('test/e2e/sequences/main.ts', `--seed=${firstSeed}`, '--seeds=20') };
}

/** `make test` installs nothing, needs no root, and must take at most ten minutes on two cores. */
export const testStages: readonly Stage[] = [
  // It builds the nodes with an empty cache. In a new clone, "images" takes over that build.
  { name: 'readme', ...jestProject('readme'), needs: ['temporary nodes'], sharing: 'background' },
  {
    name: 'images',
    command: [process.execPath, 'dist/coxswain/start.cjs', 'internal', 'build-images'],
    needs: ['nodes'],
    sharing: 'background',
  },
  withClusters({
    name: 'docker-smoke',
    command: ['test/e2e/containers/run.sh', '--smoke'],
    isJest: true,
    needs: ['linux', 'docker'],
  }),
  { ...check('types', tsc('tsconfig.json')), followedBy: [{ command: ['npm', 'run', '--silent', 'check-format'] }] },
  { name: 'unit', ...withExtraWorkers(0, jestProject('unit')), needs: [] },
  {
    name: 'processes',
    ...withExtraWorkers(1, jestProject('integration', ...basicIntegrationFiles)),
    needs: ['linux'],
  },
];

const furtherChecks: readonly Stage[] = [
  {
    ...check('lint', node('node_modules/oxlint/bin/oxlint', 'pkg', 'cmd', 'test', 'deploy', 'proto')),
    followedBy: [
      { command: node('node_modules/knip/bin/knip.js', '--no-progress') },
      { command: tsc('pkg/tools/dashboard/tsconfig.json') },
      { command: script('proto/generator/main.ts', '--check') },
    ],
  },
  { name: 'structure', ...inJest('--runInBand', '--selectProjects', 'structure'), needs: ['git'], sharing: 'core' },
  check('shellcheck', script('test/support/runner/shellcheck.ts'), ['shellcheck', 'git']),
];

export const staticChecks: readonly string[] = ['types', ...furtherChecks.map(({ name }) => name)];

/** `make test-ci` adds these. Both together must take at most 25 minutes on two cores. */
export const ciStages: readonly Stage[] = [
  withClusters({ name: 'demo', ...jestProject('demo'), needs: ['make', 'nodes'] }),
  withClusters({
    name: 'smoke',
    ...jestProject('smoke'),
    needs: ['nodes', 'rootless nodes'],
  }),
  withClusters({
    name: 'cluster-sample',
    ...inJest(...clusterSample),
    // The cluster in .coxswain and its port belong to the user.
    env: { TEST_CLUSTER_DIR: path.resolve('.cache/sample'), TEST_CLUSTER_PORT: '16443' },
    needs: clusterTools,
  }),
  ...furtherChecks,
  { name: 'integration', ...withExtraWorkers(2, jestProject('integration')), needs: ['linux'] },
  { ...check('replay', script('test/upstream/replay/run.ts', '--gate'), ['recorded kubectl']), env: withoutExtraCas },
  {
    ...check('fuzz', script('test/robustness/fuzz/main.ts')),
    followedBy: [
      { command: script('test/upstream/decisions/main.ts') },
      { command: script('test/upstream/api-coverage/run.ts', '--check'), env: withoutExtraCas },
    ],
  },
  // In the background, these two would end long after all other stages.
  withClusters({
    name: 'versions',
    ...jestProject('versions'),
    needs: ['nodes', 'rootless nodes'],
    sharing: 'core',
  }),
  withClusters({
    name: 'docker-runtime',
    ...jestProject('docker-runtime'),
    needs: ['make', 'root', 'nodes'],
    sharing: 'core',
  }),
  {
    // These use a stub of Vagrant. box_test.rb needs the real one, so "make vagrant-test" runs it.
    ...check('vagrantfile', [
      'ruby',
      '-r./vagrant/lib/host_check_test',
      '-r./vagrant/lib/source_archive_test',
      'vagrant/lib/vagrantfile_test.rb',
    ]),
    env: { WORKERS: undefined },
    needs: ['minitest'],
  },
];

const simulation = 'test/robustness/simulation/run.sh';
const simulatedHosts = 'test/platforms/hosts/simulated.sh';

/** `make test-all` adds these. */
export const longStages: readonly Stage[] = [
  {
    name: 'binaries',
    command: ['test/integration/clients/fetch-client-go.sh'],
    needs: ['upstream binaries'],
    sharing: 'none',
  },
  // The files of "cluster" share three nodes.
  e2eStage('cluster'),
  { ...e2eStage('e2e'), followedBy: [sequences('1')] },
  { name: 'slow', ...jestProject('slow'), needs: ['etcd', 'etcd 3.5', 'recorded kubectl'], preparedBy: ['images'] },
  {
    name: 'long',
    ...jestProject('examples'),
    followedBy: [
      rerun('sweepSize(', { FULL_SWEEPS: '1' }),
      // test/integration/simulation/simulation.test.ts has seeds 1 to 25.
      { command: [simulation, '26', '275'] },
      { command: ['test/bench/run.sh', 'costs'] },
    ],
    needs: ['linux'],
  },
  {
    name: 'clients',
    ...jestProject('clients'),
    followedBy: [{ command: script('test/upstream/replay/run.ts', '--gate'), env: { KUBERNETES_VERSION: '1.34' } }],
    needs: ['recorded kubectl'],
  },
  {
    name: 'fixtures',
    command: ['test/e2e/fixtures/run.sh'],
    isJest: true,
    needs: ['go', 'javac', 'mvn', 'python venv', 'temporary nodes'],
    preparedBy: ['images'],
  },
  { name: 'dashboard', ...jestProject('dashboard'), needs: ['chromium', 'firefox'] },
  {
    name: 'containers',
    command: ['test/e2e/containers/run.sh'],
    isJest: true,
    needs: ['curl', 'containerd', 'nodes', 'docker'],
    preparedBy: ['images', 'binaries'],
  },
  { name: 'cri', command: ['test/e2e/cri/run.sh'], isJest: true, needs: ['root', 'nodes'], preparedBy: ['images'] },
  {
    // Only release 2.0.0 can create a Docker cluster with a container for each node.
    name: 'upgrade',
    command: ['test/e2e/upgrade-from.sh', 'b1412221', 'default', 'docker'],
    needs: ['history', 'make', 'containerd', 'root', 'nodes'],
    preparedBy: ['images'],
  },
  {
    name: 'simulated-hosts',
    command: [simulatedHosts, 'macos'],
    followedBy: [{ command: [simulatedHosts, 'ubuntu', 'fedora', 'wsl', 'hardened'] }],
    preparedBy: ['images'],
    needs: ['containerd', 'ip', 'root', 'nodes', 'rootless nodes'],
    sharing: 'none',
  },
  {
    name: 'hosts',
    command: ['test/platforms/hosts/run.sh', 'quick'],
    followedBy: [{ command: ['test/platforms/hosts/readme.sh'] }],
    needs: ['git', 'debootstrap', 'micromamba', 'root', 'nodes', 'rootless nodes'],
    preparedBy: ['images'],
    sharing: 'none',
  },
];

/** By default, it is new on each day. A failure prints its seed. */
const seed = process.env['SEED'] || String(Math.floor(Date.now() / 86_400_000) * 1000);

/** `make test STAGE=random` runs these. They can fail without a change to the code, so they do not decide a release. */
export const randomStages: readonly Stage[] = [
  {
    name: 'new-inputs',
    ...rerun("from 'fast-check'", { SEED: seed }),
    followedBy: [{ command: [simulation, seed, '100'] }],
    needs: ['linux'],
  },
  withClusters({ name: 'new-sequences', ...sequences(seed), needs: ['nodes'], sharing: 'none' }),
  check('oracles', script('test/upstream/oracles/main.ts', `--seed=${seed}`), ['go']),
  { name: 'differential', command: make('differential', `SEED=${seed}`), needs: ['make', 'go', 'upstream server'] },
];

export const stages: readonly Stage[] = [...testStages, ...ciStages, ...longStages, ...randomStages];
