import { quantityToNumber } from '../../../api/quantity.ts';
import { podRequests } from '../../../api/resources.ts';
import type { Container, Pod } from '../../../generated/types/core-v1.ts';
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

export interface SmallerRequest {
  readonly amount: string;
  /** The containers that request more than `amount`. */
  readonly containers: readonly Container[];
}

/**
 * Returns the largest common request to which the containers of a pending pod must be lowered, so that all pods of its
 * workload fit on these nodes, even during a rolling update. Returns undefined if there is none.
 */
export function smallerRequest(
  resource: string,
  workload: Workload,
  pending: Pod,
  nodes: readonly NodeView[],
  model: Model,
): SmallerRequest | undefined {
  const { containers, initContainers = [] } = pending.spec;
  const requestOf = (pod: Pod): number => quantityToNumber(podRequests(pod)[resource] ?? '0');
  const exceeds = ({ resources }: Container, amount: string): boolean =>
    quantityToNumber(resources?.requests?.[resource] ?? '0') > quantityToNumber(amount);
  const lowered = (list: readonly Container[], amount: string): readonly Container[] =>
    list.map((container) =>
      exceeds(container, amount) ? { ...container, resources: { requests: { [resource]: amount } } } : container,
    );
  const ownOn = ({ name }: NodeView): number =>
    workload.pods
      .filter(({ nodeName, state }) => nodeName === name && state !== 'done')
      .reduce((sum, { pod }) => sum + requestOf(pod), 0);
  const fits = (amount: string, share: number): boolean => {
    const total = requestOf({
      ...pending,
      spec: {
        ...pending.spec,
        containers: lowered(containers, amount),
        initContainers: lowered(initContainers, amount),
      },
    });
    const places = nodes.reduce(
      (sum, node) => sum + Math.floor((freeOn(node, resource, model) + ownOn(node)) / total),
      0,
    );
    const room = nodes.some((node) => freeOn(node, resource, model) >= total * share);
    return total < requestOf(pending) && room && places >= workload.wanted;
  };
  // Prefer a request that leaves half of the free capacity unused.
  const amount = usual[resource]?.find((text) => fits(text, 2)) ?? usual[resource]?.find((text) => fits(text, 1));
  if (amount === undefined) return undefined;
  return { amount, containers: [...initContainers, ...containers].filter((container) => exceeds(container, amount)) };
}
