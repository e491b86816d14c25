import { must } from '../../../base/assert.ts';
import type { Report } from './finding.ts';
import { formats } from './format.ts';

const report: Report = {
  steps: 1,
  writes: 2,
  plans: [
    { id: 'crash a', outcome: 'failed' },
    { id: 'lose a', outcome: 'failed' },
    { id: 'down a', outcome: 'passed' },
    { id: 'refuse a', outcome: 'not-triggered' },
  ],
  findings: [
    {
      kind: 'fault',
      step: 'a',
      summary: 'at is "<time>"\u001b',
      details: [],
      plan: 'crash a',
      fault: 'the operator crashes',
      otherPlans: ['lose a'],
      missingWrites: ['update App default/a'],
      replay: 'coxswain check-operator',
      recording: 'my recordings/a.json.gz',
      log: 'a.log',
    },
  ],
  notes: [],
  seconds: 3,
  plansPerMinute: 80,
};

test('the text names the fault, the missing write and the commands', () => {
  expect(formats.text(report)).toContain(`  fault:         the operator crashes
  missing write: update App default/a
  also with:     lose a
  replay:        coxswain check-operator
  inspect:       coxswain dashboard 'my recordings/a.json.gz'`);
  expect(formats.text(report)).toContain('1 of 4 plans end in the same state; 1 did not trigger');
});

test('the text names the plans whose fault could not be injected', () => {
  expect(formats.text(report)).toContain('1 did not trigger\n  not triggered: refuse a\n');
  expect(formats.text({ ...report, plans: report.plans.slice(0, 3) })).not.toContain('trigger');
});

test('JUnit has a case for each plan, and escapes its text', () => {
  const xml = formats.junit(report);
  expect(xml).toContain('tests="5" failures="2" errors="0" skipped="1"');
  expect(xml).toContain('name="lose a"><failure type="fault" message="at is &#34;&#60;time&#62;&#34;">');
});

test('findings with one cause share a block, which says how long the check waited', () => {
  const [first] = report.findings;
  const findings = ['a', 'b', 'c'].map((name) => ({
    ...must(first, 'a finding'),
    ...{ plan: `refuse ${name}`, summary: `${name} is missing`, cause: 'no retry', waitedSeconds: 65 },
  }));
  const text = formats.text({ ...report, findings });
  expect(text.match(/^After /gm)).toHaveLength(1);
  expect(text).toContain('  waited:        65 s without a change');
  expect(text).toContain('  same cause:    refuse b and 1 more: b is missing\n                 refuse c and 1 more');
  expect(text).toContain('3 findings with 1 cause in 3 s');
});

test('writes, warnings and exits after faults are shown', () => {
  const files = { replay: 'replay', recording: 'exit.json.gz', log: 'exit.log' };
  const exit = { step: 'a', reason: 'exited with code 3', count: 2, plans: ['lose a'], output: ['panic: 504'] };
  const full: Report = {
    ...report,
    stepWrites: [
      { step: 'a', writes: ['create Secret default/a'] },
      { step: 'b', writes: [] },
    ],
    warnings: ['step b may have had no effect'],
    exits: [{ ...exit, ...files, context: 'fault' }],
  };
  expect(formats.text(full)).toContain('  a:  create Secret default/a\n  b:  no writes\n');
  expect(formats.text(full)).toContain('1 finding and 1 warning in');
  for (const text of ['Warning: step b', 'exited with code 3 after a fault (2 times', 'panic: 504', 'exit.log'])
    for (const format of [formats.text, formats.junit]) expect(format(full)).toContain(text);
});
