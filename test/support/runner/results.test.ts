import { existsSync } from 'node:fs';
import { skippedCode, summary, totalOf, type FileResult, type StageResult } from './results.ts';
import { selectStages, stages, withoutSkips } from './stages.ts';

function file(name: string, status: string, ...tests: string[]): FileResult {
  return {
    name,
    status,
    startTime: 0,
    endTime: 2000,
    assertionResults: tests.map((each) => ({ status: each, fullName: 'test' })),
  };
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

test('in a strict run, only an expected skip passes', () => {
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

test('"test" and "rest" run each stage, and share only the images', () => {
  const [images, ...rest] = selectStages(['rest']);
  expect(images?.name).toBe('images');
  expect([...selectStages(['test']), ...rest]).toEqual(stages);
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

function skippedFile(name: string, reason: string): FileResult {
  const skipped = { status: 'pending', fullName: `a group [left out: ${reason}] a test` };
  return { ...file(name, 'focused'), assertionResults: [{ status: 'passed', fullName: 'a test' }, skipped] };
}

test('the summary lists what was left out and why, and ends with the totals', () => {
  const results = [
    { ...result(skippedCode), stage: { name: 'demo' }, skipReason: 'needs root' },
    result(0, skippedFile('a', 'needs root'), skippedFile('b', 'needs jq')),
  ];
  expect(summary(results, 3).split('\n').slice(-8)).toEqual([
    'Left out',
    '  needs root',
    '    the stage demo',
    '    a (1 of 2)',
    '  needs jq',
    '    b (1 of 2)',
    '',
    '2 passed, 0 failed, 3 skipped',
  ]);
});

test('only a strict run forbids skips, and it does so in every stage of "make test"', () => {
  expect(stages.filter(({ forbidsSkips }) => forbidsSkips)).toEqual([]);
  expect(selectStages(['test']).filter((stage) => !withoutSkips(stage).forbidsSkips)).toEqual([]);
});

test.each([
  ['over the time limit of the sample', 0],
  ['needs etcd', 1],
])('in a strict run, a sample that skips a test with "%s" has %d failures', (reason, failed) => {
  const stage = { name: 'slow-sample', forbidsSkips: true } as const;
  expect(totalOf([{ ...result(0, skippedFile('a', reason)), stage }]).failed).toBe(failed);
});

test.each([
  ['unit', true],
  ['pkg/etcd/raft/quorum.test.ts', true],
  ['pkg/cel', true],
  ['pkg/pki', false],
  ['pkg/pki/pki.integration.test.ts', false],
  ['test/e2e/cluster/dns.test.ts', false],
])('%s needs only npm packages: %s', (name, expected) => {
  expect(selectStages([name]).map(({ needsOnlyNpm }) => needsOnlyNpm)).toEqual([expected]);
});
