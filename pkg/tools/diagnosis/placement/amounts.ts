import { quantityToNumber } from '../../../api/quantity.ts';
import { podRequests } from '../../../api/resources.ts';
import type { Text } from '../model/language.ts';
import type { NodeView, Model } from '../model/model.ts';

/** Quantities by resource name, in cores, bytes or pods. */
export type Amounts = Readonly<Record<string, number>>;

const known = new WeakMap<Model, ReadonlyMap<string, Amounts>>();

/** Sums the requests of the pods on each node, by node name. */
function requestsByNode(model: Model): ReadonlyMap<string, Amounts> {
  const before = known.get(model);
  if (before !== undefined) return before;
  const requests = new Map<string, Record<string, number>>();
  for (const { pods } of model.workloads)
    for (const { nodeName, state, pod } of pods) {
      if (nodeName === '' || state === 'done' || pod.status?.phase === 'Failed') continue;
      const sum = requests.get(nodeName) ?? {};
      requests.set(nodeName, sum);
      for (const [resource, amount] of Object.entries({ ...podRequests(pod), pods: '1' }))
        sum[resource] = (sum[resource] ?? 0) + quantityToNumber(amount);
    }
  known.set(model, requests);
  return requests;
}

/** Returns the allocatable amount of a resource minus the requests on the node. */
export function freeOn(node: NodeView, resource: string, model: Model): number {
  const all = quantityToNumber(node.object.status?.allocatable?.[resource] ?? '0');
  return Math.max(0, all - (requestsByNode(model).get(node.name)?.[resource] ?? 0));
}

const units = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];

function bytesText(bytes: number): string {
  const power = bytes < 1 ? 0 : Math.min(units.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${units[power]}`;
}

/** Formats an amount as `3 CPU`, `1.5 GiB memory` or `2 example.com/gpu`. */
export function amountText(resource: string, amount: number): Text {
  const number = Number(amount.toFixed(amount < 1 ? 2 : 1));
  if (resource === 'cpu') return { en: `${number} CPU`, ko: `CPU ${number}` };
  if (resource === 'memory') return { en: `${bytesText(amount)} memory`, ko: `메모리 ${bytesText(amount)}` };
  if (resource === 'ephemeral-storage')
    return { en: `${bytesText(amount)} ephemeral storage`, ko: `임시 스토리지 ${bytesText(amount)}` };
  if (resource === 'pods') return { en: `${number === 1 ? '1 pod' : `${number} pods`}`, ko: `파드 ${number}개` };
  return { en: `${number} ${resource}`, ko: `${resource} ${number}` };
}
