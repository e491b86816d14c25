import { entryPointKey, entryPointsOf, entryPointText, type EntryPoint } from '../../routing/entry-points.ts';
import type { Text } from '../../model/language.ts';
import type { NodeView, ServiceView } from '../../model/model.ts';
import type { Store } from '../store.ts';
import { Select } from '../select.tsx';

/** Services with more letters than this together are a list to open. */
const lettersMax = 44;

const nameOf = ({ service: { metadata } }: ServiceView): string =>
  metadata.namespace === 'default' ? (metadata.name ?? '') : `${metadata.name}.${metadata.namespace}`;

interface ServiceSelectProps {
  readonly store: Store;
  readonly services: readonly ServiceView[];
  readonly chosen: ServiceView;
}

export function ServiceSelect({ store, services, chosen }: ServiceSelectProps) {
  if (services.map(nameOf).join('').length > lettersMax)
    return (
      <Select
        store={store}
        label={{ en: 'Service', ko: '서비스' }}
        value={chosen.id}
        options={services.map((service) => [service.id, nameOf(service)])}
        choose={(service) => store.update({ service })}
      />
    );
  return (
    <div class="seg" role="group" aria-label={store.t({ en: 'Service', ko: '서비스' })}>
      {services.map((service) => (
        <button
          key={service.id}
          aria-pressed={service === chosen}
          onClick={() => store.update({ service: service.id })}
        >
          {nameOf(service)}
        </button>
      ))}
    </div>
  );
}

/** Which port, which way in, and from or to which machine. */
export interface Origin {
  readonly port: number;
  readonly entryPoint: EntryPoint;
  readonly node: NodeView;
}

interface OriginSelectProps {
  readonly store: Store;
  readonly service: ServiceView;
  readonly origin: Origin;
  readonly nodes: readonly NodeView[];
  readonly choose: (part: { readonly port?: number; readonly entryPoint?: string; readonly node?: string }) => void;
}

/** Shows only what there is a choice of. */
export function OriginSelect({ store, service, origin, nodes, choose }: OriginSelectProps) {
  const { port, entryPoint, node } = origin;
  const ports = service.service.spec.ports ?? [];
  const entryPoints = entryPointsOf(service.service, port);
  const where: Text =
    entryPoint.kind === 'name'
      ? { en: 'The request starts on', ko: '요청이 시작되는 노드' }
      : { en: 'It comes to', ko: '요청이 닿는 노드' };
  return (
    <div class="p-entrance">
      {ports.length > 1 && (
        <Select
          store={store}
          label={{ en: 'Port', ko: '포트' }}
          value={String(port)}
          options={ports.map((one, i) => [String(i), `${one.name ?? ''} ${one.port}`.trim()])}
          choose={(value) => choose({ port: Number(value) })}
        />
      )}
      {entryPoints.length > 1 && (
        <Select
          store={store}
          label={{ en: 'The way in', ko: '들어가는 길' }}
          value={entryPointKey(entryPoint)}
          options={entryPoints.map((one) => [entryPointKey(one), store.t(entryPointText(one))])}
          choose={(value) => choose({ entryPoint: value })}
        />
      )}
      {nodes.length > 1 && (
        <label>
          <small>{store.t(where)}</small>
          <Select
            store={store}
            label={where}
            value={node.name}
            options={nodes.map(({ name }) => [name, name])}
            choose={(value) => choose({ node: value })}
          />
        </label>
      )}
    </div>
  );
}
