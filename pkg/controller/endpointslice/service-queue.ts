import type { WorkQueue } from '../../base/workqueue.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import type { Node, Pod, Service } from '../../generated/types/core-v1.ts';
import { serviceSelects } from './service-pods.ts';
import { sameTyped } from '../../base/same-json.ts';
import { capacityChanged, zoneLabel } from './zone-capacity.ts';
import { wantsZoneHints } from './zone-hints.ts';

/**
 * Enqueues the services that select a pod, or selected it before, when a field changes that is visible in an endpoint.
 */
export function enqueueServicesOfPods(services: Informer<Service>, pods: Informer<Pod>, queue: WorkQueue): void {
  pods.onChange(({ object, previous }) => {
    if (previous !== undefined && !endpointChanged(object, previous)) return;
    for (const service of services.list(object.metadata.namespace)) {
      if (serviceSelects(service, object) || (previous !== undefined && serviceSelects(service, previous)))
        queue.add(keyOf(service));
    }
  });
}

/**
 * Enqueues all services when a node is added, removed or changes its zone, which is part of their endpoints. Readiness
 * and CPU matter only for services with zone hints, and heartbeats for none.
 */
export function enqueueServicesOfNodes(services: Informer<Service>, nodes: Informer<Node>, queue: WorkQueue): void {
  const zoneOf = (node: Node | undefined): string | undefined => node?.metadata.labels?.[zoneLabel];
  nodes.onChange(({ kind, object, previous }) => {
    const concernsAll = kind !== 'updated' || zoneOf(object) !== zoneOf(previous);
    if (!concernsAll && !capacityChanged(object, previous)) return;
    for (const service of services.list()) if (concernsAll || wantsZoneHints(service)) queue.add(keyOf(service));
  });
}

function endpointChanged(pod: Pod, previous: Pod): boolean {
  return !sameTyped(visible(pod), visible(previous));
}

function visible(pod: Pod): unknown {
  const { labels, deletionTimestamp } = pod.metadata;
  const { phase, podIP, podIPs, conditions } = pod.status ?? {};
  return [
    labels,
    deletionTimestamp !== undefined,
    phase,
    podIP,
    podIPs,
    conditions?.find(({ type }) => type === 'Ready')?.status,
    pod.spec.nodeName,
    pod.spec.hostname,
    pod.spec.subdomain,
  ];
}
