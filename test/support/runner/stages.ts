import { readdirSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { hasInterruptBudget } from '../../../cmd/coxswain/jit-flags.ts';
import { formerStages } from './former-names.cjs';
import {
  needsDocker,
  needsMinitest,
  needsNodes,
  needsPrograms,
  needsRecordedKubectl,
  needsRootlessNodes,
  needsRootNodes,
  type Obstacle,
} from './stage-needs.ts';

/** `static` is part of `verify` and `test`. `make test-all` runs `test` and `rest`. */
export type Tier = 'static' | 'test' | 'rest';

/**
 * What a stage may run beside. By default, that is only a background stage.
 * - `core`: it keeps one core busy and does not depend on timing, so it also runs beside its neighbors of this kind.
 * - `background`: it mostly waits for a cluster. The following stages start without waiting for it.
 * - `none`: it starts when all earlier stages have finished.
 */
export type Sharing = 'core' | 'background' | 'none';

export interface Stage {
  readonly name: string;
  readonly tier: Tier;
  readonly command: readonly [program: string, ...args: string[]];
  /** The command accepts Jest's flags, so its tests are counted. Any other stage counts as one test. */
  readonly isJest?: true;
  readonly sharing?: Sharing;
  /** Changes to the environment. `undefined` removes a variable. */
  readonly env?: NodeJS.ProcessEnv;
  /** A skipped test counts as failed, unless `expected-skips.ts` lists its file. */
  readonly forbidsSkips?: true;
  /** Returns why this host cannot run the stage, or undefined if it can. */
  readonly obstacle?: Obstacle;
  /** No system packages are installed for it. */
  readonly needsOnlyNpm?: boolean;
}

const node = process.execPath;
/**
 * Tests run much code only briefly, and each test file starts without optimized code. Node.js 20 would spend a sixth of
 * their CPU time on optimizing, so this makes it wait about ten times as long.
 */
const jitFlags = hasInterruptBudget(process.versions.v8) ? ['--interrupt-budget=700000'] : [];
const nodeCommand = (...args: string[]): Stage['command'] => [node, ...jitFlags, ...args];
const script = (file: string, ...args: string[]): Stage['command'] => nodeCommand('--import', 'tsx', file, ...args);
const make = (...args: string[]): Stage['command'] => ['make', '--no-print-directory', ...args];
const tsc = (project: string): Stage['command'] => [node, 'node_modules/@typescript/native/bin/tsc', '-p', project];

const check = (name: string, tier: Tier, command: Stage['command']): Stage => ({
  name,
  tier,
  command,
  sharing: 'core',
});

/** Runs Jest with these arguments. */
export function jestStage(name: string, tier: Tier, args = ['--selectProjects', name]): Stage {
  return { name, tier, command: nodeCommand('node_modules/jest/bin/jest.js', ...args), isJest: true };
}

const inBackground = (stage: Stage): Stage => ({ ...stage, sharing: 'background' });

/**
 * Runs a project's files on more workers than there are cores, because some of them wait for timers or processes. They
 * use no network, so they need no extra CAs, which would cost each Node.js process a tenth of a second to parse.
 */
function parallelStage(name: string, extraWorkers: number): Stage {
  const workers = Math.min(availableParallelism() + extraWorkers, 8);
  const stage = jestStage(name, 'test', ['--selectProjects', name, `--maxWorkers=${workers}`]);
  return { ...stage, env: { NODE_EXTRA_CA_CERTS: undefined } };
}

/** New on each day, and the same for all runs of that day. A failure prints its seed. */
const seedOfToday = Math.floor(Date.now() / 86_400_000) * 1000;

/** Runs the test files that contain `text` again, with other variables. */
function rerunStage(name: string, text: string, env: NodeJS.ProcessEnv): Stage {
  const files = `$(grep -rlF --include='*.test.ts' "${text}" pkg cmd test)`;
  const command = ['sh', '-c', `exec "$0" node_modules/jest/bin/jest.js ${files} "$@"`, node] as const;
  return { name, tier: 'rest', command, isJest: true, env };
}

/** Runs the files of a slower stage that the commit selects. */
function sampleStage(pool: string): Stage {
  const command = script('test/support/runner/run-sample.ts', pool);
  return { name: `${pool}-sample`, tier: 'test', command, isJest: true };
}

/** These use a stub of Vagrant. box_test.rb needs the real one, so "make vagrant-test" runs it. */
const vagrantfileTests = ['-r./vagrant/lib/host_check_test', 'vagrant/lib/vagrantfile_test.rb'];

export const stages: readonly Stage[] = [
  // It comes first, to use the cores that the static checks leave idle.
  inBackground({
    ...jestStage('smoke', 'test', ['test/e2e/smoke/', '--selectProjects', 'smoke']),
    obstacle: needsRootlessNodes,
  }),

  check('types', 'static', tsc('tsconfig.json')),
  check('lint', 'static', [node, 'node_modules/oxlint/bin/oxlint', 'pkg', 'cmd', 'test', 'deploy', 'proto']),
  check('dead-code', 'static', nodeCommand('node_modules/knip/bin/knip.js', '--no-progress')),
  check('dashboard-types', 'static', tsc('pkg/dashboard/tsconfig.json')),
  check('format', 'static', [node, 'node_modules/@biomejs/biome/bin/biome', 'format', '.']),
  {
    ...check('shellcheck', 'static', script('test/support/runner/shellcheck.ts')),
    obstacle: needsPrograms('shellcheck'),
  },
  check('generated', 'static', script('proto/generator/main.ts', '--check')),
  check('releases', 'static', script('test/repository/releases/main.ts')),
  jestStage('structure', 'static'),

  inBackground({
    name: 'replay',
    tier: 'test',
    command: script('test/upstream/replay/run.ts', '--gate'),
    obstacle: needsRecordedKubectl,
  }),
  inBackground({ name: 'api-coverage', tier: 'test', command: script('test/upstream/api-coverage/run.ts', '--check') }),
  { ...parallelStage('unit', 1), needsOnlyNpm: true },
  parallelStage('integration', 2),

  // Unpacks the nodes that the smoke test has built. The following clusters share them.
  {
    name: 'images',
    tier: 'test',
    command: [node, 'dist/coxswain/start.cjs', 'cluster', 'images'],
    sharing: 'none',
    obstacle: needsNodes,
  },
  inBackground({ ...jestStage('demo', 'test'), obstacle: needsNodes }),
  inBackground({ ...sampleStage('cluster'), obstacle: needsRootNodes }),
  {
    name: 'docker-smoke',
    tier: 'test',
    command: ['test/e2e/containers/run.sh', '--smoke'],
    isJest: true,
    obstacle: needsDocker,
  },
  {
    ...jestStage('versions', 'test', ['test/e2e/versions/', '--selectProjects', 'smoke']),
    obstacle: () => needsNodes() ?? needsRootlessNodes(),
  },
  check('fuzz', 'test', script('test/robustness/fuzz/main.ts')),
  check('decisions', 'test', script('test/upstream/decisions/main.ts')),
  {
    ...check('vagrantfile', 'test', ['ruby', ...vagrantfileTests]),
    env: { WORKERS: undefined },
    obstacle: needsMinitest,
  },
  sampleStage('slow'),

  // Without upstream's kubelet, the cluster stage would skip a test.
  { name: 'binaries', tier: 'rest', command: ['test/integration/clients/fetch-client-go.sh'] },
  inBackground(jestStage('cluster', 'rest')),
  inBackground(jestStage('e2e', 'rest')),
  jestStage('slow', 'rest'),
  rerunStage('full-sweeps', 'sweepSize(', { FULL_SWEEPS: '1' }),
  {
    name: 'replay-1.34',
    tier: 'rest',
    command: ['env', 'KUBERNETES_VERSION=1.34', ...script('test/upstream/replay/run.ts', '--gate')],
  },
  // test/robustness/simulation/simulation.test.ts has seeds 1 to 25.
  { name: 'simulation', tier: 'rest', command: make('simulation', 'SEED=26', 'SEEDS=275') },
  check('new-seeds', 'rest', make('simulation', `SEED=${seedOfToday}`, 'SEEDS=100')),
  rerunStage('new-inputs', "from 'fast-check'", { SEED: String(seedOfToday) }),
  check('oracles', 'rest', script('test/upstream/oracles/main.ts', '--if-go', `--seed=${seedOfToday}`)),
  { name: 'differential', tier: 'rest', command: make('differential', `SEED=${seedOfToday}`) },
  check('costs', 'rest', make('costs')),
  jestStage('clients', 'rest'),
  jestStage('examples', 'rest'),
  jestStage('dashboard', 'rest'),
  { name: 'containers', tier: 'rest', command: ['test/e2e/containers/run.sh'], isJest: true },
  { name: 'cri', tier: 'rest', command: ['test/e2e/cri/run.sh'], isJest: true },
  // Only release 2.0.0 can create a Docker cluster with a container for each node.
  { name: 'upgrade', tier: 'rest', command: ['test/e2e/upgrade-from.sh', 'b1412221', 'default', 'docker'] },
  { name: 'macos', tier: 'rest', command: make('simulated-hosts', 'SIMULATE=macos'), sharing: 'none' },
  // Last, because it reuses what the other stages have downloaded.
  { name: 'hosts', tier: 'rest', command: ['test/platforms/hosts/run.sh', 'quick'], sharing: 'none' },
];

const groups: Readonly<Record<string, readonly Tier[]>> = {
  static: ['static'],
  test: ['static', 'test'],
  rest: ['rest'],
  all: ['static', 'test', 'rest'],
};

/** Forbids skips in a stage of `make test`. */
export const withoutSkips = (stage: Stage): Stage =>
  stages.some(({ name, tier }) => name === stage.name && tier !== 'rest') ? { ...stage, forbidsSkips: true } : stage;

export class UnknownStageError extends Error {}

/** Returns the stages that the names select. A name is a group, a stage, or the path of test files. */
export function selectStages(given: readonly string[]): readonly Stage[] {
  const names = given.flatMap((name) => (name === 'verify' ? ['static', 'unit'] : (formerStages.get(name) ?? name)));
  const paths = names.filter((name) => name.includes('/'));
  const known = ['verify', ...Object.keys(groups), ...stages.map(({ name }) => name)];
  const unknown = names.find((name) => !paths.includes(name) && !known.includes(name));
  if (unknown !== undefined)
    throw new UnknownStageError(`unknown stage "${unknown}": use a path, or one of ${known.join(', ')}`);
  // Otherwise two of these stages could build the images at the same time.
  if (names.includes('rest')) names.push('images');
  const tiers = names.flatMap((name) => groups[name] ?? []);
  const selected = stages.flatMap((stage): Stage[] => {
    if (tiers.includes(stage.tier)) return [stage];
    // A stage that is named on its own prints its output as it runs.
    return names.includes(stage.name) ? [stage.sharing === 'background' ? { ...stage, sharing: 'none' } : stage] : [];
  });
  return paths.length === 0 ? selected : [...selected, ...fileStages(paths)];
}

/** Whether a path is a unit test, or a directory without tests of another tier. */
function hasOnlyUnitTests(file: string): boolean {
  const isDirectory = statSync(file, { throwIfNoEntry: false })?.isDirectory() === true;
  const files = isDirectory ? readdirSync(file, { recursive: true, encoding: 'utf8' }) : [];
  const otherTier = /\.(integration|smoke|slow|e2e)\.test|test\/(e2e|integration|upstream\/contract)/;
  return ![file, ...files].some((name) => otherTier.test(name));
}

/** Files of a stage with a wrapper script run through that script, which provides Docker or a node. */
function fileStages(paths: readonly string[]): readonly Stage[] {
  const wrapped = stages.filter(({ isJest, command }) => isJest && command[0] !== node);
  const pathsOf = ({ name }: Stage): string[] => paths.filter((file) => file.includes(`test/e2e/${name}/`));
  const plain = paths.filter((file) => !wrapped.some((stage) => pathsOf(stage).includes(file)));
  return [
    ...(plain.length > 0
      ? [{ ...jestStage('files', 'test', plain), needsOnlyNpm: plain.every(hasOnlyUnitTests) }]
      : []),
    ...wrapped
      .filter((stage) => pathsOf(stage).length > 0)
      .map((stage): Stage => ({ ...stage, command: [...stage.command, ...pathsOf(stage)] })),
  ];
}
