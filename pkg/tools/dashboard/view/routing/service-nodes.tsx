import type { Backend } from '../../routing/backends.ts';
import type { Route } from '../../routing/route.ts';
import type { NodeView } from '../../../diagnosis/model/model.ts';
import { podStatus } from '../overview/pod-status.ts';
import type { PodOfService } from './hops.tsx';

/** The maximum number of nodes to show. Those with pods of the Service come first. */
const nodesMax = 8;

/** The maximum number of pods to show per node. */
const podsMax = 12;

interface ServiceNodesProps {
  readonly nodes: readonly NodeView[];
  readonly pods: readonly PodOfService[];
  readonly route: Route;
  readonly picked: number;
  readonly pick: (backend: Backend) => void;
}

/** Shows the pods behind a Service, grouped by node. */
export function ServiceNodes({ nodes, pods, route, picked, pick }: ServiceNodesProps) {
  const to = route.backends[picked]?.address;
  const isTarget = ({ pod }: PodOfService): boolean => to !== undefined && pod.status?.podIP === to;
  const on = (name: string): readonly PodOfService[] => pods.filter(({ nodeName }) => nodeName === name);
  const rank = ({ name }: NodeView): number => (on(name).some(isTarget) ? 2 : on(name).length > 0 ? 1 : 0);
  const shown = nodes.length <= nodesMax ? nodes : [...nodes].sort((a, b) => rank(b) - rank(a)).slice(0, nodesMax);
  return (
    <div class="service-nodes" style={{ '--cols': String(shown.length) }}>
      {shown.map(({ name }) => (
        <div key={name} class={on(name).some(isTarget) ? 'here' : ''}>
          <b>{name}</b>
          <span>
            {on(name)
              .toSorted((a, b) => Number(isTarget(b)) - Number(isTarget(a)))
              .slice(0, podsMax)
              .sort((a, b) => a.name.localeCompare(b.name))
              .map((pod) => {
                const backend = route.backends.find(({ address }) => address === pod.pod.status?.podIP);
                const text = `${pod.name}, ${podStatus(pod)}`;
                return (
                  <button
                    key={pod.id}
                    class={`pod ${pod.state}${isTarget(pod) ? ' sel' : ''}`}
                    title={text}
                    aria-label={text}
                    disabled={backend === undefined}
                    onClick={() => backend && pick(backend)}
                  >
                    {pod.state === 'failing' ? '!' : pod.version}
                  </button>
                );
              })}
            {on(name).length > podsMax && <small>+{on(name).length - podsMax}</small>}
          </span>
        </div>
      ))}
    </div>
  );
}
