import type { ExitContext, ExitReport, Finding, PlanOutcome, Report, StepWrites } from './finding.ts';
import { shellQuote } from '../../../base/shell/quote.ts';

export const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Quotes only the arguments that need it. */
export const commandLine = (args: readonly string[]): string =>
  args.map((arg) => (/^[\w./:=@,+-]+$/.test(arg) ? arg : shellQuote(arg))).join(' ');

function rows(label: string, values: readonly string[] = [], shownMax = 6, width = 15): readonly string[] {
  const shown =
    values.length > shownMax ? [...values.slice(0, shownMax - 1), `and ${values.length - shownMax + 1} more`] : values;
  return shown.map((value, index) => `  ${(index === 0 ? label : '').padEnd(width)}${value}`);
}

const optional = (value: string | undefined): readonly string[] => (value === undefined ? [] : [value]);

const fileRows = ({ replay, recording, log }: Pick<Finding, 'replay' | 'recording' | 'log'>): readonly string[] => [
  ...rows('replay:', [replay]),
  ...rows('inspect:', [commandLine(['coxswain', 'dashboard', recording])]),
  ...rows('operator log:', [log]),
];

/** Describes a finding in full, and others with the same cause in a line each. */
function findingText(finding: Finding, sameCause: readonly Finding[] = []): string {
  const { kind, step, summary, details, rule, fault, cause, waitedSeconds, runs } = finding;
  const others = sameCause.map(({ plan, summary: difference, otherPlans = [] }) => {
    return `${plan}${otherPlans.length === 0 ? '' : ` and ${otherPlans.length} more`}: ${difference}`;
  });
  return [
    `After ${step}: ${summary}`,
    ...rows('likely cause:', optional(cause)),
    ...rows(kind === 'fault' ? 'fault:' : 'when:', optional(fault)),
    ...rows('waited:', optional(waitedSeconds?.toString().concat(' s without a change (--confirm-time)'))),
    ...rows('seen in:', optional(runs && `${runs.affected} of ${plural(runs.total, 'run')}`)),
    ...rows(
      kind === 'fault' ? 'also differs:' : 'details:',
      details.filter((one) => one !== summary),
    ),
    ...rows('missing rule:', optional(rule && JSON.stringify(rule))),
    ...rows('missing write:', finding.missingWrites),
    ...rows('extra write:', finding.extraWrites),
    ...rows('also with:', finding.otherPlans),
    ...rows('same cause:', others, 12),
    ...fileRows(finding),
  ].join('\n');
}

/** Returns each first finding of a cause with the later ones. */
function byCause(findings: readonly Finding[]): readonly (readonly [Finding, ...Finding[]])[] {
  const groups = new Map<string | Finding, [Finding, ...Finding[]]>();
  for (const finding of findings) {
    const key = finding.cause ?? finding;
    if (groups.get(key)?.push(finding) === undefined) groups.set(key, [finding]);
  }
  return [...groups.values()];
}

const exitContexts: Readonly<Record<Exclude<ExitContext, 'no-fault'>, string>> = {
  fault: 'after a fault',
  'denied-request': 'after RBAC denied a request',
  'second-copy': 'while a second copy was running',
  'old-release': 'before the upgrade',
};

/** Describes the exits that are not findings. */
function exitTexts(exits: readonly ExitReport[] = []): readonly string[] {
  return exits.flatMap((exit) => {
    const { context, step, reason, count, plans, output } = exit;
    if (context === 'no-fault') return [];
    const title = `Exit in ${step}: the operator ${reason} ${exitContexts[context]} (${plural(count, 'time')}; not a finding)`;
    return [[title, ...rows('output:', output), ...rows('in:', plans), ...fileRows(exit)].join('\n')];
  });
}

function writeRows(steps: readonly StepWrites[]): readonly string[] {
  const width = Math.max(0, ...steps.map(({ step }) => step.length + 3));
  return steps.flatMap(({ step, writes }) => rows(`${step}:`, writes.length === 0 ? ['no writes'] : writes, 12, width));
}

