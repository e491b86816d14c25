import type { Backend } from '../../routing/backends.ts';
import type { Route } from '../../routing/route.ts';
import type { NodeView } from '../../model/model.ts';
import type { Store } from '../store.ts';
import { stateLabels } from '../overview/state-labels.ts';
import type { PodOfService } from './hops.tsx';

/** More machines than this do not fit side by side: those with pods of the Service come first. */
const nodesMax = 8;

/** More pods than this on one machine are a number. */
const podsMax = 12;

interface ServiceNodesProps {
  readonly store: Store;
  readonly nodes: readonly NodeView[];
  readonly pods: readonly PodOfService[];
  readonly route: Route;
  readonly picked: number;
  readonly pick: (backend: Backend) => void;
}

/** The pods behind a Service, each on its machine. */
export function ServiceNodes({ store, nodes, pods, route, picked, pick }: ServiceNodesProps) {
  const to = route.backends[picked]?.address;
  const isTarget = ({ pod }: PodOfService): boolean => to !== undefined && pod.status?.podIP === to;
  const on = (name: string): readonly PodOfService[] => pods.filter(({ nodeName }) => nodeName === name);
  const rank = ({ name }: NodeView): number => (on(name).some(isTarget) ? 2 : on(name).length > 0 ? 1 : 0);
  const shown = nodes.length <= nodesMax ? nodes : [...nodes].sort((a, b) => rank(b) - rank(a)).slice(0, nodesMax);
  return (
    <div class="machines" style={{ '--cols': String(shown.length) }}>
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
                const text = `${pod.name}, ${store.t(stateLabels[pod.state])}`;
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
