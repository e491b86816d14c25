import { shellQuote } from '../../base/shell/persistent-shell.ts';
import type { Finding, PlanOutcome, Report } from './finding.ts';

const shownMax = 6;

export const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Quotes only the arguments that need it. */
export const commandLine = (args: readonly string[]): string =>
  args.map((arg) => (/^[\w./:=@,+-]+$/.test(arg) ? arg : shellQuote(arg))).join(' ');

function rows(label: string, values: readonly string[] = []): readonly string[] {
  const shown =
    values.length > shownMax ? [...values.slice(0, shownMax - 1), `and ${values.length - shownMax + 1} more`] : values;
  return shown.map((value, index) => `  ${(index === 0 ? label : '').padEnd(15)}${value}`);
}

function findingText(finding: Finding): string {
  const { step, summary, details, rule, fault, otherPlans, missingWrites, extraWrites, replay, recording, log } =
    finding;
  return [
    `After ${step}: ${summary}`,
    ...rows('fault:', fault === undefined ? [] : [fault]),
    ...rows(
      fault === undefined ? 'details:' : 'also differs:',
      details.filter((one) => one !== summary),
    ),
    ...rows('missing rule:', rule === undefined ? [] : [JSON.stringify(rule)]),
    ...rows('missing write:', missingWrites),
    ...rows('extra write:', extraWrites),
    ...rows('also with:', otherPlans),
    ...rows('replay:', [replay]),
    ...rows('inspect:', [commandLine(['coxswain', 'dashboard', recording])]),
    ...rows('operator log:', [log]),
  ].join('\n');
}

function text({ steps, writes, plans, findings, notes, seconds, plansPerMinute }: Report): string {
  const count = (outcome: PlanOutcome): number => plans.filter((plan) => plan.outcome === outcome).length;
  const outcomes = [
    `${count('passed') + count('recovered')} of ${plural(plans.length, 'plan')} end in the same state`,
    ...(count('recovered') > 0 ? [`${count('recovered')} of them only in a rerun with a longer wait`] : []),
    ...(count('not-triggered') > 0 ? [`${count('not-triggered')} did not trigger`] : []),
  ];
  const head = [
    `Without faults: ${plural(steps, 'step')}, ${plural(writes, 'write')}`,
    `With faults:    ${plans.length === 0 ? 'no plans were run' : outcomes.join('; ')}`,
    ...notes.map((note) => `Note: ${note}`),
  ];
  const rate = plans.length === 0 ? '' : ` (${plansPerMinute} plans per minute)`;
  return `${[head.join('\n'), ...findings.map(findingText), `${plural(findings.length, 'finding')} in ${seconds} s${rate}`].join('\n\n')}\n`;
}

/** Also drops the control characters that XML cannot represent. */
const escapeXml = (value: string): string =>
  value.replaceAll(/[^\P{Cc}\t\n]/gu, '').replaceAll(/[<>&"]/g, (character) => `&#${character.charCodeAt(0)};`);

/** Has one test case for each plan, and one for each finding without faults or for their absence. */
function junit({ plans, findings, notes, seconds }: Report): string {
  const failure = (finding: Finding): string =>
    `<failure type="${finding.kind}" message="${escapeXml(finding.summary)}">${escapeXml(findingText(finding))}</failure>`;
  const unplanned = findings.filter(({ plan }) => plan === undefined);
  const cases = [
    ...(unplanned.length === 0
      ? [['no fault', '']]
      : unplanned.map((one) => [`no fault: ${one.summary}`, failure(one)])),
    ...plans.map(({ id, outcome }) => {
      const finding = findings.find(({ plan, otherPlans }) => plan === id || otherPlans?.includes(id));
      return [id, finding ? failure(finding) : outcome === 'not-triggered' ? '<skipped/>' : ''];
    }),
  ];
  const count = (tag: string): number => cases.filter(([, body]) => body?.startsWith(tag)).length;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites>',
    `  <testsuite name="check-operator" tests="${cases.length}" failures="${count('<failure')}" errors="0" skipped="${count('<skipped')}" time="${seconds}">`,
    ...cases.map(
      ([name = '', body]) => `    <testcase classname="check-operator" name="${escapeXml(name)}">${body}</testcase>`,
    ),
    `    <system-out>${escapeXml(notes.join('\n'))}</system-out>`,
    '  </testsuite>',
    '</testsuites>\n',
  ].join('\n');
}

export const formats = { text, json: (report: Report): string => `${JSON.stringify(report, null, 2)}\n`, junit };
