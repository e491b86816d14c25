// main.ts [--seed=N] [--count=N] [--files-max=N] [--tests=REGEXP] [DIRECTORY...]
// Draws mutations of the source in the directories, and reports those that no test catches. See the README.
import { execFileSync, spawnSync } from 'node:child_process';
import { chownSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { drawMutations, possibleMutations, withSwitches, type Mutation } from './mutations.ts';

interface FileResult {
  readonly name: string;
  readonly status: string;
  readonly startTime: number;
  readonly endTime: number;
}

interface ReachingFile extends FileResult {
  readonly titles: readonly string[];
}

type Verdict = 'caught' | 'timed out' | 'survived' | 'not reached';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '100' },
    'files-max': { type: 'string', default: 'Infinity' },
    tests: { type: 'string' },
  },
});
const directories = positionals.length > 0 ? positionals : ['cmd', 'pkg/cluster', 'pkg/kubeadm', 'pkg/kubelet'];
const tool = 'test/repository/mutations';
const copy = path.resolve('.cache/mutations');
const nobody = 65_534;

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const elapsedMs = ({ startTime, endTime }: FileResult): number => endTime - startTime;
const excerpt = (code: string): string => code.replace(/\s+/g, ' ').slice(0, 150) || '(removed)';

function trackedFiles(...paths: readonly string[]): readonly string[] {
  const names = execFileSync('git', ['ls-files', '-z', ...paths], { encoding: 'utf8' }).split('\0');
  return names.filter((name) => existsSync(name));
}

function drawSample(): readonly Mutation[] {
  const isSource = (file: string): boolean =>
    file.endsWith('.ts') && !/\.(test|fixture|d)\.ts$|\/test(ing|data)\//.test(file);
  const sources = trackedFiles(...directories).filter(isSource);
  const all = sources.flatMap((file) => possibleMutations(file, readFileSync(file, 'utf8')));
  const random = new SeededRandom(Number(values.seed));
  print(`Drawing ${values.count} of ${all.length} mutations with seed ${values.seed}.`);
  return drawMutations(all, Number(values.count), () => random.next());
}

function writeCopy(mutations: readonly Mutation[]): void {
  rmSync(copy, { recursive: true, force: true });
  for (const file of [...trackedFiles(), 'dist']) {
    cpSync(file, path.join(copy, file), { recursive: true, verbatimSymlinks: true });
  }
  for (const { file } of mutations) {
    writeFileSync(path.join(copy, file), withSwitches(file, readFileSync(file, 'utf8'), mutations));
  }
  for (const name of ['node_modules', '.cache']) mkdirSync(path.join(copy, name));
  chownSync(path.join(copy, '.cache'), nobody, nobody);
}

/** Returns the exit code, or null after a timeout. */
function runJest(
  args: readonly string[],
  mutation?: { readonly index: number; readonly timeoutMs: number },
): number | null {
  const variables = mutation === undefined ? [] : [`MUTATION=${mutation.index}`];
  const jest = ['node_modules/jest/bin/jest.js', `--config=${tool}/jest.config.cjs`, '--no-watchman', '--forceExit'];
  const command = [copy, path.resolve('node_modules'), ...variables, process.execPath, ...jest, ...args];
  const stdio = mutation === undefined ? 'inherit' : 'ignore';
  const { status, error } = spawnSync(`${copy}/${tool}/confine.sh`, command, {
    stdio,
    timeout: mutation?.timeoutMs,
    killSignal: 'SIGKILL',
  });
  if (error !== undefined && !('code' in error && error.code === 'ETIMEDOUT')) throw error;
  return status;
}

/** Runs the tests without a mutation. The result lists the files that pass and that reach a given mutation. */
function findReachingTests(): (index: number) => readonly ReachingFile[] {
  const pattern = values.tests ?? `^/mnt/(${directories.join('|')})/`;
  runJest(['--json', '--outputFile=/mnt/.cache/results.json', `--testPathPatterns=${pattern}`]);
  const { testResults } = JSON.parse(readFileSync(`${copy}/.cache/results.json`, 'utf8')) as {
    readonly testResults: readonly FileResult[];
  };
  const log = `${copy}/.cache/reached`;
  const reached = existsSync(log) ? readFileSync(log, 'utf8').split('\n') : [];
  const passing = testResults.filter(({ status }) => status !== 'failed');
  print(`${passing.length} of ${testResults.length} test files pass without a mutation. Only those count.`);
  return (index) =>
    passing.flatMap((result) => {
      const prefix = `${index} ${result.name} `;
      const titles = reached.filter((line) => line.startsWith(prefix)).map((line) => line.slice(prefix.length));
      return titles.length === 0 ? [] : { ...result, titles };
    });
}

function judge(
  index: number,
  { file, isInFunction }: Mutation,
  tests: readonly ReachingFile[],
): readonly [Verdict, string] {
  if (tests.length === 0) return ['not reached', ''];
  // A file's own test and the transcripts are the most likely to fail.
  const rank = ({ name }: FileResult): number => {
    if (name.includes(file.replace(/ts$/, ''))) return 0;
    return /\/(commands|drivers)\.test\.ts$/.test(name) || name.includes(`${path.dirname(file)}/`) ? 1 : 2;
  };
  const ordered = tests.toSorted((a, b) => rank(a) - rank(b) || elapsedMs(a) - elapsedMs(b));
  const tried = ordered.slice(0, Number(values['files-max']));
  for (const test of tried) {
    // Transcripts are independent of each other. Other tests might fail without those before them.
    const selectsTests = isInFunction && test.titles.every((title) => /^[\w-]+\.txt$/.test(title));
    const selection = selectsTests ? [`--testNamePattern=^(${test.titles.join('|')})$`] : [];
    const code = runJest([...selection, '--runTestsByPath', test.name], {
      index,
      timeoutMs: 20_000 + 3 * elapsedMs(test),
    });
    if (code !== 0) return [code === null ? 'timed out' : 'caught', path.relative('/mnt', test.name)];
  }
  return ['survived', `${tried.length} of ${tests.length} test files`];
}

if (process.getuid?.() !== 0) throw new Error('the namespaces that confine mutated code need root: use sudo');
const sample = drawSample();
writeCopy(sample);
const reachingTests = findReachingTests();
const counts: Record<Verdict, number> = { caught: 0, 'timed out': 0, survived: 0, 'not reached': 0 };
for (const [index, mutation] of sample.entries()) {
  const [verdict, detail] = judge(index, mutation, reachingTests(index));
  counts[verdict]++;
  print(`${index} ${verdict}: ${mutation.file}:${mutation.line} ${detail}`);
  if (verdict !== 'caught') print(`    - ${excerpt(mutation.original)}\n    + ${excerpt(mutation.replacement)}`);
}
print(
  Object.entries(counts)
    .map(([verdict, count]) => `${count} ${verdict}`)
    .join(', '),
);
