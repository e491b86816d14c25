import { formatQuantity, parseQuantity, quantityToInteger } from '../../api/quantity.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { podName } from '../contracts/labels.ts';
import { amountText, signals, type Supply, type Threshold, thresholdText } from '../node/thresholds.ts';

export interface EvictionCause {
  readonly threshold: Threshold;
  readonly supply: Supply | undefined;
  /** The usage of each running container, by name. Empty if the resource is not tracked per container. */
  readonly containers: ReadonlyMap<string, number>;
  /** The usage of the whole pod. */
  readonly used: number | undefined;
}

export interface EvictionText {
  readonly message: string;
  /** Annotations for the eviction event. */
  readonly annotations: Readonly<Record<string, string>>;
}

/** Returns the eviction message in upstream's format, which tools parse. */
export function evictionText(pod: Pod, { threshold, supply, containers, used }: EvictionCause): EvictionText {
  const { resource } = signals[threshold.signal];
  const sentences = [`The node was low on resource: ${resource}. `];
  if (supply !== undefined)
    sentences.push(
      `Threshold quantity: ${thresholdText(threshold, supply.capacity)}, available: ${amountText(resource, supply.available)}. `,
    );
  const consumption = (what: string, use: number, request: string): string =>
    `${what} was using ${amountText(resource, use)}, request is ${request}, has larger consumption of ${resource}. `;
  const annotations: Record<string, string> = {};
  const wholeRequest = pod.spec.resources?.requests?.[resource] as string | undefined;
  if (resource === 'memory' && wholeRequest !== undefined && used !== undefined) {
    sentences.push(consumption(`Pod ${podName(pod)}`, used, formatQuantity(parseQuantity(wholeRequest))));
    annotations['offending_pod'] = podName(pod);
    annotations['offending_pod_usage'] = amountText(resource, used);
  }
  const offenders = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].flatMap(({ name, resources }) => {
    const request = (resources?.requests?.[resource] as string | undefined) ?? '0';
    const use = containers.get(name);
    return use === undefined || use <= Number(quantityToInteger(request)) ? [] : [{ name, use, request }];
  });
  for (const { name, use, request } of offenders)
    sentences.push(consumption(`Container ${name}`, use, formatQuantity(parseQuantity(request))));
  return {
    message: sentences.join(''),
    annotations: {
      ...annotations,
      offending_containers: offenders.map(({ name }) => name).join(),
      offending_containers_usage: offenders.map(({ use }) => amountText(resource, use)).join(),
      starved_resource: resource,
    },
  };
}
