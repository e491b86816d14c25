import { skippedCode, summary, totalOf, type FileResult, type StageResult } from './results.ts';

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

test.each([
  ['a stage that is left out', result(skippedCode), 1],
  ['a skipped test', result(0, file('a', 'passed', 'pending')), 1],
  ['an expected skip', result(0, file('test/integration/proxy/ipvs.test.ts', 'passed', 'pending')), 0],
])('a strict run counts the failures of %s', (_, run, failed) => {
  expect(totalOf([{ ...run, stage: { name: 'stage', forbidsSkips: true } }]).failed).toBe(failed);
});

test('a Jest stage that exits with 0 and has no report fails', () => {
  const text = summary([{ ...result(0), stage: { name: 'cri', isJest: true } }], 3);
  expect(text).toMatch(/cri: no test ran\n\n0 passed, 1 failed, 0 skipped$/);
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
