import { existsSync } from 'node:fs';
import { skippedCode, summary, totalOf, type FileResult, type StageResult } from './results.ts';
import { selectStages, stages, withoutSkips } from './stages.ts';

function file(name: string, status: string, ...tests: string[]): FileResult {
  return { name, status, startTime: 0, endTime: 2000, assertionResults: tests.map((each) => ({ status: each })) };
}

function result(exitCode: number, ...files: FileResult[]): StageResult {
  return { stage: { name: 'stage' }, exitCode, seconds: 3, files };
}

test.each([
  ['a stage without Jest passes', result(0), [1, 0, 0]],
  ['a stage without Jest fails', result(2), [0, 1, 0]],
  ['a stage cannot run on this host', result(skippedCode), [0, 0, 1]],
  [
    'tests pass, fail and are skipped',
    result(1, file('a', 'failed', 'passed', 'failed', 'pending', 'todo')),
    [1, 1, 2],
  ],
  ['a file fails to load', result(1, file('a', 'failed'), file('b', 'passed', 'passed')), [1, 1, 0]],
  ['Jest fails after its tests have passed', result(1, file('a', 'passed', 'passed')), [1, 1, 0]],
])('counts when %s', (_, stage, [passed, failed, skipped]) => {
  expect(totalOf([stage])).toEqual({ passed, failed, skipped });
});

test('a skipped test fails a stage that forbids skips, and the summary names its file', () => {
  const stage = { name: 'unit', forbidsSkips: true } as const;
  const lines = summary([{ ...result(0, file('a', 'focused', 'passed', 'pending')), stage }], 3).split('\n');
  expect(lines.slice(-3)).toEqual([
    '  unit: a skips tests that test/support/runner/expected-skips.ts does not list',
    '',
    '1 passed, 1 failed, 0 skipped',
  ]);
});

test('with the tools installed, only an expected skip passes', () => {
  const [shellcheck, integration, clients] = selectStages(['shellcheck', 'integration', 'clients']).map(withoutSkips);
  const skipping = (name: string): StageResult => result(0, file(name, 'passed', 'pending'));
  const listed = 'pkg/proxy/ipvs/ipvs.integration.test.ts';
  expect(existsSync(listed)).toBe(true);
  const runs = [
    { ...result(skippedCode), stage: shellcheck },
    { ...skipping('a'), stage: integration },
    { ...skipping(listed), stage: integration },
    { ...skipping('a'), stage: clients },
  ] as readonly StageResult[];
  expect(runs.map((run) => totalOf([run]).failed)).toEqual([1, 1, 0, 0]);
});

test('"test" and "rest" run each stage once', () => {
  expect([...selectStages(['test']), ...selectStages(['rest'])]).toEqual(stages);
  expect(selectStages(['all'])).toEqual(stages);
});

test('a background stage that is named on its own runs alone', () => {
  expect(selectStages(['cluster', 'fuzz']).map(({ sharing }) => sharing)).toEqual(['core', 'none']);
});

test('files run in Jest, or through the script that prepares their stage', () => {
  const selected = selectStages(['pkg/etcd/raft', 'test/e2e/cri/contract.test.ts']);
  expect(selected.map(({ command }) => command.slice(-2))).toEqual([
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
