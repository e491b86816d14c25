import { useState } from 'preact/hooks';
import { throwDice, type Backend } from '../../routing/backends.ts';
import { doorKey, doorsOf } from '../../routing/entry-points.ts';
import { machinesSeen } from '../../routing/known-nodes.ts';
import { requestWay, type RequestWay } from '../../routing/route.ts';
import { modeText } from '../../routing/messages.ts';
import { servicesFor, type Machine, type Model, type ServiceSeen } from '../../model/model.ts';
import type { Page } from '../store.ts';
import { rich } from '../rich-text.tsx';
import { EntranceChoice, ServiceChoice, type Entrance } from './selectors.tsx';
import { ServiceMachines } from './service-nodes.tsx';
import { Stops, type PodOfService } from './hops.tsx';
import { useSettings } from './use-settings.ts';

const isSystem = ({ service: { metadata } }: ServiceSeen): boolean =>
  metadata.namespace?.startsWith('kube-') === true || metadata.labels?.['provider'] === 'kubernetes';

/** Those of users first, in the order in which they were made: a button keeps its place. */
const inOrder = (services: readonly ServiceSeen[]): readonly ServiceSeen[] => {
  const rank = (seen: ServiceSeen): string => {
    const { creationTimestamp, namespace, name } = seen.service.metadata;
    return `${Number(isSystem(seen))} ${creationTimestamp} ${namespace} ${name}`;
  };
  return [...services].sort((a, b) => rank(a).localeCompare(rank(b)));
};

const podsOf = ({ workloads }: Model, service: ServiceSeen): readonly PodOfService[] =>
  workloads.filter((workload) => servicesFor(workload, [service]).length > 0).flatMap(({ pods }) => pods);

interface Wish {
  readonly service: string;
  readonly port: number;
  readonly door: string;
  readonly machine: string;
}

/** What was chosen, as far as it exists at this moment. */
function entranceOf(
  { service }: ServiceSeen,
  pods: readonly PodOfService[],
  machines: readonly Machine[],
  wish: Wish,
): Entrance {
  const port = service.spec.ports?.[wish.port] === undefined ? 0 : wish.port;
  const doors = doorsOf(service, port);
  const near = machines.find(({ name }) => pods.some(({ machine, state }) => machine === name && state === 'ready'));
  return {
    port,
    door: doors.find((door) => doorKey(door) === wish.door) ?? { kind: 'name' },
    machine: machines.find(({ name }) => name === wish.machine) ?? near ?? (machines[0] as Machine),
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
function send(page: Page, { backends, affinitySeconds }: RequestWay, last: Sent): Sent {
  const { now } = page.source;
  const known = backends.some(({ address }) => address === last.address);
  const remembered = last.count > 0 && known && now() - last.at < affinitySeconds * 1000;
  const address = remembered ? last.address : (backends[throwDice(backends, Math.random)]?.address ?? '');
  return { count: last.count + 1, address, at: now() };
}

function NoService({ page }: { readonly page: Page }) {
  const { hidden, loaded } = page.source.connection();
  if (hidden.has('services'))
    return (
      <div class="calm">
        <h1>{page.say({ en: 'You may not see the Services', ko: '서비스를 볼 권한이 없습니다' })}</h1>
        <p>{page.say({ en: 'This command gives the right to read:', ko: '이 명령으로 읽기 권한을 줍니다:' })}</p>
        <code>kubectl create clusterrolebinding readers --clusterrole=view --user=NAME</code>
      </div>
    );
  if (!loaded.has('services')) return <div aria-busy="true" />;
  return (
    <div class="calm">
      <h1>{page.say({ en: 'There is no Service yet', ko: '아직 서비스가 없습니다' })}</h1>
      <p>{page.say({ en: 'One gives pods a lasting address:', ko: '서비스는 파드에 고정된 주소를 줍니다:' })}</p>
      <code>kubectl expose deployment web --port=80</code>
    </div>
  );
}

/** Where a request to a Service goes: name, address, dice, pod. */
export function PacketBoard({ page }: { readonly page: Page }) {
  const { model } = page.moment();
  const settings = useSettings(page);
  const [wish, setWish] = useState<Wish>({ service: '', port: 0, door: 'name', machine: '' });
  const [sent, setSent] = useState<Sent>(nothingSent);
  const services = inOrder(model.services);
  const chosen = services.find(({ id }) => id === page.choice.service) ?? services[0];
  if (chosen === undefined) return <NoService page={page} />;
  const machines = machinesSeen(model);

  const pods = podsOf(model, chosen);
  const own = wish.service === chosen.id ? wish : { service: chosen.id, port: 0, door: 'name', machine: '' };
  const entrance = entranceOf(chosen, pods, machines, own);
  const { service } = chosen;
  const way = requestWay(model.world, {
    ...entrance,
    service,
    machine: entrance.machine.node,
    zone: settings.zone,
  });
  const picked = Math.max(
    0,
    way.backends.findIndex(({ address }) => address === sent.address),
  );
  const podAt = (address: string | undefined): PodOfService | undefined =>
    pods.find(({ pod }) => address !== undefined && pod.status?.podIP === address);
  const pick = ({ address }: Backend): void => setSent({ ...sent, address });
  const note = modeText(settings.mode);
  return (
    <div class="packet">
      <div class="p-head">
        <ServiceChoice page={page} services={services} chosen={chosen} />
        <code class="url">{way.command}</code>
        <EntranceChoice
          page={page}
          service={chosen}
          entrance={entrance}
          machines={machines}
          choose={(part) => setWish({ ...own, ...part })}
        />
        <button class="primary" disabled={way.backends.length === 0} onClick={() => setSent(send(page, way, sent))}>
          {page.say({ en: 'Send a request', ko: '요청 보내기' })}
        </button>
      </div>
      <div key={sent.count} class={`way${sent.count > 0 ? ' go' : ''}`}>
        <Stops
          page={page}
          way={way}
          backends={way.backends}
          picked={picked}
          pick={pick}
          pod={podAt(way.backends[picked]?.address)}
          from={entrance.machine.name}
        />
      </div>
      {pods.length > 0 && (
        <ServiceMachines page={page} machines={machines} pods={pods} way={way} picked={picked} pick={pick} />
      )}
      {service.spec.type === 'LoadBalancer' && (service.status.loadBalancer?.ingress ?? []).length === 0 && (
        <p class="note">
          {page.say({
            en: 'Its load balancer has no address yet: nobody outside of this cluster has given it one.',
            ko: '로드 밸런서에 아직 주소가 없습니다. 클러스터 밖에서 아무도 주소를 주지 않았습니다.',
          })}
        </p>
      )}
      {note && way.backends.some(({ rewrite }) => rewrite !== undefined) && <p class="note">{rich(page.say(note))}</p>}
    </div>
  );
}
