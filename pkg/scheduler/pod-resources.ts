import { isPodTerminal } from '../api/pod.ts';
import { quantityToNumber } from '../api/quantity.ts';
import { podLimits, podRequests, type ResourceList } from '../api/resources.ts';
import type { Instrument, InstrumentRow } from '../base/metrics/instruments.ts';
import type { Pod } from '../generated/types/core-v1.ts';

const units: Readonly<Record<string, string>> = {
  cpu: 'cores',
  memory: 'bytes',
  storage: 'bytes',
  'ephemeral-storage': 'bytes',
};

function unitOf(resource: string): string {
  if (resource.startsWith('hugepages-')) return 'bytes';
  return resource.startsWith('attachable-volumes-') ? 'integer' : (units[resource] ?? '');
}

/** The requests and limits of pods, as the scheduler counts them. Terminated pods are omitted. */
export function podResourceMetrics(pods: () => readonly Pod[]): readonly Instrument[] {
  const gauge = (name: string, help: string, amounts: (pod: Pod) => ResourceList): Instrument => ({
    name,
    help,
    type: 'gauge',
    rows: () =>
      pods()
        .filter((pod) => (pod.spec.nodeName ?? '') === '' || !isPodTerminal(pod))
        .flatMap((pod) => rowsOf(pod, amounts(pod))),
  });
  return [
    gauge('kube_pod_resource_request', 'Resources requested by a pod.', podRequests),
    gauge('kube_pod_resource_limit', 'Resource limits of a pod.', podLimits),
  ];
}

function rowsOf({ metadata, spec }: Pod, amounts: ResourceList): readonly InstrumentRow[] {
  const about = {
    namespace: metadata.namespace ?? '',
    pod: metadata.name ?? '',
    node: spec.nodeName ?? '',
    scheduler: spec.schedulerName ?? '',
    priority: spec.priority === undefined ? '' : String(spec.priority),
  };
  return Object.entries(amounts).flatMap(([resource, amount]) => {
    const value = quantityToNumber(amount);
    return value === 0 ? [] : [{ suffix: '', labels: { ...about, resource, unit: unitOf(resource) }, value }];
  });
}
