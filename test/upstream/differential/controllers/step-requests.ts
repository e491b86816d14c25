import { formatTime } from '../../../../pkg/api/meta/time.ts';
import type { ApiObject } from '../../../../pkg/client/resource.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { storedUid } from '../chosen-values.ts';
import { post, type Step } from '../step.ts';
import type { HistoryStep, Target } from './history.ts';
import { type Kind, pathOf } from './kinds.ts';
import { driverRequests, isAlive, startRequests, statusRequest, stopRequests } from './simulated-node.ts';
import type { View } from './view.ts';

/** Replaces the placeholders of a step with the values of one control plane. */
export function filledStep(step: HistoryStep, view: View, nowMs: number): HistoryStep {
  const text = JSON.stringify(step)
    .replaceAll('$ns', view.name)
    .replace(/\$uid\((.*?)\)/g, (_, key: string) => view.get(key)?.metadata.uid ?? storedUid)
    .replace(/\$ago\((\d+)\)/g, (_, seconds: string) => formatTime(nowMs - Number(seconds) * 1000));
  return JSON.parse(text) as HistoryStep;
}

/** Returns a list of one object, or an empty one if there is no such target. */
function select<T extends ApiObject>(candidates: readonly T[], target: Target): readonly T[] {
  if (typeof target === 'string') return candidates.filter(({ metadata }) => metadata.name === target);
  return candidates.filter((_, rank) => rank === target % candidates.length);
}

/** Returns the requests that carry out a step on one control plane. */
export function requestsOf(step: HistoryStep, view: View): readonly Step[] {
  const namesOf = (kind: Kind, target: Target): readonly string[] =>
    select(view.ranked(kind), target).map(({ metadata }) => metadata.name ?? '');
  switch (step.do) {
    case 'create':
      return [post(pathOf(step.kind, view.name), step.body)];
    case 'patch':
      return namesOf(step.kind, step.target).map((name) => {
        const below = step.subresource === undefined ? [name] : [name, step.subresource];
        return { method: 'PATCH', patch: step.type, path: pathOf(step.kind, view.name, ...below), body: step.body };
      });
    case 'delete':
      return namesOf(step.kind, step.target).map((name) => ({
        method: 'DELETE',
        path: pathOf(step.kind, view.name, name),
        body: step.options,
      }));
    case 'evict':
      return namesOf('Pod', step.target).map((name) =>
        post(pathOf('Pod', view.name, name, 'eviction'), {
          apiVersion: 'policy/v1',
          kind: 'Eviction',
          metadata: { name },
        }),
      );
    case 'report':
      return select(view.ranked<Pod>('Pod').filter(isAlive), step.target).map((pod) => statusRequest(pod, step.report));
    case 'start':
      return startRequests(view, step.count, step.isOld);
    case 'stop':
      return stopRequests(view, step.count, step.exitCode);
    case 'drive':
      return driverRequests(view);
    case 'wait':
      return [];
  }
}
