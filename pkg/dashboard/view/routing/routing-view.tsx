import { useState } from 'preact/hooks';
import { pickBackend, type Backend } from '../../routing/backends.ts';
import { entryPointKey, entryPointsOf } from '../../routing/entry-points.ts';
import { knownNodes } from '../../routing/known-nodes.ts';
import { routeRequest, type Route } from '../../routing/route.ts';
import { modeText } from '../../routing/messages.ts';
import { servicesFor, type NodeView, type Model, type ServiceView } from '../../model/model.ts';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import { OriginSelect, ServiceSelect, type Origin } from './selectors.tsx';
import { ServiceNodes } from './service-nodes.tsx';
import { Hops, type PodOfService } from './hops.tsx';
import { useSettings } from './use-settings.ts';

const isSystem = ({ service: { metadata } }: ServiceView): boolean =>
  metadata.namespace?.startsWith('kube-') === true || metadata.labels?.['provider'] === 'kubernetes';

/** Those of users first, in the order in which they were made: a button keeps its place. */
const inOrder = (services: readonly ServiceView[]): readonly ServiceView[] => {
  const rank = (seen: ServiceView): string => {
    const { creationTimestamp, namespace, name } = seen.service.metadata;
    return `${Number(isSystem(seen))} ${creationTimestamp} ${namespace} ${name}`;
  };
  return [...services].sort((a, b) => rank(a).localeCompare(rank(b)));
};

const podsOf = ({ workloads }: Model, service: ServiceView): readonly PodOfService[] =>
  workloads.filter((workload) => servicesFor(workload, [service]).length > 0).flatMap(({ pods }) => pods);

interface Selection {
  readonly service: string;
  readonly port: number;
  readonly entryPoint: string;
  readonly node: string;
}

/** What was chosen, as far as it exists at this moment. */
function originOf(
  { service }: ServiceView,
  pods: readonly PodOfService[],
  nodes: readonly NodeView[],
  selection: Selection,
): Origin {
  const port = service.spec.ports?.[selection.port] === undefined ? 0 : selection.port;
  const entryPoints = entryPointsOf(service, port);
  const near = nodes.find(({ name }) => pods.some(({ nodeName, state }) => nodeName === name && state === 'ready'));
  return {
    port,
    entryPoint: entryPoints.find((entryPoint) => entryPointKey(entryPoint) === selection.entryPoint) ?? {
      kind: 'name',
    },
    node: nodes.find(({ name }) => name === selection.node) ?? near ?? (nodes[0] as NodeView),
  };
}

interface Sent {
  /** Grows with each request, so that each is seen to go. */
  readonly count: number;
  readonly address: string;
  readonly at: number;
}

const nothingSent: Sent = { count: 0, address: '', at: 0 };

/** A client that is remembered keeps its pod; everybody else throws the dice of the rules. */
function send(store: Store, { backends, affinitySeconds }: Route, last: Sent): Sent {
  const { now } = store.source;
  const known = backends.some(({ address }) => address === last.address);
  const remembered = last.count > 0 && known && now() - last.at < affinitySeconds * 1000;
  const address = remembered ? last.address : (backends[pickBackend(backends, Math.random)]?.address ?? '');
  return { count: last.count + 1, address, at: now() };
}

function NoService({ store }: { readonly store: Store }) {
  const { forbidden, loaded } = store.source.connection();
  if (forbidden.has('services'))
    return (
      <div class="calm">
        <h1>{store.t({ en: 'You may not see the Services', ko: '서비스를 볼 권한이 없습니다' })}</h1>
        <p>{store.t({ en: 'This command gives the right to read:', ko: '이 명령으로 읽기 권한을 줍니다:' })}</p>
        <code>kubectl create clusterrolebinding readers --clusterrole=view --user=NAME</code>
      </div>
    );
  if (!loaded.has('services')) return <div aria-busy="true" />;
  return (
    <div class="calm">
      <h1>{store.t({ en: 'There is no Service yet', ko: '아직 서비스가 없습니다' })}</h1>
      <p>{store.t({ en: 'One gives pods a lasting address:', ko: '서비스는 파드에 고정된 주소를 줍니다:' })}</p>
      <code>kubectl expose deployment web --port=80</code>
    </div>
  );
}

/** Where a request to a Service goes: name, address, dice, pod. */
export function RoutingView({ store }: { readonly store: Store }) {
  const { model } = store.snapshot();
  const settings = useSettings(store);
  const [selection, setSelection] = useState<Selection>({ service: '', port: 0, entryPoint: 'name', node: '' });
  const [sent, setSent] = useState<Sent>(nothingSent);
  const services = inOrder(model.services);
  const chosen = services.find(({ id }) => id === store.state.service) ?? services[0];
  if (chosen === undefined) return <NoService store={store} />;
  const nodes = knownNodes(model);

  const pods = podsOf(model, chosen);
  const own =
    selection.service === chosen.id ? selection : { service: chosen.id, port: 0, entryPoint: 'name', node: '' };
  const origin = originOf(chosen, pods, nodes, own);
  const { service } = chosen;
  const route = routeRequest(model.cluster, {
    ...origin,
    service,
    node: origin.node.object,
    zone: settings.zone,
  });
  const picked = Math.max(
    0,
    route.backends.findIndex(({ address }) => address === sent.address),
  );
  const podAt = (address: string | undefined): PodOfService | undefined =>
    pods.find(({ pod }) => address !== undefined && pod.status?.podIP === address);
  const pick = ({ address }: Backend): void => setSent({ ...sent, address });
  const note = modeText(settings.mode);
  return (
    <div class="packet">
      <div class="p-head">
        <ServiceSelect store={store} services={services} chosen={chosen} />
        <code class="url">{route.command}</code>
        <OriginSelect
          store={store}
          service={chosen}
          origin={origin}
          nodes={nodes}
          choose={(part) => setSelection({ ...own, ...part })}
        />
        <button
          class="primary"
          disabled={route.backends.length === 0}
          onClick={() => setSent(send(store, route, sent))}
        >
          {store.t({ en: 'Send a request', ko: '요청 보내기' })}
        </button>
      </div>
      <div key={sent.count} class={`way${sent.count > 0 ? ' go' : ''}`}>
        <Hops
          store={store}
          route={route}
          backends={route.backends}
          picked={picked}
          pick={pick}
          pod={podAt(route.backends[picked]?.address)}
          from={origin.node.name}
        />
      </div>
      {pods.length > 0 && (
        <ServiceNodes store={store} nodes={nodes} pods={pods} route={route} picked={picked} pick={pick} />
      )}
      {service.spec.type === 'LoadBalancer' && (service.status.loadBalancer?.ingress ?? []).length === 0 && (
        <p class="note">
          {store.t({
            en: 'Its load balancer has no address yet: nobody outside of this cluster has given it one.',
            ko: '로드 밸런서에 아직 주소가 없습니다. 클러스터 밖에서 아무도 주소를 주지 않았습니다.',
          })}
        </p>
      )}
      {note && route.backends.some(({ rewrite }) => rewrite !== undefined) && (
        <p class="note">{richText(store.t(note))}</p>
      )}
    </div>
  );
}
