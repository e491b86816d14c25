import type { Backend } from '../../routing/backends.ts';
import type { RequestWay } from '../../routing/route.ts';
import type { Machine } from '../../model/model.ts';
import type { Page } from '../store.ts';
import { stateWords } from '../overview/state-labels.ts';
import type { PodOfService } from './hops.tsx';

/** More machines than this do not fit side by side: those with pods of the Service come first. */
const machinesMax = 8;

/** More pods than this on one machine are a number. */
const podsMax = 12;

interface ServiceMachinesProps {
  readonly page: Page;
  readonly machines: readonly Machine[];
  readonly pods: readonly PodOfService[];
  readonly way: RequestWay;
  readonly picked: number;
  readonly pick: (backend: Backend) => void;
}

/** The pods behind a Service, each on its machine. */
export function ServiceMachines({ page, machines, pods, way, picked, pick }: ServiceMachinesProps) {
  const to = way.backends[picked]?.address;
  const isTarget = ({ pod }: PodOfService): boolean => to !== undefined && pod.status?.podIP === to;
  const on = (name: string): readonly PodOfService[] => pods.filter(({ machine }) => machine === name);
  const rank = ({ name }: Machine): number => (on(name).some(isTarget) ? 2 : on(name).length > 0 ? 1 : 0);
  const shown =
    machines.length <= machinesMax ? machines : [...machines].sort((a, b) => rank(b) - rank(a)).slice(0, machinesMax);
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
                const backend = way.backends.find(({ address }) => address === pod.pod.status?.podIP);
                const text = `${pod.name}, ${page.say(stateWords[pod.state])}`;
                return (
                  <button
                    key={pod.id}
                    class={`pod ${pod.state}${isTarget(pod) ? ' sel' : ''}`}
                    title={text}
                    aria-label={text}
                    disabled={backend === undefined}
                    onClick={() => backend && pick(backend)}
                  >
                    {pod.state === 'trouble' ? '!' : pod.version}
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
