import { useState } from 'preact/hooks';
import { pickBackend, type Backend } from '../../routing/backends.ts';
import { entryPointKey, entryPointsOf } from '../../routing/entry-points.ts';
import { knownNodes, placeholderNode } from '../../model/known-nodes.ts';
import { routeRequest, type Route } from '../../routing/route.ts';
import { policyVerdict } from '../../routing/policies.ts';
import { policyResource } from '../../../diagnosis/model/network-policy.ts';
import { ClientSelect, clientsOf } from './client-select.tsx';
import { modeText } from '../../routing/messages.ts';
import { servicesFor, type NodeView, type Model, type ServiceView } from '../../../diagnosis/model/model.ts';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import { OriginSelect, ServiceSelect, type Origin } from './selectors.tsx';
import { ServiceNodes } from './service-nodes.tsx';
import { Hops, type PodOfService } from './hops.tsx';
import { useSettings } from './use-settings.ts';

const isSystem = ({ service: { metadata } }: ServiceView): boolean =>
  metadata.namespace?.startsWith('kube-') === true || metadata.labels?.['provider'] === 'kubernetes';

/** Sorts user Services first, then by creation time, so that the buttons do not move. */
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
  /** The ID of the client pod. */
  readonly client?: string;
}

/** Resolves the selection against the cluster at the cursor, with defaults for anything that does not exist. */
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
  /** Incremented for each request, to restart the animation. */
  readonly count: number;
  readonly address: string;
  readonly at: number;
}

const nothingSent: Sent = { count: 0, address: '', at: 0 };

/** Picks an endpoint as the rules would. With session affinity, a recent client keeps its endpoint. */
function send(store: Store, { backends, affinitySeconds }: Route, last: Sent): Sent {
  const { now } = store.source;
  const known = backends.some(({ address }) => address === last.address);
  const remembered = last.count > 0 && known && now() - last.at < affinitySeconds * 1000;
  const address = remembered ? last.address : (backends[pickBackend(backends, Math.random)]?.address ?? '');
  return { count: last.count + 1, address, at: now() };
}

function NoService({ store }: { readonly store: Store }) {
  // The notice above the view explains why nothing is listed.
  if (store.source.connection().forbidden.has('services')) return null;
  return (
    <div class="placeholder">
      <h1>{store.t({ en: 'No Services', ko: '서비스가 없습니다' })}</h1>
      <p>
        {store.t({
          en: 'A Service gives a set of pods a stable address:',
          ko: '서비스는 파드에 고정된 주소를 줍니다:',
        })}
      </p>
      <code>kubectl expose deployment web --port=80</code>
    </div>
  );
}

/** Shows how DNS and kube-proxy route a request to a Service. */
export function RoutingView({ store }: { readonly store: Store }) {
  const { model } = store.snapshot();
  const settings = useSettings(store);
  const [selection, setSelection] = useState<Selection>({ service: '', port: 0, entryPoint: 'name', node: '' });
  const [sent, setSent] = useState<Sent>(nothingSent);
  const services = inOrder(model.services.filter(({ service }) => store.isInScope(service.metadata.namespace)));
  const selected = services.find(({ id }) => id === store.state.service) ?? services[0];
  if (selected === undefined) return <NoService store={store} />;
  const known = knownNodes(model);
  const nodes = known.length > 0 ? known : [placeholderNode('')];

  const pods = podsOf(model, selected);
  const own: Selection =
    selection.service === selected.id ? selection : { service: selected.id, port: 0, entryPoint: 'name', node: '' };
  const origin = originOf(selected, pods, nodes, own);
  const { service } = selected;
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
  const isInternal = origin.entryPoint.kind === 'name';
  const clients = isInternal && model.cluster.of(policyResource).size > 0 ? clientsOf(model, selected, pods) : [];
  const client = clients.find(({ id }) => id === own.client) ?? clients[0];
  const endpoint = route.backends[picked];
  const protocol = service.spec.ports?.[origin.port]?.protocol ?? 'TCP';
  const verdict = policyVerdict(model.cluster, {
    client: client?.pod,
    server: podAt(endpoint?.address)?.pod,
    endpoint,
    protocol,
  });
  const note = modeText(settings.mode);
  return (
    <div class="routing">
      <div class="routing-head">
        <ServiceSelect store={store} services={services} selected={selected} />
        <code class="url">{route.command}</code>
        <OriginSelect
          store={store}
          service={selected}
          origin={origin}
          nodes={nodes}
          choose={(part) => setSelection({ ...own, ...part })}
        />
        {client && (
          <ClientSelect
            store={store}
            clients={clients}
            client={client}
            choose={(id) => setSelection({ ...own, client: id })}
          />
        )}
        <button
          class="primary"
          disabled={route.backends.length === 0}
          onClick={() => setSent(send(store, route, sent))}
        >
          {store.t({ en: 'Simulate a request', ko: '요청 시뮬레이션' })}
        </button>
      </div>
      <div key={sent.count} class={`hops${sent.count > 0 ? ' sent' : ''}`}>
        <Hops
          store={store}
          route={route}
          backends={route.backends}
          picked={picked}
          pick={pick}
          pod={podAt(endpoint?.address)}
          from={origin.node.name}
          verdict={verdict}
        />
      </div>
      {pods.length > 0 && <ServiceNodes nodes={nodes} pods={pods} route={route} picked={picked} pick={pick} />}
      {verdict && verdict.blockedAt === undefined && <p class="note">{richText(store.t(verdict.text))}</p>}
      {store.source.connection().forbidden.has(policyResource) && (
        <p class="note">
          {store.t({
            en: 'You cannot list NetworkPolicies. One may block this request.',
            ko: '네트워크폴리시 목록을 볼 수 없습니다. 이 요청이 차단될 수도 있습니다.',
          })}
        </p>
      )}
      {service.spec.type === 'LoadBalancer' && (service.status.loadBalancer?.ingress ?? []).length === 0 && (
        <p class="note">
          {store.t({
            en: 'The external IP is pending: no load balancer controller has assigned one.',
            ko: '외부 IP가 대기 중입니다. 로드 밸런서 컨트롤러가 아직 할당하지 않았습니다.',
          })}
        </p>
      )}
      {note && route.backends.some(({ rewrite }) => rewrite !== undefined) && (
        <p class="note">{richText(store.t(note))}</p>
      )}
    </div>
  );
}
