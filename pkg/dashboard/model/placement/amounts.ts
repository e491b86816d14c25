import { quantityToNumber } from '../../../api/quantity.ts';
import { podRequests } from '../../../api/resources.ts';
import type { Text } from '../language.ts';
import type { NodeView, Model } from '../model.ts';

/** By resource: cores, bytes, numbers of pods. */
export type Amounts = Readonly<Record<string, number>>;

const known = new WeakMap<Model, ReadonlyMap<string, Amounts>>();

/** What the pods of each machine ask for, by the machine's name. */
function askedOn(model: Model): ReadonlyMap<string, Amounts> {
  const before = known.get(model);
  if (before !== undefined) return before;
  const asked = new Map<string, Record<string, number>>();
  for (const { pods } of model.workloads)
    for (const { nodeName, state, pod } of pods) {
      if (nodeName === '' || state === 'done' || pod.status?.phase === 'Failed') continue;
      const sum = asked.get(nodeName) ?? {};
      asked.set(nodeName, sum);
      for (const [resource, amount] of Object.entries({ ...podRequests(pod), pods: '1' }))
        sum[resource] = (sum[resource] ?? 0) + quantityToNumber(amount);
    }
  known.set(model, asked);
  return asked;
}

/** What a machine has left of one resource. */
export function freeOn(node: NodeView, resource: string, model: Model): number {
  const all = quantityToNumber(node.object.status?.allocatable?.[resource] ?? '0');
  return Math.max(0, all - (askedOn(model).get(node.name)?.[resource] ?? 0));
}

const units = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];

function bytesText(bytes: number): string {
  const power = bytes < 1 ? 0 : Math.min(units.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${units[power]}`;
}

/** `3 cores`, `1.5 GiB of memory`, `2 of example.com/gpu`. */
export function amountText(resource: string, amount: number): Text {
  const number = Number(amount.toFixed(amount < 1 ? 2 : 1));
  if (resource === 'cpu') return { en: `${number} ${number === 1 ? 'core' : 'cores'}`, ko: `${number}코어` };
  if (resource === 'memory') return { en: `${bytesText(amount)} of memory`, ko: `메모리 ${bytesText(amount)}` };
  if (resource === 'ephemeral-storage')
    return { en: `${bytesText(amount)} of disk`, ko: `디스크 ${bytesText(amount)}` };
  if (resource === 'pods') return { en: `${number === 1 ? '1 pod' : `${number} pods`}`, ko: `파드 ${number}개` };
  return { en: `${number} of ${resource}`, ko: `${resource} ${number}` };
}
