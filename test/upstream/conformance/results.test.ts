import { combineResults, resultsOf, type SuiteReport } from './results.ts';

type Node = readonly [type: string, state: string, attempts: number];

function report(succeeded: boolean, selected: number, ...nodes: readonly Node[]): SuiteReport {
  return {
    SuiteSucceeded: succeeded,
    PreRunStats: { SpecsThatWillRun: selected },
    SpecReports: nodes.map(([type, state, attempts]) => ({
      ContainerHierarchyTexts: type === 'It' ? ['[sig-apps]'] : null,
      LeafNodeType: type,
      LeafNodeText: type === 'It' ? `${state} ${attempts}` : '',
      State: state,
      NumAttempts: attempts,
    })),
  };
}

const passing: readonly Node[] = [
  ['SynchronizedBeforeSuite', 'passed', 0],
  ['It', 'passed', 1],
  ['It', 'skipped', 0],
];

test('counts the specs that ran', () => {
  expect(resultsOf(0, report(true, 1, ...passing))).toMatchObject({
    succeeded: true,
    passed: ['[sig-apps] passed 1'],
    skipped: [],
    notRun: 0,
  });
  expect(resultsOf(1, report(false, 3, ...passing, ['It', 'timedout', 1], ['It', 'skipped', 1]))).toMatchObject({
    succeeded: false,
    failed: ['[sig-apps] timedout 1'],
    skipped: ['[sig-apps] skipped 1'],
    errors: [],
  });
});

test('an interrupted run accounts for every selected spec', () => {
  const partial = report(false, 446, ...passing, ['It', 'interrupted', 1]);
  expect(resultsOf(1, { ...partial, SpecialSuiteFailureReasons: ['Interrupted by User'] })).toEqual({
    succeeded: false,
    selected: 446,
    passed: ['[sig-apps] passed 1'],
    failed: [],
    skipped: [],
    interrupted: ['[sig-apps] interrupted 1'],
    notRun: 444,
    errors: ['Interrupted by User'],
  });
});

test.each<[number, SuiteReport | undefined, string]>([
  [0, report(true, 0, ['It', 'skipped', 0]), 'no spec ran; check FOCUS and SKIP'],
  [137, undefined, 'e2e.test wrote no report (exit code 137)'],
  [1, report(true, 1, ...passing), 'e2e.test failed (exit code 1)'],
  [1, report(false, 1, ['SynchronizedBeforeSuite', 'failed', 0]), 'SynchronizedBeforeSuite failed'],
])('a run without a failed spec can still fail: %#', (exitCode, suite, error) => {
  expect(resultsOf(exitCode, suite)).toMatchObject({ succeeded: false, errors: [error] });
});

describe('combineResults', () => {
  const passed = resultsOf(0, report(true, 1, ...passing));
  const empty = resultsOf(0, report(true, 0));

  it('accepts a run without specs only beside one that has some', () => {
    expect(combineResults([passed, empty])).toMatchObject({ succeeded: true, selected: 1 });
    expect(combineResults([empty, empty]).errors).toEqual(['no spec ran; check FOCUS and SKIP']);
  });

  it('fails if any run has failed', () => {
    const failed = resultsOf(1, report(false, 1, ['It', 'failed', 1]));
    expect(combineResults([failed, passed])).toMatchObject({ succeeded: false, selected: 2 });
    expect(combineResults([passed, resultsOf(1, undefined)]).succeeded).toBe(false);
  });
});
