import { quantityToNumber } from '../../api/quantity.ts';
import { podRequests } from '../../api/resources.ts';
import type { NodeView, Model } from '../model/model.ts';
import type { Workload } from '../model/workloads.ts';
import { freeOn } from './amounts.ts';

/** Common request values, in descending order. */
const usual: Readonly<Record<string, readonly string[]>> = {
  cpu: ['32', '16', '8', '4', '2', '1', '500m', '250m', '100m', '50m', '10m'],
  memory: [
    '128Gi',
    '64Gi',
    '32Gi',
    '16Gi',
    '8Gi',
    '4Gi',
    '2Gi',
    '1Gi',
    '512Mi',
    '256Mi',
    '128Mi',
    '64Mi',
    '32Mi',
    '16Mi',
  ],
};

/**
 * Returns the largest common request with which all pods of a workload fit on these nodes, even during a rolling
 * update, or undefined if there is none.
 */
export function smallerRequest(
  resource: string,
  workload: Workload,
  nodes: readonly NodeView[],
  model: Model,
): string | undefined {
  const [first] = workload.pods;
  if (first === undefined) return undefined;
  const wanted = quantityToNumber(podRequests(first.pod)[resource] ?? '0');
  const ownOn = ({ name }: NodeView): number =>
    workload.pods
      .filter(({ nodeName, state }) => nodeName === name && state !== 'done')
      .reduce((sum, { pod }) => sum + quantityToNumber(podRequests(pod)[resource] ?? '0'), 0);
  const fits = (text: string, share: number): boolean => {
    const amount = quantityToNumber(text);
    const places = nodes.reduce(
      (sum, node) => sum + Math.floor((freeOn(node, resource, model) + ownOn(node)) / amount),
      0,
    );
    const room = nodes.some((node) => freeOn(node, resource, model) >= amount * share);
    return amount < wanted && room && places >= workload.wanted;
  };
  // Prefer a request that leaves half of the free capacity unused.
  return usual[resource]?.find((text) => fits(text, 2)) ?? usual[resource]?.find((text) => fits(text, 1));
}
