import { ageOf } from '../../api/meta/time.ts';
import { addQuantities, quantityToInteger, quantityToMilli } from '../../api/quantity.ts';
import { podLimits, podRequests, type ResourceList } from '../../api/resources.ts';
import type { Node, Pod } from '../../generated/types/core-v1.ts';
import { StatusError } from '../failure.ts';
import type { Server } from '../server/server.ts';
import type { Lines } from './lines.ts';
import { itemsOf } from '../server/object.ts';

const notExtended = ['cpu', 'memory', 'ephemeral-storage', 'pods'];

/** Formats an amount with its share of the node's allocatable resources: `250m (12%)`. */
function shareText(name: string, amount = '0', whole = '0'): string {
  const value = name === 'cpu' ? quantityToMilli : quantityToInteger;
  const all = value(whole);
  return `${amount} (${all === 0n ? 0 : Math.trunc((Number(value(amount)) / Number(all)) * 100)}%)`;
}

function sumOf(lists: readonly ResourceList[]): ResourceList {
  const sum: Record<string, string> = {};
  for (const list of lists)
    for (const [name, amount] of Object.entries(list)) {
      const before = sum[name];
      sum[name] = before === undefined ? amount : addQuantities(before, amount);
    }
  return sum;
}

/** Writes the non-terminated pods of a node and their allocated resources. */
export async function nodeResourceLines(
  lines: Lines,
  server: Server,
  { metadata, status }: Pick<Node, 'metadata' | 'status'>,
  nowMs: number,
): Promise<void> {
  const fieldSelector = `spec.nodeName=${metadata.name},status.phase!=Succeeded,status.phase!=Failed`;
  const list = await server.list({ kind: await server.kind('pods') }, { fieldSelector }).catch((err: unknown) => {
    if (err instanceof StatusError && err.is('Forbidden')) return undefined;
    throw err;
  });
  if (list === undefined) {
    lines.add(0, 'Pods:', 'not authorized');
    return;
  }
  const pods = itemsOf<Pod>(list);
  const whole = (status.allocatable ?? status.capacity ?? {}) as ResourceList;
  lines.add(0, 'Non-terminated Pods:', `(${pods.length} in total)`);
  lines.add(1, 'Namespace', 'Name', '', 'CPU Requests', 'CPU Limits', 'Memory Requests', 'Memory Limits', 'Age');
  lines.add(1, '---------', '----', '', '------------', '----------', '---------------', '-------------', '---');
  for (const pod of pods) {
    const requests = podRequests(pod, { withStatusAs: lines.version });
    const limits = podLimits(pod, { withStatusAs: lines.version });
    const { namespace, name, creationTimestamp } = pod.metadata;
    const shares = ['cpu', 'memory'].flatMap((resource) =>
      [requests, limits].map((amounts) => shareText(resource, amounts[resource], whole[resource])),
    );
    lines.add(1, namespace, name, '', ...shares, ageOf(creationTimestamp, nowMs));
  }
  lines.add(0, 'Allocated resources:');
  lines.add(1, '(Total limits may be over 100 percent, i.e., overcommitted.)');
  lines.heading(1, 'Resource', 'Requests', 'Limits');
  const requests = sumOf(pods.map((pod) => podRequests(pod)));
  const limits = sumOf(pods.map((pod) => podLimits(pod)));
  const names = Object.keys(whole).sort();
  const huge = names.filter((name) => name.startsWith('hugepages-'));
  for (const name of ['cpu', 'memory', 'ephemeral-storage', ...huge])
    lines.add(1, name, shareText(name, requests[name], whole[name]), shareText(name, limits[name], whole[name]));
  for (const name of names.filter((other) => !notExtended.includes(other) && !huge.includes(other)))
    lines.add(1, name, requests[name] ?? '0', limits[name] ?? '0');
}
