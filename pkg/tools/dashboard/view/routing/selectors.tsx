import { entryPointKey, entryPointsOf, entryPointText, type EntryPoint } from '../../routing/entry-points.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import type { NodeView, ServiceView } from '../../../diagnosis/model/model.ts';
import type { Store } from '../store.ts';
import { Select } from '../select.tsx';

/** If the Service names are longer than this in total, a drop-down replaces the buttons. */
const charactersMax = 44;

const nameOf = ({ service: { metadata } }: ServiceView): string =>
  metadata.namespace === 'default' ? (metadata.name ?? '') : `${metadata.name}.${metadata.namespace}`;

interface ServiceSelectProps {
  readonly store: Store;
  readonly services: readonly ServiceView[];
  readonly selected: ServiceView;
}

export function ServiceSelect({ store, services, selected }: ServiceSelectProps) {
  if (services.map(nameOf).join('').length > charactersMax)
    return (
      <Select
        store={store}
        label={{ en: 'Service', ko: '서비스' }}
        value={selected.id}
        options={services.map((service) => [service.id, nameOf(service)])}
        choose={(service) => store.update({ service })}
      />
    );
  return (
    <div class="seg" role="group" aria-label={store.t({ en: 'Service', ko: '서비스' })}>
      {services.map((service) => (
        <button
          key={service.id}
          aria-pressed={service === selected}
          onClick={() => store.update({ service: service.id })}
        >
          {nameOf(service)}
        </button>
      ))}
    </div>
  );
}

/** The port, entry point and node of a request. */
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

/** Shows a selector for each part of the origin that has more than one option. */
export function OriginSelect({ store, service, origin, nodes, choose }: OriginSelectProps) {
  const { port, entryPoint, node } = origin;
  const ports = service.service.spec.ports ?? [];
  const entryPoints = entryPointsOf(service.service, port);
  const where: Text =
    entryPoint.kind === 'name'
      ? { en: 'Client node', ko: '클라이언트 노드' }
      : { en: 'Receiving node', ko: '요청이 닿는 노드' };
  return (
    <div class="origin">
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
          label={{ en: 'Entry point', ko: '진입 지점' }}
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
