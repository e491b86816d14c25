import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { KubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import type { KnownDifference } from '../known-difference.ts';
import type { Difference, ReplayResult, StepResult } from './results.ts';

export interface ReplayedStep {
  readonly scenario: string;
  readonly step: string | undefined;
  readonly diff: readonly Difference[];
}

/** A step whose result differs intentionally. */
export interface KnownStep extends KnownDifference<ReplayedStep> {
  readonly scenario: string;
  readonly step: string;
  /** The recording depends on the timing of a controller, so either result is correct. */
  readonly races?: true;
}

/** `explains` must accept each value of the step that differs. */
export function atStep(
  scenario: string,
  step: string,
  explains: (difference: Difference) => boolean,
): Omit<KnownStep, 'reason'> {
  return {
    scenario,
    step,
    applies: (replayed) =>
      replayed.scenario === scenario &&
      replayed.step === step &&
      replayed.diff.length > 0 &&
      replayed.diff.every(explains),
  };
}

const ttlIsWritten =
  'the ttl controller writes its annotation between these requests, possibly one request later than in the recording';
const ownWords = 'the description of kube-root-ca.crt has our own wording, if the ConfigMap has been published by then';

const lacksTtl = ([, upstream, coxswain]: Difference): boolean =>
  isDeepStrictEqual(upstream, { 'node.alpha.kubernetes.io/ttl': '0' }) && coxswain === undefined;

function hasOwnDescription([, upstream, coxswain]: Difference): boolean {
  if (coxswain === undefined) return JSON.stringify(upstream).includes('"name":"kube-root-ca.crt"');
  return (
    String(upstream).startsWith('Contains a CA bundle') && String(coxswain).startsWith('The CA bundle that pods use')
  );
}

export const knownDifferences: readonly KnownStep[] = [
  { reason: ownWords, ...atStep('list-limit-continue', 's09', hasOwnDescription) },
  { reason: ownWords, ...atStep('http-query-params', 's03', hasOwnDescription) },
  { reason: ttlIsWritten, ...atStep('crud-nodes', 's05', lacksTtl), races: true },
  { reason: ttlIsWritten, ...atStep('crud-nodes', 's07', lacksTtl), races: true },
];

const reworded = 'the error has the wording of 1.36';

/** Coxswain's 1.34 keeps these changes of later releases. */
const laterChanges: readonly (readonly [scenario: string, steps: string, reason: string])[] = [
  ['crd-cel', 's07 s10 s11 s12 s15 s17', 'the error shows the value instead of its type'],
  ['crd-types', 's17 s38', 'the range of an integer is checked'],
  ['http-query-params', 's32 s33', 'a malformed request gets 400 instead of 500'],
  ['impersonation-headers', 's04 s11 s12', 'a malformed request gets 400 instead of 500'],
  ['rbac-default-roles', 's02 s03 s04', 'events have their own rule, with the same permissions'],
  ['selectors-labels', 's23 s24', reworded],
  ['validation-horizontalpodautoscalers-v2-all', 's01 s05 s06 s07', reworded],
  ['validation-pods-ports-env', 's18', reworded],
  ['validation-pods-scheduling', 's10', reworded],
  ['validation-runtimeclasses-all', 's01 s03 s08', reworded],
  ['validation-volumeattachments-all', 's01 s03', reworded],
];

/** Both answers for each step of `laterChanges`. If they change, a run prints the step's new line. */
export const answersIn134: readonly ReplayedStep[] = readFileSync(
  path.join(import.meta.dirname, 'answers-1.34.jsonl'),
  'utf8',
)
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line) as ReplayedStep);

function laterChange(scenario: string, step: string, reason: string): KnownStep {
  const answers = answersIn134.find((listed) => listed.scenario === scenario && listed.step === step);
  const texts = new Set(answers?.diff.map((difference) => JSON.stringify(difference)));
  return { reason, ...atStep(scenario, step, (difference) => texts.has(JSON.stringify(difference))) };
}

export function knownDifferencesIn(version: KubernetesVersion): readonly KnownStep[] {
  const own = version === '1.34' ? laterChanges : [];
  return [
    ...knownDifferences,
    ...own.flatMap(([scenario, steps, reason]) => steps.split(' ').map((step) => laterChange(scenario, step, reason))),
  ];
}

/** An age has no days if they are zero, or from eight years on. */
const yearsAndDays = /\d+y(\d+d)?\b/g;

/**
 * Returns whether all differences are ages in years and days. Some recordings contain the age of a date in 2020, which
 * depends on the day of the recording; only shorter ages have placeholders.
 */
function onlyByCalendar(differences: readonly Difference[] = []): boolean {
  const ageless = (text: string): string => text.replaceAll(yearsAndDays, '<years>');
  return (
    differences.length > 0 &&
    differences.every(
      ([, expected, got]) =>
        typeof expected === 'string' && typeof got === 'string' && ageless(expected) === ageless(got),
    )
  );
}

export interface Gate {
  /** One line for each step that differs and is not listed. */
  readonly unexpected: readonly string[];
  /** One line for each listed step that agrees now and should be removed from the list. */
  readonly obsolete: readonly string[];
  readonly passed: number;
  readonly known: number;
}

/** Compares the failed steps with the list. Steps of scenarios that were not replayed are ignored. */
export function gate(replays: readonly ReplayResult[], known: readonly KnownStep[]): Gate {
  const listed = (scenario: string, step: StepResult): KnownStep | undefined =>
    known.find((entry) => entry.scenario === scenario && entry.step === step.id);
  const unexpected: string[] = [];
  const obsolete: string[] = [];
  let passed = 0;
  let expected = 0;
  for (const { mode, results } of replays) {
    for (const { name, steps, ok, error } of results) {
      if (!ok && steps.every((step) => step.ok))
        unexpected.push(`${mode} ${name}: ${error ?? 'the scenario failed as a whole'}`);
      for (const step of steps) {
        const difference = listed(name, step);
        const replayed = { scenario: name, step: step.id, diff: step.diff ?? [] };
        if (step.ok || onlyByCalendar(step.diff)) passed++;
        else if (difference?.applies(replayed) === true) expected++;
        else if (difference !== undefined) unexpected.push(`other answers than listed: ${JSON.stringify(replayed)}`);
        else unexpected.push(`${mode} ${name} ${step.id ?? ''}: ${step.what ?? ''}`);
        if (step.ok && difference !== undefined && difference.races !== true)
          obsolete.push(`${name} ${step.id ?? ''} agrees now: remove it from the list of known differences`);
      }
    }
  }
  return { unexpected, obsolete, passed, known: expected };
}
