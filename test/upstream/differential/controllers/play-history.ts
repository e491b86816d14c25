import { setTimeout as delay } from 'node:timers/promises';
import { randomName, SystemRandom } from '../../../../pkg/base/random.ts';
import { until } from '../../../../pkg/base/testing/until.ts';
import { namespaceSteps } from '../fixtures.ts';
import { mergePatch } from '../step.ts';
import type { StateDifference } from './compare-states.ts';
import type { Family, HistoryStep } from './history.ts';
import { type Kind, kinds, pathOf } from './kinds.ts';
import { type KnownCause, knownCause } from './known-differences.ts';
import { namePrefix, type Plane } from './plane.ts';
import { settledDifferences, type Side, type Sides } from './settled-state.ts';
import { filledStep, requestsOf } from './step-requests.ts';
import { View } from './view.ts';

export type Planes = readonly [upstream: Plane, coxswain: Plane];

export interface HistoryDifference extends StateDifference {
  /** The index of the step after which it first showed. */
  readonly step: number;
  readonly known: KnownCause | undefined;
}

export interface Outcome {
  readonly differences: readonly HistoryDifference[];
  readonly settledStates: number;
  /** Upstream's statuses for the requests of the steps. */
  readonly statuses: readonly number[];
}

/** Plays a history on both control planes, and compares them after each step. */
export async function playHistory(planes: Planes, family: Family, steps: readonly HistoryStep[]): Promise<Outcome> {
  const name = `${namePrefix}${randomName(new SystemRandom(), 6)}`;
  const sides = await Promise.all([openSide(planes[0], name, family), openSide(planes[1], name, family)]);
  const found = new Map<string, HistoryDifference>();
  let settledStates = 0;
  for (const [index, step] of steps.entries()) {
    const causeOf = (difference: StateDifference): KnownCause | undefined =>
      knownCause(difference, steps.slice(0, index + 1));
    const keyOf = (difference: StateDifference): string => `${difference.signature} ${causeOf(difference)?.reason}`;
    const current = [...(await performOnBoth(sides, step))];
    if (step.isHurried !== true) {
      current.push(
        ...(await settledDifferences(sides, family, (each) => !found.has(keyOf(each)) && causeOf(each) === undefined)),
      );
      settledStates++;
      // An event that both sides have by now was only late.
      for (const [key, { signature }] of found) {
        if (signature.startsWith('event') && !current.some((each) => each.signature === signature)) found.delete(key);
      }
    }
    const parting = current.find((difference) => causeOf(difference)?.isFinal === true);
    for (const difference of parting === undefined ? current : [parting]) {
      if (!found.has(keyOf(difference)))
        found.set(keyOf(difference), { ...difference, step: index, known: causeOf(difference) });
    }
    if (parting !== undefined || current.some(({ isFinal }) => isFinal)) break;
  }
  await Promise.all(sides.map(closeSide));
  return { differences: [...found.values()], settledStates, statuses: sides[0].statuses };
}

async function openSide(plane: Plane, name: string, family: Family): Promise<Side> {
  const view = new View(name, family);
  plane.views.set(name, view);
  // The controller manager may have created the service account first.
  for (const step of namespaceSteps(name)) await plane.client.send(step);
  await until(`the namespace ${name}`, () => view.get(`Namespace/${name}`));
  return { plane, view, statuses: [] };
}

/** Returns a difference if the two sides answer the step differently. */
async function performOnBoth(sides: Sides, step: HistoryStep): Promise<readonly StateDifference[]> {
  const nowMs = Date.now();
  const [upstream, coxswain] = await Promise.all(
    sides.map((side) => perform(side, filledStep(step, side.view, nowMs))),
  );
  if (upstream === coxswain) return [];
  return [
    {
      signature: `answer to ${step.do} ${'kind' in step ? step.kind : 'Pod'}`,
      detail: `upstream ${upstream ?? 'accepted'}, Coxswain ${coxswain ?? 'accepted'}`,
      isFinal: upstream === undefined || coxswain === undefined,
    },
  ];
}

/** Returns the last rejection of the step's requests, if any. */
async function perform({ plane, view, statuses }: Side, step: HistoryStep): Promise<string | undefined> {
  if (step.do === 'wait') await delay(step.seconds * 1000);
  let rejection: string | undefined;
  for (const request of requestsOf(step, view)) {
    const { status, text } = await plane.client.send(request);
    statuses.push(status);
    // A controller may delete a pod as soon as it has ended.
    if (status >= 400 && step.do !== 'stop') {
      rejection = view.plainText(`${status} ${(JSON.parse(text) as { readonly message?: string }).message}`);
    }
  }
  // The next step may refer to the new object.
  if (step.do === 'create' && step.isHurried === true && rejection === undefined) {
    await until(`the new ${step.kind}`, () => view.get(`${step.kind}/${step.name}`));
  }
  return rejection;
}

/** These cause no further work. Deleting the namespace would cost more than the history. */
const keptKinds: readonly Kind[] = [
  'Event',
  'Namespace',
  'ControllerRevision',
  'ResourceClaimTemplate',
  'LimitRange',
  'StorageClass',
  'CSIDriver',
  'DeviceClass',
  'Endpoints',
  'EndpointSlice',
];

async function closeSide({ plane, view }: Side): Promise<void> {
  const deletedKinds = (Object.keys(kinds) as readonly Kind[]).filter((kind) => !keptKinds.includes(kind));
  // The second pass deletes what controllers have created during the first.
  for (let pass = 0; pass < 2; pass++) {
    for (const kind of deletedKinds) {
      for (const { metadata } of view.list(kind)) {
        if (metadata.name === 'kube-root-ca.crt') continue;
        const path = pathOf(kind, view.name, metadata.name ?? '');
        await plane.client.send({
          method: 'DELETE',
          path,
          body: { gracePeriodSeconds: 0, propagationPolicy: 'Background' },
        });
        if (metadata.finalizers !== undefined)
          await plane.client.send(mergePatch(path, { metadata: { finalizers: null } }));
      }
    }
    await delay(2000);
  }
  plane.views.delete(view.name);
}
