import { readdirSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { stageDirectories, stageOfPath } from './directories.cjs';
import * as fileLists from './file-lists.ts';
import { selectStages, toolScope } from './select-stages.ts';
import { stages } from './stages.ts';

const selected = (...names: readonly string[]): readonly string[] => selectStages(names).map(({ name }) => name);
const allNames = stages.map(({ name }) => name);

test('"test" and "rest" make up "all", and share only the images', () => {
  expect([...selected('test'), ...selected('rest').slice(1)]).toEqual(selected('all'));
  expect(selected('rest')[0]).toBe('images');
});

test('"random" has the stages that "all" lacks', () => {
  const [preparation, ...randomStages] = selected('random');
  expect(preparation).toBe('images');
  expect([...selected('all'), ...randomStages]).toEqual(allNames);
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

test('each directory of tests has a stage that runs its Jest project', () => {
  for (const name of Object.keys(stageDirectories)) {
    const commands = stages.map(({ command }) => command.join(' '));
    expect(commands).toContainEqual(expect.stringMatching(`--selectProjects ${name}( |$)|test/e2e/${name}/run.sh`));
  }
});

test.each([
  ['pkg/etcd/raft/quorum.test.ts', 'unit'],
  ['test/integration/etcd', 'integration'],
  ['test/integration/dashboard-model/lesson-namespace.test.ts', 'integration'],
  ['/src/coxswain/test/e2e/cluster/dns.test.ts', 'cluster'],
])('%s is in the stage %s', (file, stage) => {
  expect(stageOfPath(file)).toBe(stage);
});

test('no test has a stage in its name, where it would have no effect', () => {
  expect(listTestFiles('.test.ts').filter((file) => /\.(integration|smoke|slow|e2e)\.test\.ts$/.test(file))).toEqual(
    [],
  );
});

test('every entry of the file lists matches a test file', () => {
  const files = listTestFiles('.test.ts').join('\n');
  const patterns = Object.values(fileLists).flat();
  expect(patterns.filter((pattern) => !new RegExp(pattern).test(files))).toEqual([]);
});

test('files run in Jest, or through the script that prepares their stage', () => {
  const commands = selectStages(['pkg/etcd/raft', 'test/e2e/cri/contract.test.ts']).map(({ command }) => command);
  expect(commands.map((command) => command.slice(-2))).toEqual([
    ['internal', 'build-images'],
    ['node_modules/jest/bin/jest.js', 'pkg/etcd/raft'],
    ['test/e2e/cri/run.sh', 'test/e2e/cri/contract.test.ts'],
  ]);
});

test('rejects an unknown stage', () => {
  expect(() => selectStages(['unti'])).toThrow('unknown stage "unti"');
});

test('"all" includes the only simulation of macOS', () => {
  expect(selectStages(['all']).flatMap(({ command }) => command)).toContain('macos');
});

test.each([
  ['test', 'none'],
  ['readme', 'none'],
  ['unit', 'none'],
  ['pkg/etcd/raft/quorum.test.ts', 'none'],
  ['pkg/cel', 'none'],
  ['ci', 'ci'],
  ['test/integration/pki', 'ci'],
  ['test/e2e/cluster/dns.test.ts', 'ci'],
  ['dashboard', 'all'],
])('the tools of %s are: %s', (name, scope) => {
  expect(toolScope([name])).toBe(scope);
});
