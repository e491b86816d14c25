import type { Model, ServiceView } from '../../../diagnosis/model/model.ts';
import { Select } from '../select.tsx';
import type { Store } from '../store.ts';
import type { PodOfService } from './hops.tsx';

const clientsMax = 200;

/** Returns one running pod per workload: those in the Service's namespace, then its backends, then the rest. */
export function clientsOf(
  { workloads }: Model,
  { service }: ServiceView,
  backends: readonly PodOfService[],
): readonly PodOfService[] {
  const own = new Set(backends);
  const rank = (one: PodOfService): number =>
    one.pod.metadata.namespace === service.metadata.namespace ? Number(own.has(one)) : 2;
  return workloads
    .flatMap(({ pods }) => pods.find(({ pod }) => pod.status?.phase === 'Running') ?? [])
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, clientsMax);
}

interface ClientSelectProps {
  readonly store: Store;
  readonly clients: readonly PodOfService[];
  readonly client: PodOfService;
  readonly choose: (id: string) => void;
}

/** Selects the pod that sends the request, which determines the NetworkPolicies that apply. */
export function ClientSelect({ store, clients, client, choose }: ClientSelectProps) {
  const label = { en: 'Client pod', ko: '클라이언트 파드' };
  return (
    <div class="origin">
      <label>
        <small>{store.t(label)}</small>
        <Select
          store={store}
          label={label}
          value={client.id}
          options={clients.map(({ id, name, pod }) => [id, `${pod.metadata.namespace}/${name}`])}
          choose={choose}
        />
      </label>
    </div>
  );
}
