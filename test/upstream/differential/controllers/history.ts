/**
 * A history is a list of steps in plain JSON. `$ns` stands for its namespace, which also starts the names of its
 * cluster-scoped objects. `$uid(KIND/NAME)` stands for an object's UID, and `$ago(SECONDS)` for a time.
 */
import type { JsonObject } from '../../../../pkg/base/json.ts';
import type { Dice } from '../generate/dice.ts';
import type { Kind } from './kinds.ts';

/** An object's name, or its rank among the objects of its kind. Ranks wrap around. */
export type Target = string | number;

/** What a kubelet reports about a pod. */
export interface PodReport {
  readonly phase?: 'Running' | 'Succeeded' | 'Failed';
  readonly isReady?: boolean;
  /** The readiness changed long ago, so `minReadySeconds` has passed. */
  readonly isOld?: boolean;
  readonly exitCode?: number;
  readonly restarts?: number;
  readonly reason?: string;
  readonly isDisrupted?: boolean;
}

export type Action =
  | { readonly do: 'create'; readonly kind: Kind; readonly name: string; readonly body: JsonObject }
  | {
      readonly do: 'patch';
      readonly kind: Kind;
      readonly target: Target;
      readonly body: JsonObject;
      readonly type: 'merge' | 'strategic';
      readonly subresource?: string;
    }
  | { readonly do: 'delete'; readonly kind: Kind; readonly target: Target; readonly options: JsonObject }
  | { readonly do: 'evict'; readonly target: Target }
  | { readonly do: 'report'; readonly target: Target; readonly report: PodReport }
  /** Starts bound pods. Those with the image `bad` do not become ready, and those with `stuck` stay pending. */
  | { readonly do: 'start'; readonly count?: number; readonly isOld?: boolean }
  /** Ends and removes terminating pods. */
  | { readonly do: 'stop'; readonly count?: number; readonly exitCode?: number }
  /** Acts as the provisioner and the attacher of a CSI driver. */
  | { readonly do: 'drive' }
  | { readonly do: 'wait'; readonly seconds: number };

export type HistoryStep = Action & {
  /** The next step follows without a wait for a settled state. */
  readonly isHurried?: boolean;
};

/** A generator of histories. */
export interface Family {
  readonly generate: (dice: Dice) => readonly HistoryStep[];
  /** How long equal states must stay unchanged. It has to exceed the delays with which the controllers batch work. */
  readonly quietMs?: number;
  /** How long different states get for a back-off to end. */
  readonly patienceMs?: number;
  /** The nodes are interchangeable, and upstream chooses among them at random. */
  readonly hasEqualNodes?: boolean;
  /** An autoscaler changes the workload, in any number of steps. */
  readonly isAutoscaled?: boolean;
}

/** A weight, and a function that returns the next steps. */
export type Choice = readonly [weight: number, next: () => HistoryStep | readonly HistoryStep[]];

export function drawSteps(dice: Dice, count: number, choices: readonly Choice[]): readonly HistoryStep[] {
  const weighted = choices.flatMap(([weight, next]) => Array.from({ length: weight }, () => next));
  return Array.from({ length: count }, () => dice.oneOf(weighted)).flat();
}

export const start: HistoryStep = { do: 'start' };
export const startLongAgo: HistoryStep = { do: 'start', isOld: true };
export const stop: HistoryStep = { do: 'stop' };
export const settle = wait(0);

export function wait(seconds: number): HistoryStep {
  return { do: 'wait', seconds };
}

export function hurry(...steps: readonly HistoryStep[]): readonly HistoryStep[] {
  return steps.map((step) => ({ ...step, isHurried: true }));
}

export function create(kind: Kind, name: string, body: JsonObject = {}, metadata: JsonObject = {}): HistoryStep {
  return { do: 'create', kind, name, body: { ...body, metadata: { ...metadata, name } } };
}

export function patch(kind: Kind, target: Target, body: JsonObject): HistoryStep {
  return { do: 'patch', kind, target, body, type: 'merge' };
}

export function strategicPatch(kind: Kind, target: Target, body: JsonObject, subresource?: string): HistoryStep {
  return { do: 'patch', kind, target, body, type: 'strategic', ...(subresource !== undefined && { subresource }) };
}

export function setSpec(kind: Kind, target: Target, spec: JsonObject): HistoryStep {
  return patch(kind, target, { spec });
}

export function setStatus(kind: Kind, target: Target, status: JsonObject): HistoryStep {
  return strategicPatch(kind, target, { status }, 'status');
}

export function setLabels(kind: Kind, target: Target, labels: JsonObject): HistoryStep {
  return patch(kind, target, { metadata: { labels } });
}

export function setAnnotations(kind: Kind, target: Target, annotations: JsonObject): HistoryStep {
  return patch(kind, target, { metadata: { annotations } });
}

export function remove(kind: Kind, target: Target, options: JsonObject = {}): HistoryStep {
  return { do: 'delete', kind, target, options };
}

export function evict(target: Target): HistoryStep {
  return { do: 'evict', target };
}

export function report(target: Target, podReport: PodReport): HistoryStep {
  return { do: 'report', target, report: podReport };
}
