import { execFileSync } from 'node:child_process';
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { OptionError } from '../../../pkg/base/option-error.ts';
import { repository } from '../../support/checkout.ts';
import { type TestCluster, withTestCluster } from '../../support/test-cluster.ts';
import { runOnNode } from './run-on-node.ts';
import { combineResults, type Results, resultsOf, type SuiteReport } from './results.ts';
import { type Selection, type SelectionVariables, selectSpecs } from './selections.ts';

const reportFile = (selection: Selection): string => `${selection.reportPrefix}report.json`;

/** Reads a variable of `make conformance`. They come from the environment, because patterns contain shell syntax. */
function variable(name: string): string | undefined {
  return process.env[name] === '' ? undefined : process.env[name];
}

interface Settings {
  readonly e2eTest: string;
  readonly variables: SelectionVariables;
  readonly selections: readonly Selection[];
  readonly parallel: number;
  readonly images: readonly string[];
  readonly clusterFlags: readonly string[];
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

function readSettings(): Settings {
  const given = variable('E2E_TEST');
  if (given === undefined) throw new OptionError('usage: make conformance E2E_TEST=path/to/e2e.test');
  if (!isExecutable(given)) throw new OptionError(`E2E_TEST: ${given} is not an executable file`);
  const e2eTest = realpathSync(given);
  const hasGinkgo = isExecutable(path.join(path.dirname(e2eTest), 'ginkgo'));
  const parallel = Number(variable('PARALLEL') ?? (hasGinkgo ? 4 : 1));
  if (!Number.isInteger(parallel) || parallel < 1) throw new OptionError('PARALLEL must be a positive integer');
  if (parallel > 1 && !hasGinkgo)
    throw new OptionError('PARALLEL needs the ginkgo binary in the directory of e2e.test');
  const words = (name: string): readonly string[] => variable(name)?.trim().split(/\s+/) ?? [];
  const missing = words('IMAGES').find((file) => !existsSync(file));
  if (missing !== undefined) throw new OptionError(`IMAGES: ${missing} does not exist`);
  const flag = (name: string, option: string): readonly string[] => words(name).map((value) => `--${option}=${value}`);
  const suite = variable('SUITE') ?? 'conformance';
  const defaultFocus = suite === 'conformance' ? String.raw`\[Conformance\]` : undefined;
  const variables = {
    suite,
    focus: variable('FOCUS') ?? defaultFocus,
    skip: variable('SKIP'),
    labels: variable('LABELS'),
  };
  return {
    e2eTest,
    variables,
    selections: selectSpecs(variables),
    parallel,
    images: words('IMAGES').map((file) => path.resolve(file)),
    clusterFlags: [
      ...flag('KUBERNETES_VERSION', 'kubernetes-version'),
      ...flag('FEATURE_GATES', 'feature-gates'),
      ...flag('PORT', 'api-port'),
      ...words('CREATE_FLAGS'),
    ],
  };
}

function currentCommit(): string {
  const git = (...args: readonly string[]): string =>
    execFileSync('git', args, { cwd: repository, encoding: 'utf8' }).trim();
  return git('rev-parse', '--short=12', 'HEAD') + (git('status', '--porcelain') === '' ? '' : '-dirty');
}

/** Returns the number of nodes that run the specs' pods. */
async function countWorkers(cluster: TestCluster): Promise<number> {
  const selector = '--selector=!node-role.kubernetes.io/control-plane';
  const names = await cluster.kubectl('get', 'nodes', selector, '--output=name');
  return names.match(/\S+/g)?.length ?? 1;
}

/** Ginkgo runs the serial specs last, in one process, after the other processes have finished. */
function suiteCommand({ e2eTest, parallel }: Settings, selection: Selection, workerCount: number): readonly string[] {
  const ginkgoFlags = [...selection.filters, 'timeout=24h', 'no-color', 'silence-skips'];
  const binary = `/e2e/${path.basename(e2eTest)}`;
  const suiteFlags = [
    '--provider=skeleton',
    '--kubeconfig=/etc/kubernetes/admin.conf',
    ...(isExecutable(path.join(path.dirname(e2eTest), 'kubectl')) ? ['--kubectl-path=/e2e/kubectl'] : []),
    // Otherwise only Ginkgo's first process counts the nodes, and the others skip the specs that need several.
    `--num-nodes=${workerCount}`,
    '--report-dir=/results',
    `--report-prefix=${selection.reportPrefix}`,
    // The dump needs a script from the Kubernetes repository.
    '--disable-log-dump',
  ];
  if (parallel === 1)
    return [
      binary,
      ...[...ginkgoFlags, `json-report=/results/${reportFile(selection)}`].map((flag) => `--ginkgo.${flag}`),
      ...suiteFlags,
    ];
  return [
    '/e2e/ginkgo',
    `--procs=${parallel}`,
    '--output-dir=/results',
    `--json-report=${reportFile(selection)}`,
    ...ginkgoFlags.map((flag) => `--${flag}`),
    binary,
    '--',
    ...suiteFlags,
  ];
}

async function runSuite(cluster: TestCluster, settings: Settings, output: string): Promise<Results> {
  if (settings.images.length > 0) await cluster.coxswain(['load', ...settings.images]);
  const workerCount = await countWorkers(cluster);
  const runs: Results[] = [];
  for (const selection of settings.selections) {
    // The suite runs on a node, because some specs connect to pods and nodes directly.
    const exitCode = await runOnNode(cluster, 'm-k8s', suiteCommand(settings, selection, workerCount));
    const file = path.join(output, reportFile(selection));
    const [report] = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as readonly SuiteReport[]) : [];
    const results = resultsOf(exitCode, report);
    runs.push(results);
    const stoppedEarly = report === undefined || results.interrupted.length + results.notRun > 0;
    if (stoppedEarly) break;
  }
  return combineResults(runs);
}