function text(report: Report): string {
  const { steps, writes, plans, findings, notes, warnings = [], stepWrites = [], seconds, plansPerMinute } = report;
  const count = (outcome: PlanOutcome): number => plans.filter((plan) => plan.outcome === outcome).length;
  const untriggered = plans.filter(({ outcome }) => outcome === 'not-triggered').map(({ id }) => id);
  const outcomes = [
    `${count('passed') + count('recovered')} of ${plural(plans.length, 'plan')} end in the same state`,
    ...(count('recovered') > 0 ? [`${count('recovered')} of them only in a rerun with a longer wait`] : []),
    ...(untriggered.length > 0 ? [`${untriggered.length} did not trigger`] : []),
  ];
  const isPlan = ({ step }: StepWrites): boolean => plans.some(({ id }) => id === step);
  const head = [
    `${report.isUpgrade ? 'Old release:   ' : 'Without faults:'} ${plural(steps, 'step')}, ${plural(writes, 'write')}`,
    ...writeRows(stepWrites.filter((one) => !isPlan(one))),
    report.isUpgrade
      ? `New release:    ${count('passed')} of ${plural(plans.length, 'upgrade')} passed`
      : `With faults:    ${plans.length === 0 ? 'no plans were run' : outcomes.join('; ')}`,
    ...rows('not triggered:', untriggered),
    ...writeRows(stepWrites.filter(isPlan)),
    ...warnings.map((warning) => `Warning: ${warning}`),
    ...notes.map((note) => `Note: ${note}`),
  ];
  const groups = byCause(findings);
  const total = [
    plural(findings.length, 'finding'),
    ...(groups.length < findings.length ? [`with ${plural(groups.length, 'cause')}`] : []),
    ...(warnings.length > 0 ? [`and ${plural(warnings.length, 'warning')}`] : []),
    `in ${seconds} s`,
    ...(plans.length === 0 || report.isUpgrade ? [] : [`(${plansPerMinute} plans per minute)`]),
  ];
  const blocks = groups.map(([first, ...others]) => findingText(first, others));
  return `${[head.join('\n'), ...exitTexts(report.exits), ...blocks, total.join(' ')].join('\n\n')}\n`;
}

/** Also drops the control characters that XML cannot represent. */
const escapeXml = (value: string): string =>
  value.replaceAll(/[^\P{Cc}\t\n]/gu, '').replaceAll(/[<>&"]/g, (character) => `&#${character.charCodeAt(0)};`);

/** Has one test case for each plan, and one for each finding without faults or for their absence. */
function junit({ plans, findings, notes, warnings = [], exits, seconds }: Report): string {
  const failure = (...all: readonly Finding[]): string =>
    `<failure type="${all[0]?.kind}" message="${escapeXml(all[0]?.summary ?? '')}">${escapeXml(all.map((one) => findingText(one)).join('\n\n'))}</failure>`;
  const unplanned = findings.filter(({ plan }) => plan === undefined);
  const cases = [
    ...(unplanned.length === 0
      ? [['no fault', '']]
      : unplanned.map((one) => [`no fault: ${one.summary}`, failure(one)])),
    ...plans.map(({ id, outcome }) => {
      const failed = findings.filter(({ plan, otherPlans }) => plan === id || otherPlans?.includes(id));
      return [id, failed.length > 0 ? failure(...failed) : outcome === 'not-triggered' ? '<skipped/>' : ''];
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
    `    <system-out>${escapeXml([...warnings.map((one) => `Warning: ${one}`), ...notes, ...exitTexts(exits)].join('\n'))}</system-out>`,
    '  </testsuite>',
    '</testsuites>\n',
  ].join('\n');
}

export const formats = { text, json: (report: Report): string => `${JSON.stringify(report, null, 2)}\n`, junit };
