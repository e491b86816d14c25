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

test('JUnit has a case for each plan, and escapes its text', () => {
  const xml = formats.junit(report);
  expect(xml).toContain('tests="5" failures="2" errors="0" skipped="1"');
  expect(xml).toContain('name="lose a"><failure type="fault" message="at is &#34;&#60;time&#62;&#34;">');
});