async function main(): Promise<number> {
  const settings = readSettings();
  const { e2eTest, variables, parallel, images, clusterFlags } = settings;
  const commit = variable('CONFORMANCE_COMMIT') ?? currentCommit();
  const started = new Date().toISOString();
  const suiteVersion = execFileSync(e2eTest, ['--version'], { encoding: 'utf8' }).trim();
  const run = { commit, started, suiteVersion, ...variables, parallel, clusterFlags, substituteImages: images };
  const output = path.join(repository, '.cache/conformance', `${started.replace(/\W|\d+Z$/g, '')}-${commit}`);
  mkdirSync(output, { recursive: true });
  const mounts = [`--mount=${path.dirname(e2eTest)}:/e2e:ro`, `--mount=${output}:/results`];
  const results = await withTestCluster('conformance', [...mounts, ...clusterFlags], async (cluster) => {
    const found = await runSuite(cluster, settings, output);
    writeFileSync(path.join(output, 'summary.json'), `${JSON.stringify({ ...run, ...found }, undefined, 2)}\n`);
    if (!found.succeeded)
      await cluster.coxswain(['logs', 'conformance', path.join(output, 'logs')]).catch(errorMessage);
    return found;
  });
  const { selected, passed, failed, skipped, interrupted, notRun, errors } = results;
  for (const failure of [...failed, ...errors]) process.stdout.write(`FAIL: ${failure}\n`);
  process.stdout.write(
    `e2e.test ${suiteVersion} at commit ${commit}: of ${selected} specs, ${passed.length} passed, ` +
      `${failed.length} failed, ${skipped.length} skipped themselves, ${interrupted.length} were interrupted ` +
      `and ${notRun} did not run. The results are in ${output}.\n`,
  );
  return results.succeeded ? 0 : 1;
}

main().then(
  (code) => process.exit(code),
  (err: unknown) => {
    process.stderr.write(`error: ${errorMessage(err)}\n`);
    process.exit(err instanceof OptionError ? 2 : 1);
  },
);
