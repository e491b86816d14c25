/** The paths of TCP connections and DNS queries. */
import { access, constants } from 'node:fs/promises';
import { must } from '../../../../pkg/base/assert.ts';
import { inParallel } from '../../../../pkg/cluster/host/in-parallel.ts';
import { outsideAddress } from '../contracts.ts';
import {
  loadProgram,
  numbers,
  repeat,
  run,
  untilSuccess,
  upstreamKubectl,
  whileRunning,
  type Command,
} from '../programs.ts';
import type { Recorder, Work } from '../recorder.ts';
import { defaultNamespace, loadInPod, type Rig } from '../rig.ts';

/** The side has its own network namespace, so the port is free. */
export const hostServerPort = 8099;

/** A client and the server that it reaches. */
interface Path {
  readonly name: string;
  readonly load: Command;
  readonly url: string;
}

const loopbackPath: Path = { name: 'loopback', load: [loadProgram], url: `http://127.0.0.1:${hostServerPort}` };

const trafficKinds = [
  { kind: 'download', usualCount: 200, unit: 'MB down' },
  { kind: 'upload', usualCount: 200, unit: 'MB up' },
  { kind: 'requests', usualCount: 1000, unit: 'requests in turn' },
  { kind: 'connections', usualCount: 100, unit: 'connections in turn' },
];

function traffic({ load, url }: Path, kind: string, count: number): Work {
  return async () => Number(await run([...load, kind, url, `${count}`]));
}

async function measureTraffic(recorder: Recorder, prefix: string, path: Path, peer?: Path): Promise<void> {
  await untilSuccess(traffic(path, 'requests', 1));
  for (const { kind, usualCount, unit } of trafficKinds) {
    const count = recorder.sized(usualCount);
    const peerTraffic = peer && { name: peer.name, work: traffic(peer, kind, count) };
    await recorder.row(`${prefix}${kind}`, `${path.name}: ${count} ${unit}`, traffic(path, kind, count), peerTraffic);
  }
}

function withHostServer(use: () => Promise<void>): Promise<void> {
  return whileRunning([loadProgram, 'serve', `:${hostServerPort}`], async () => {
    await untilSuccess(traffic(loopbackPath, 'requests', 1));
    await use();
  });
}

function withForwardedPort(kubectl: Command, name: string, use: (path: Path) => Promise<void>): Promise<void> {
  return whileRunning([...kubectl, 'port-forward', 'pod/server', ':80'], async (nextLine) => {
    const port = must(/:(\d+) /.exec(await nextLine())?.[1], 'port-forward prints its port');
    await use({ name, load: [loadProgram], url: `http://127.0.0.1:${port}` });
  });
}

export async function measureForwarding({ recorder, coxswain, client }: Rig): Promise<void> {
  await withForwardedPort(upstreamKubectl, 'port-forward', async (path) => {
    await measureTraffic(recorder, 'forward/', path);
    if (coxswain === undefined) return;
    await withForwardedPort(coxswain.command('kubectl'), 'the built-in port-forward', (builtIn) =>
      measureTraffic(recorder, 'forward/built-in-', builtIn, { ...path, name: 'kubectl' }),
    );
  });
  const proxy = `${defaultNamespace}/services/server:80/proxy/`;
  const megabytes = recorder.sized(200);
  const requests = recorder.sized(300);
  await recorder.row('forward/proxy-download', `Service proxy: ${megabytes} MB down`, () =>
    run([...upstreamKubectl, 'get', `--raw=${proxy}data?megabytes=${megabytes}`], { outputFile: '/dev/null' }),
  );
  await recorder.row('forward/proxy-requests', `Service proxy: ${requests} requests in turn`, () =>
    repeat(requests, () => client.raw('GET', proxy)),
  );
}

/** Returns the seconds from the start of `change` until the client pod's connections to `host` succeed or fail. */
function secondsUntil(rig: Rig, state: 'open' | 'closed', host: string, change: Work): Promise<number> {
  return whileRunning(rig.inClientPod(loadInPod, 'await', state, `${host}:80`), async (nextLine) => {
    await nextLine();
    const startMs = Date.now();
    await change();
    // The attempt that first saw the change may have begun just before it.
    return Math.max(1, Number(await nextLine()) - startMs) / 1000;
  });
}

export async function measureServices(rig: Rig): Promise<void> {
  const { recorder, client } = rig;
  const url = `http://${await rig.field('service/server', '.spec.clusterIP')}`;
  await measureTraffic(recorder, 'services/', { name: 'a pod to a Service', load: rig.inClientPod(loadInPod), url });

  const count = recorder.sized(200);
  const createService = (name: string, clusterIP?: string): Promise<unknown> => {
    const spec = { selector: { app: 'server' }, ports: [{ port: 80 }], clusterIP };
    return client.raw('POST', `${defaultNamespace}/services`, { metadata: { name, labels: { bench: 'many' } }, spec });
  };
  // The lowest addresses of the range are not assigned automatically.
  await recorder.row('services/many', `${count} new Services, until the last one responds`, () =>
    secondsUntil(rig, 'open', '10.96.0.20', async () => {
      await inParallel(numbers(count - 1), 16, (index) => createService(`many-${index}`));
      await createService('last', '10.96.0.20');
    }),
  );
  await recorder.row('services/one', 'one more Service, until it responds', () =>
    secondsUntil(rig, 'open', '10.96.0.21', () => createService('another', '10.96.0.21')),
  );
  await client.raw('DELETE', `${defaultNamespace}/services?labelSelector=bench%3Dmany`, undefined, {
    deadlineMs: 600_000,
  });
}

