// main.ts [--seed=N] [--count=N] [--files-max=N] [--tests=REGEXP] [--unreached] [DIRECTORY...]
// Draws mutations of the source in the directories, and reports those that no test catches. See the README.
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { repositoryFiles, writeCopy } from './confined-copy.ts';
import { Judge } from './judge.ts';
import { drawMutations, type Mutation, possibleMutations, withProbes, withSwitches } from './mutations.ts';
import { Survey, type SurveyedFile } from './survey.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '100' },
    'files-max': { type: 'string', default: 'Infinity' },
    tests: { type: 'string' },
    unreached: { type: 'boolean', default: false },
  },
});
const directories =
  positionals.length > 0 ? positionals : ['cmd', 'pkg/cluster', 'pkg/node', 'pkg/kubeadm', 'pkg/kubelet'];
const inDirectories = new RegExp(`^(${directories.join('|')})(/|$|(?<=/))`);

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const excerpt = (code: string): string => code.replace(/\s+/g, ' ').slice(0, 150) || '(removed)';

function isSource(file: string): boolean {
  return inDirectories.test(file) && file.endsWith('.ts') && !/\.(test|fixture|d)\.ts$|\/test(ing|data)\//.test(file);
}

function isSelectedTest(file: string): boolean {
  if (!file.endsWith('.test.ts') || /^test\/(e2e|slow)\//.test(file)) return false;
  if (values.tests !== undefined) return new RegExp(values.tests).test(file);
  // Most integration tests start the bundle, which is not mutated, or need root or downloads.
  return inDirectories.test(file);
}

function byFile(mutations: readonly Mutation[]): ReadonlyMap<string, readonly Mutation[]> {
  const groups = new Map(mutations.map(({ file }): [string, Mutation[]] => [file, []]));
  for (const mutation of mutations) groups.get(mutation.file)?.push(mutation);
  return groups;
}

function writeCopyWith(rewrite: typeof withProbes, mutations: readonly Mutation[]): void {
  const texts = new Map<string, string>();
  for (const [file, ofFile] of byFile(mutations)) texts.set(file, rewrite(readFileSync(file, 'utf8'), ofFile));
  writeCopy(texts);
}

/** Returns the test files that pass without a mutation. */
async function surveyTests(possible: readonly Mutation[]): Promise<readonly SurveyedFile[]> {
  const survey = new Survey(directories);
  const files = repositoryFiles().filter(isSelectedTest);
  const missingFiles = (): readonly string[] => files.filter((file) => survey.get(file) === undefined);
  if (missingFiles().length > 0) writeCopyWith(withProbes, possible);
  while (missingFiles().length > 0) {
    print(`Running the tests without a mutation: ${missingFiles().length} of ${files.length} files are left.`);
    await survey.extend(missingFiles());
  }
  const tests = files.flatMap((file) => survey.get(file) ?? []);
  for (const { file, failure } of tests) {
    if (failure !== undefined) print(`${file} does not count, because it fails: ${excerpt(failure)}`);
  }
  return tests.filter(({ failure }) => failure === undefined);
}

function printUnreached(possible: readonly Mutation[], tests: readonly SurveyedFile[]): void {
  const reachedIds = new Set(tests.flatMap(({ reached }) => Object.values(reached).flat()));
  const unreached = possible.filter(({ id }) => !reachedIds.has(id));
  for (const [file, mutations] of byFile(unreached)) {
    print(`${mutations.length} in ${file}: lines ${[...new Set(mutations.map(({ line }) => line))].join(' ')}`);
  }
  print(`No test reaches ${unreached.length} of ${possible.length} mutations.`);
}

async function judgeSample(possible: readonly Mutation[], tests: readonly SurveyedFile[]): Promise<void> {
  print(`Drawing ${values.count} of ${possible.length} mutations with seed ${values.seed}.`);
  const random = new SeededRandom(Number(values.seed));
  const sample = drawMutations(possible, Number(values.count), () => random.next());
  writeCopyWith(withSwitches, sample);
  const judge = new Judge(sample, tests, Number(values['files-max']));
  for (const [index, mutation] of sample.entries()) {
    if (index % 10 === 0) print(`Running the nearest tests: ${sample.length - index} mutations are left.`);
    await judge.tryNearest(mutation);
  }
  print('Running the other tests.');
  await judge.tryRest();

  const counts = new Map<string, number>();
  for (const [index, mutation] of sample.entries()) {
    const { kind, detail } = judge.verdict(mutation);
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
    print(`${index} ${kind}: ${mutation.file}:${mutation.line} ${detail}`);
    print(`    - ${excerpt(mutation.original)}\n    + ${excerpt(mutation.replacement)}`);
  }
  print([...counts].map(([kind, count]) => `${count} ${kind}`).join(', '));
}

async function main(): Promise<void> {
  if (process.getuid?.() !== 0) throw new Error('the namespaces that confine mutated code need root: use sudo');
  const sources = repositoryFiles().filter(isSource).sort();
  const possible = sources.flatMap((file) => possibleMutations(file, readFileSync(file, 'utf8')));
  const tests = await surveyTests(possible);
  if (values.unreached) printUnreached(possible, tests);
  else await judgeSample(possible, tests);
}

void main();
