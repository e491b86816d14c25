import type { KubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { findKnown, type KnownDifference } from '../known-difference.ts';
import type { Difference, ReplayResult, StepResult } from './results.ts';

interface ReplayedStep {
  readonly scenario: string;
  readonly step: string | undefined;
}

export function atStep(scenario: string, step: string): (replayed: ReplayedStep) => boolean {
  return (replayed) => replayed.scenario === scenario && replayed.step === step;
}

/** A step whose result differs intentionally. */
export interface KnownStep extends KnownDifference<ReplayedStep> {
  /** The recording depends on the timing of a controller, so either result is correct. */
  readonly races?: true;
}

const ttlIsWritten =
  'the ttl controller writes its annotation between these requests, possibly one request later than in the recording';
const ownWords = 'the annotation kubernetes.io/description has our own wording';

export const knownDifferences: readonly KnownStep[] = [
  { reason: ownWords, applies: atStep('list-limit-continue', 's09') },
  { reason: ownWords, applies: atStep('http-query-params', 's03') },
  { reason: ttlIsWritten, applies: atStep('crud-nodes', 's05'), races: true },
  { reason: ttlIsWritten, applies: atStep('crud-nodes', 's07'), races: true },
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

export function knownDifferencesIn(version: KubernetesVersion): readonly KnownStep[] {
  const own = version === '1.34' ? laterChanges : [];
  return [
    ...knownDifferences,
    ...own.flatMap(([scenario, steps, reason]) =>
      steps.split(' ').map((step) => ({ reason, applies: atStep(scenario, step) })),
    ),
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
    findKnown(known, { scenario, step: step.id });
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
        if (step.ok || onlyByCalendar(step.diff)) passed++;
        else if (difference !== undefined) expected++;
        else unexpected.push(`${mode} ${name} ${step.id ?? ''}: ${step.what ?? ''}`);
        if (step.ok && difference !== undefined && difference.races !== true)
          obsolete.push(`${name} ${step.id ?? ''} agrees now: remove it from the list of known differences`);
      }
    }
  }
  return { unexpected, obsolete, passed, known: expected };
}
