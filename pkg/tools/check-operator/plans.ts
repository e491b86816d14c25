import { CheckError, type CheckOptions, defaultFaults } from './check-options.ts';
import type { Activity, Write } from './run/activity.ts';
import type { Step } from './setup/steps.ts';
import type { Naming } from './state/naming.ts';

export type Fault =
  /** Hits the `occurrence`th write with this key, counted from 1 within the step. */
  | {
      readonly kind: 'crash' | 'lose' | 'refuse';
      readonly write: string;
      readonly occurrence: number;
      readonly status: 409 | 500 | 504;
    }
  | { readonly kind: 'down' | 'skip' | 'relist' }
  | { readonly kind: 'lag'; readonly resource: string }
  /** Serves the state after step `from` or, with `during`, from before the operator reacted to that step. */
  | { readonly kind: 'stale'; readonly from: number; readonly during: boolean };

/** One run with one fault. */
export interface Plan {
  /** The value for --only. */
  readonly id: string;
  readonly step: number;
  readonly fault: Fault;
  /** A clause such as "the operator is down during the step". */
  readonly description: string;
}

/** Identifies a write across runs, such as "update configmaps/settings". The namespace `default` is omitted. */
export function writeKey({ verb, resource, subresource, id }: Write, naming: Naming): string {
  const name = naming.normalize(id).replace(/^\S+ (?:default\/)?/, '');
  return `${verb} ${resource}/${name}${subresource === '' ? '' : `/${subresource}`}`;
}

interface ReferenceRun {
  readonly activity: Activity;
  /** The resources that the operator watched. */
  readonly watched: readonly string[];
}

type StepPlan = readonly [suffix: string, fault: Fault, description: string];

/** Targets the writes that all reference runs made in a step. */
function writePlans(step: number, references: readonly ReferenceRun[], naming: Naming): readonly StepPlan[] {
  const [first = [], ...others] = references.map(({ activity }) =>
    activity.writes.filter((write) => write.step === step).map((write) => writeKey(write, naming)),
  );
  return first.flatMap((write, index): readonly StepPlan[] => {
    const count = (keys: readonly string[]): number => keys.filter((key) => key === write).length;
    const occurrence = count(first.slice(0, index + 1));
    if (others.some((keys) => count(keys) < occurrence)) return [];
    const name = `${write}${occurrence === 1 ? '' : ` #${occurrence}`}`;
    const refuse = (suffix: string, status: 409 | 500): StepPlan => [
      ` ${name}${suffix}`,
      { kind: 'refuse', write, occurrence, status },
      `"${name}" fails once with ${status}`,
    ];
    return [
      [` ${name}`, { kind: 'crash', write, occurrence, status: 504 }, `the operator crashes after "${name}"`],
      [` ${name}`, { kind: 'lose', write, occurrence, status: 504 }, `the response to "${name}" is lost`],
      ...(write.startsWith('update ') ? [refuse('', 409), refuse(' with 500', 500)] : [refuse('', 500)]),
    ];
  });
}

function stepPlans(step: number, steps: readonly Step[], { activity, watched }: ReferenceRun): readonly StepPlan[] {
  const next = steps[step + 1];
  const lagging = watched.filter((resource) => activity.changed.get(step)?.has(resource));
  const stale = (from: number, during: boolean): StepPlan => {
    const moment = `${during ? 'during' : 'after'} ${steps[from]?.name}`;
    return [
      ` ${moment}`,
      { kind: 'stale', from, during },
      `the operator restarts and reads the stale state from ${moment}`,
    ];
  };
  // A deletion has a state of its own, in which the object still exists but is terminating.
  const stalePlans = steps
    .slice(0, step)
    .flatMap(({ deletes }, from) => [...(deletes ? [stale(from, true)] : []), stale(from, false)]);
  return [
    ['', { kind: 'down' }, 'the operator is down while the step is applied'],
    ...(next ? [['', { kind: 'skip' }, `the operator is down until ${next.name} is applied`] as const] : []),
    ...(watched.length > 0
      ? [['', { kind: 'relist' }, 'its watches miss the step and expire with 410 Gone'] as const]
      : []),
    ...lagging.map(
      (resource): StepPlan => [` ${resource}`, { kind: 'lag', resource }, `events for ${resource} are delayed`],
    ),
    ...(activity.acceptsStale ? stalePlans : []),
  ];
}

/** Returns all plans that apply to the operator's behavior in the reference runs. */
export function buildPlans(
  steps: readonly Step[],
  references: readonly [ReferenceRun, ...ReferenceRun[]],
  naming: Naming,
): readonly Plan[] {
  return steps.flatMap(({ name }, step) =>
    [...writePlans(step, references, naming), ...(step === 0 ? [] : stepPlans(step, steps, references[0]))].map(
      ([suffix, fault, description]) => ({ id: `${fault.kind} ${name}${suffix}`, step, fault, description }),
    ),
  );
}

/** Returns the plan whose ID is `text`, or else those whose IDs contain it. */
export function matchPlans<T extends { readonly id: string }>(plans: readonly T[], text: string): readonly T[] {
  const exact = plans.filter(({ id }) => id === text);
  const found = exact.length > 0 ? exact : plans.filter(({ id }) => id.includes(text));
  if (found.length === 0)
    throw new CheckError(`--only: no plan matches "${text}"; plans:\n  ${plans.map(({ id }) => id).join('\n  ')}`);
  return found;
}

/** Returns the plans that both --faults and --only select. */
export function selectPlans(
  plans: readonly Plan[],
  { only, faults }: Pick<CheckOptions, 'only' | 'faults'>,
): readonly Plan[] {
  const enabled: readonly string[] = faults ?? defaultFaults;
  if (only.length === 0) return plans.filter(({ fault }) => enabled.includes(fault.kind));
  const selected = only.flatMap((text) => {
    const matching = matchPlans(plans, text);
    const found = matching.filter(
      ({ fault }) => enabled.includes(fault.kind) || (faults === undefined && text.startsWith(fault.kind)),
    );
    const kinds = [...new Set(matching.map(({ fault }) => fault.kind))].join(', ');
    if (found.length === 0)
      throw new CheckError(`--only: "${text}" matches only faults that --faults does not select: ${kinds}`);
    return found;
  });
  return [...new Set(selected)];
}

/** Returns the probable cause of a plan's failure. Plans that fail for one reason get the same text. */
export function causeOf({ fault }: Plan, stepName: string, gaveUpOnWrite: boolean): string {
  switch (fault.kind) {
    case 'crash':
    case 'lose':
    case 'refuse':
      return gaveUpOnWrite
        ? 'the operator does not retry after a failed write'
        : `the operator does not recover from a fault at "${fault.write}${fault.occurrence === 1 ? '' : ` #${fault.occurrence}`}"`;
    case 'down':
    case 'skip':
      return `the operator does not catch up with ${stepName} after a restart`;
    case 'relist':
      return 'the operator does not catch up after its watches expire';
    case 'lag':
      return `the operator relies on timely events for ${fault.resource}`;
    case 'stale':
      return 'the operator acts on stale state after a restart';
  }
}
