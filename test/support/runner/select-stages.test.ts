import { readdirSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import * as fileLists from './file-lists.ts';
import { selectStages, toolScope } from './select-stages.ts';
import { e2eStages, stages } from './stages.ts';

const selected = (...names: readonly string[]): readonly string[] => selectStages(names).map(({ name }) => name);
const allNames = stages.map(({ name }) => name);

test('"test" and "rest" make up "all", and share only the images', () => {
  expect([...selected('test'), ...selected('rest').slice(1)]).toEqual(selected('all'));
  expect(selected('rest')[0]).toBe('images');
});

test('"random" has the stages that "all" lacks', () => {
  expect([...selected('all'), ...selected('random')]).toEqual(allNames);
});

test('CI has every stage that "make test" had in 2.4.0', () => {
  const released = `types lint dead-code dashboard-types format shellcheck generated structure smoke replay
    api-coverage unit integration images demo cluster-sample docker-smoke versions fuzz decisions vagrantfile slow-sample`;
  expect(selected('ci', ...released.split(/\s+/))).toEqual(selected('ci'));
});

test('the nightly workflow has a job for every stage that CI lacks', () => {
  interface Workflow {
    readonly jobs: { stage: { strategy: { matrix: { include: readonly { stage: string }[] } } } };
  }
  const { jobs } = parse(readFileSync('.github/workflows/nightly.yml', 'utf8')) as Workflow;
  expect(selected('ci', ...jobs.stage.strategy.matrix.include.map(({ stage }) => stage))).toEqual(allNames);
});

test('a stage comes after those that prepare it', () => {
  for (const { name, preparedBy = [] } of stages) expect(selected(name)).toEqual([...preparedBy, name]);
});

function listTestFiles(suffix: string): readonly string[] {
  return ['cmd', 'deploy', 'pkg', 'proto', 'test']
    .flatMap((top) => readdirSync(top, { recursive: true, encoding: 'utf8' }).map((name) => `${top}/${name}`))
    .filter((file) => file.endsWith(suffix));
}

test('every file of the project "e2e" is in exactly one stage', () => {
  const patterns = e2eStages.map(({ command }) => new RegExp(command[command.indexOf('--selectProjects') - 1] ?? ''));
  const countStages = (file: string): number => patterns.filter((pattern) => pattern.test(file)).length;
  expect(listTestFiles('.e2e.test.ts').filter((file) => countStages(file) !== 1)).toEqual([]);
});

test('every entry of the file lists matches a test file', () => {
  const files = listTestFiles('.test.ts').join('\n');
  const patterns = Object.values(fileLists).flat();
  expect(patterns.filter((pattern) => !new RegExp(pattern).test(files))).toEqual([]);
});

test('files run in Jest, or through the script that prepares their stage', () => {
  const commands = selectStages(['pkg/etcd/raft', 'test/e2e/cri/contract.test.ts']).map(({ command }) => command);
  expect(commands.map((command) => command.slice(-2))).toEqual([
    ['cluster', 'images'],
    ['node_modules/jest/bin/jest.js', 'pkg/etcd/raft'],
    ['test/e2e/cri/run.sh', 'test/e2e/cri/contract.test.ts'],
  ]);
});

test('rejects an unknown stage', () => {
  expect(() => selectStages(['unti'])).toThrow('unknown stage "unti"');
});

test('"all" includes the only simulation of macOS', () => {
  expect(selectStages(['all']).flatMap(({ command }) => command)).toContain('SIMULATE=macos');
});

test.each([
  ['test', 'none'],
  ['readme', 'none'],
  ['unit', 'none'],
  ['pkg/etcd/raft/quorum.test.ts', 'none'],
  ['pkg/cel', 'none'],
  ['ci', 'ci'],
  ['pkg/pki', 'ci'],
  ['test/e2e/cluster/dns.test.ts', 'ci'],
  ['dashboard', 'all'],
])('the tools of %s are: %s', (name, scope) => {
  expect(toolScope([name])).toBe(scope);
});