export async function measureDns(rig: Rig): Promise<void> {
  const { recorder } = rig;
  const server = await rig.field('service/kube-dns', '.spec.clusterIP', 'kube-system');
  const queries =
    (name: string, count: number, workers: number): Work =>
    async () =>
      Number(
        await run(
          rig.inClientPod(loadInPod, 'resolve', server, `${name}.default.svc.cluster.local`, `${count}`, `${workers}`),
        ),
      );
  const few = recorder.sized(2000);
  const many = recorder.sized(20_000);
  await recorder.row('dns/in-turn', `${few} queries in turn`, queries('server', few, 1));
  await recorder.row('dns/at-once', `${many} queries, 16 at once`, queries('server', many, 16));
  await recorder.row('dns/unknown', `${many} unknown names, 16 at once`, queries('name-#.example', many, 16));
}

/** Upstream's side has no component that enforces policies. */
export async function measurePolicies(rig: Rig): Promise<void> {
  const { recorder, client } = rig;
  const policies = '/apis/networking.k8s.io/v1/namespaces/default/networkpolicies';
  const server = await rig.field('pod/server', '.status.podIP');
  const createPolicy = (name: string, app: string, ingress: readonly object[]): Promise<unknown> =>
    client.raw('POST', policies, { metadata: { name }, spec: { podSelector: { matchLabels: { app } }, ingress } });
  const others = recorder.sized(300);
  await inParallel(numbers(others), 16, (index) =>
    createPolicy(`other-${index}`, 'client', [{ from: [{ podSelector: {} }], ports: [{ port: 1000 + index }] }]),
  );
  await recorder.step('policies/block', `a NetworkPolicy beside ${others}, until it blocks`, () =>
    secondsUntil(rig, 'closed', server, () => createPolicy('deny', 'server', [])),
  );
  await recorder.step('policies/unblock', 'its deletion, until connections succeed', () =>
    secondsUntil(rig, 'open', server, () => client.raw('DELETE', `${policies}/deny`)),
  );
  await client.raw('DELETE', policies);
}

/** Compares the URL of a ClusterIP Service with that of a NodePort. */
async function measureClusterIp({ recorder, client, coxswain }: Rig, nodePort: Path): Promise<void> {
  const publish = async (name: string, type: string): Promise<string> => {
    const spec = { type, selector: { app: 'server' }, ports: [{ port: 80 }] };
    await client.raw('POST', `${defaultNamespace}/services`, { metadata: { name }, spec });
    const url = (await must(coxswain, 'only Coxswain publishes ports').run('url', name)).trim();
    await untilSuccess(traffic({ ...nodePort, url }, 'requests', 1));
    return url;
  };
  const count = recorder.sized(10);
  const publishInTurn = async (type: string): Promise<void> => {
    for (const index of numbers(count)) await publish(`${type.toLowerCase()}-${index}`, type);
  };
  const path = { ...nodePort, name: 'a ClusterIP Service', url: await publish('internal', 'ClusterIP') };
  await measureTraffic(recorder, 'ports/cluster-ip-', path, nodePort);
  await recorder.row(
    'ports/cluster-ip-url',
    `${count} new ClusterIP Services in turn, each until its first URL responds`,
    () => publishInTurn('ClusterIP'),
    { name: nodePort.name, work: () => publishInTurn('NodePort') },
  );
}

export async function measurePublishedPorts(rig: Rig): Promise<void> {
  const { recorder } = rig;
  const publishedPath = async (name: string, service: string, namespace?: string): Promise<Path> => {
    const port = await rig.field(`service/${service}`, '.spec.ports[0].nodePort', namespace);
    return { name, load: [loadProgram], url: `http://127.0.0.1:${port}` };
  };
  const nodePort = await publishedPath('a NodePort', 'server');
  await withHostServer(() => measureTraffic(recorder, 'ports/', nodePort, loopbackPath));
  if (recorder.selectsAnyOf('ports/cluster-ip-')) {
    await recorder.guarded('ports/cluster-ip-', 'a ClusterIP Service', () => measureClusterIp(rig, nodePort));
  }
  if (!recorder.selectsAnyOf('ports/ingress-')) return;

  const ingressPath = (): Promise<Path> => publishedPath('an Ingress', 'ingress', 'kube-system');
  await recorder.step('ports/ingress-first', 'the first Ingress, until it responds', async () => {
    await rig.kubectl('create', 'ingress', 'server', '--rule=/*=server:80');
    await untilSuccess(async () => traffic(await ingressPath(), 'requests', 1)());
  });
  await measureTraffic(recorder, 'ports/ingress-', await ingressPath(), nodePort);
}

/** Needs a cluster that is not offline, and that reaches `hostServerPort` of the host's loopback address. */
export async function measureOutbound(rig: Rig): Promise<void> {
  const load = rig.inClientPod(loadInPod);
  const toHost = { name: 'loopback port', load, url: `http://host.coxswain.internal:${hostServerPort}` };
  const toOutside = { name: 'a pod to the outside', load, url: `http://${outsideAddress}:${hostServerPort}` };
  await withHostServer(async () => {
    await measureTraffic(rig.recorder, 'outbound/host-', { ...toHost, name: 'a pod to the host' }, loopbackPath);
    if (!trafficKinds.some(({ kind }) => rig.recorder.selectsAnyOf(`outbound/${kind}`))) return;
    // Without access to this device, a cluster starts without outbound access.
    await access('/dev/net/tun', constants.R_OK | constants.W_OK);
    await measureTraffic(rig.recorder, 'outbound/', toOutside, toHost);
  });
}
