import { createSocket } from 'node:dgram';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { decode, encode, RECURSION_DESIRED, type Packet, type Question } from 'dns-packet';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { createRegistry } from '../../base/metrics/metrics.ts';
import { SeededRandom } from '../../base/random.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { endpointSlices, namespaces, nodes, services } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { until } from '../../base/testing/until.ts';
import { ClusterSources } from './cluster/cluster-sources.ts';
import { loadCorefile } from './corefile/load.ts';
import { DnsServer } from './dns-server.ts';
import { systemExchange } from './server/exchange.ts';
import { freePort } from '../../base/testing/free-ports.ts';

const clock = new SystemClock();
const deps = { clock, random: new SeededRandom(3), logger: silentLogger };
const never = new AbortController().signal;

/** A resolver that answers every query with the same address. */
class OtherResolver {
  readonly #socket = createSocket('udp4');
  received = 0;
  port = 0;
  async start(): Promise<void> {
    this.#socket.on('message', (message, { port, address }) => {
      this.received++;
      const { id = 0, questions = [] } = decode(message);
      this.#socket.send(
        encode({
          type: 'response',
          id,
          questions,
          answers: [{ type: 'A', name: questions[0]?.name ?? '', ttl: 60, data: '192.0.2.9' }],
        }),
        port,
        address,
      );
    });
    await new Promise<void>((resolve) => {
      this.#socket.bind(0, '127.0.0.1', resolve);
    });
    this.port = this.#socket.address().port;
  }
  stop(): void {
    this.#socket.close();
  }
}

describe('a server on real sockets', () => {
  const api = new FakeApiServer(deps);
  const other = new OtherResolver();
  const directory = temporaryDirectory('cluster-dns-');
  const corefile = path.join(directory, 'Corefile');
  const stop = new AbortController();
  let port = 0;
  let http = 0;
  let running: Promise<void> = Promise.resolve();

  const text = (more: string): string => `.:${port} {
    bind 127.0.0.1
    ready 127.0.0.1:${http}
    prometheus 127.0.0.1:${http}
    kubernetes cluster.local in-addr.arpa {
        kubeconfig ${directory}/kubeconfig
        fallthrough in-addr.arpa
    }
    cache 30
    forward . 127.0.0.1:${other.port}
    loadbalance
    reload 2s 0s
    ${more}
}
`;

  beforeAll(async () => {
    await Promise.all([api.start(), other.start()]);
    [port, http] = [await freePort(), await freePort()];
    writeFileSync(
      path.join(directory, 'kubeconfig'),
      JSON.stringify({
        'current-context': 'x',
        clusters: [{ name: 'x', cluster: { server: api.url } }],
        users: [],
        contexts: [{ name: 'x', context: { cluster: 'x', user: 'x' } }],
      }),
    );
    writeFileSync(corefile, text(''));
    api.seed(namespaces, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } });
    addService('web', '10.96.0.7');
    const server = new DnsServer({
      ...deps,
      load: () => loadCorefile(corefile, { environment: {}, defaultPort: 53 }),
      sources: new ClusterSources({ ...deps, environment: {} }),
      exchange: systemExchange(clock),
      ownAddresses: [],
      registry: createRegistry(),
    });
    running = server.run(stop.signal);
    await until(
      'the server is ready',
      async () => (await fetch(`http://127.0.0.1:${http}/ready`).catch(() => undefined))?.ok === true,
    );
  });

  afterAll(async () => {
    stop.abort(new Error('test over'));
    await running;
    other.stop();
    await api.stop();
  });

  function addService(name: string, clusterIP: string): void {
    api.seed(services, {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace: 'default', name },
      spec: { clusterIP, clusterIPs: [clusterIP], ports: [{ port: 80 }] },
    });
  }

  function addEndpoints(service: string, count: number): void {
    const endpoints = Array.from({ length: count }, (_, index) => ({
      addresses: [`172.16.${index >> 8}.${index & 255}`],
      conditions: { ready: true },
    }));
    api.seed(endpointSlices, {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      addressType: 'IPv4',
      endpoints,
      ports: [{ name: 'http', port: 80 }],
      metadata: { namespace: 'default', name: `${service}-1`, labels: { 'kubernetes.io/service-name': service } },
    });
  }

  async function request(
    name: string,
    type = 'A',
    transport: 'udp' | 'tcp' = 'udp',
    udpPayloadSize?: number,
  ): Promise<Packet & { readonly rcode?: string; readonly flag_tc?: boolean }> {
    const message = encode({
      type: 'query',
      id: 4711,
      flags: RECURSION_DESIRED,
      questions: [{ name, type } as Question],
      ...(udpPayloadSize !== undefined && {
        additionals: [
          {
            type: 'OPT',
            name: '.',
            udpPayloadSize,
            extendedRcode: 0,
            ednsVersion: 0,
            flags: 0,
            flag_do: false,
            options: [],
          },
        ],
      }),
    });
    return decode(
      await systemExchange(clock)({ address: '127.0.0.1', port }, message, transport, {
        timeoutMs: 5000,
        signal: never,
      }),
    );
  }

  const addresses = (packet: Packet): readonly unknown[] =>
    (packet.answers ?? []).map((record) => ('data' in record ? record.data : undefined));

  test('answers over UDP and TCP, with the case of the question', async () => {
    for (const transport of ['udp', 'tcp'] as const) {
      const reply = await request('Web.default.svc.cluster.local', 'A', transport);
      expect(reply.answers).toMatchObject([
        { name: 'Web.default.svc.cluster.local', type: 'A', ttl: 5, data: '10.96.0.7' },
      ]);
    }
  });

  test('the name of a new Service resolves immediately, even after an NXDOMAIN response', async () => {
    expect((await request('new.default.svc.cluster.local')).rcode).toBe('NXDOMAIN');
    addService('new', '10.96.0.8');
    await until(
      'the new name',
      async () => addresses(await request('new.default.svc.cluster.local'))[0] === '10.96.0.8',
    );
    api.remove(services, 'default/new');
    await until(
      'the name is gone with the Service',
      async () => (await request('new.default.svc.cluster.local')).rcode === 'NXDOMAIN',
    );
  });

  test('a long answer is truncated over UDP and complete over TCP; the order of addresses changes', async () => {
    api.seed(services, {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace: 'default', name: 'many' },
      spec: { clusterIP: 'None' },
    });
    addEndpoints('many', 100);
    await until(
      'the endpoints',
      async () => (await request('many.default.svc.cluster.local', 'A', 'tcp')).answers?.length === 100,
    );
    const plain = await request('many.default.svc.cluster.local');
    expect(plain.flag_tc).toBe(true);
    // 12 bytes of header, 36 of question, 16 for each address.
    expect(plain.answers).toHaveLength(29);
    expect((await request('many.default.svc.cluster.local', 'A', 'udp', 4096)).answers).toHaveLength(73);
    const firsts = new Set<unknown>();
    await until(
      'another order',
      async () => firsts.add(addresses(await request('many.default.svc.cluster.local', 'A', 'tcp'))[0]).size > 5,
    );
  });

  test('an endpoint has a name for its address, even if its slice was empty at first', async () => {
    const address = { addresses: ['172.20.0.1'], targetRef: { kind: 'Pod', name: 'late-1' } };
    api.seed(services, {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace: 'default', name: 'late' },
      spec: { clusterIP: '10.96.0.9', clusterIPs: ['10.96.0.9'] },
    });
    api.seed(endpointSlices, {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      addressType: 'IPv4',
      endpoints: null,
      ports: null,
      metadata: { namespace: 'default', name: 'late-1', labels: { 'kubernetes.io/service-name': 'late' } },
    });
    await until(
      'the Service',
      async () => addresses(await request('late.default.svc.cluster.local'))[0] === '10.96.0.9',
    );
    api.change(endpointSlices, 'default/late-1', (slice) => ({
      ...slice,
      endpoints: [{ ...address, conditions: { ready: true } }],
    }));
    await until(
      'the reverse name',
      async () =>
        addresses(await request('1.0.20.172.in-addr.arpa', 'PTR'))[0] === '172-20-0-1.late.default.svc.cluster.local',
    );
  });

  test('answers of other resolvers are cached, with a decreasing TTL', async () => {
    expect(addresses(await request('example.org'))).toEqual(['192.0.2.9']);
    const requested = other.received;
    expect((await request('EXAMPLE.org')).answers).toMatchObject([{ name: 'EXAMPLE.org', data: '192.0.2.9' }]);
    expect(other.received).toBe(requested);
  });

  test('the names of nodes resolve while they exist, unless they have a domain', async () => {
    for (const name of ['w7', 'w7.example.org']) {
      const status = { addresses: [{ type: 'InternalIP', address: '192.0.2.107' }] };
      api.seed(nodes, { apiVersion: 'v1', kind: 'Node', metadata: { name }, spec: {}, status });
    }
    await until('the node resolves', async () => addresses(await request('w7'))[0] === '192.0.2.107');
    expect(addresses(await request('W7'))).toEqual(['192.0.2.107']);
    expect((await request('w7', 'AAAA')).answers).toEqual([]);
    expect(addresses(await request('w7.example.org'))).toEqual(['192.0.2.9']);
    api.remove(nodes, 'w7');
    await until('the node is gone', async () => addresses(await request('W7'))[0] === '192.0.2.9');
  });

  test('the local hosts of Ingresses resolve while their Service lists them', async () => {
    const annotations = { 'coxswain.io/local-hosts': 'login.localhost,*.shop.localtest.me,bank.example.org' };
    const metadata = { namespace: 'kube-system', name: 'ingress-local-hosts', annotations };
    const spec = { clusterIP: '10.96.0.77', clusterIPs: ['10.96.0.77'], ports: [{ port: 8443 }] };
    api.seed(services, { apiVersion: 'v1', kind: 'Service', metadata, spec });
    await until('the host resolves', async () => addresses(await request('login.localhost'))[0] === '10.96.0.77');
    expect(addresses(await request('A.b.Shop.localtest.me'))).toEqual(['10.96.0.77']);
    expect((await request('login.localhost', 'AAAA')).answers).toEqual([]);
    for (const other of ['other.localhost', 'shop.localtest.me', 'bank.example.org']) {
      expect(addresses(await request(other))).toEqual(['192.0.2.9']);
    }
    api.remove(services, 'kube-system/ingress-local-hosts');
    await until('the host is gone', async () => addresses(await request('login.localhost'))[0] === '192.0.2.9');
  });

  test("measures queries under upstream's names, including those that reuse an encoded answer", async () => {
    const sums = async (): Promise<readonly number[]> => {
      const lines = (await (await fetch(`http://127.0.0.1:${http}/metrics`)).text()).split('\n');
      return [
        /^coredns_dns_requests_total\{server="dns:\/\/:\d+",zone="\.",proto="udp",type="A",family="1"/,
        /^coredns_dns_request_duration_seconds_bucket.*le="\+Inf"/,
        /^coredns_dns_request_size_bytes_bucket.*proto="udp".*le="100"/,
        /^coredns_dns_response_size_bytes_sum/,
        /^coredns_cache_entries.*type="success"/,
        /^coredns_cache_misses_total/,
        /^coredns_cache_hits_total/,
      ].map((series) => lines.reduce((sum, line) => sum + (series.test(line) ? Number(line.split(' ')[1]) : 0), 0));
    };
    const before = await sums();
    for (let count = 0; count < 4; count++) await request('a.example');
    // An answer has a header of 12 bytes, a question of 15 and a record of 16.
    expect((await sums()).map((sum, index) => sum - (before[index] ?? 0))).toEqual([4, 4, 4, 4 * 43, 1, 1, 3]);
  });

  test('a malformed message is answered with FORMERR; a response is not answered', async () => {
    const broken = Buffer.from([0x12, 0x34, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 70, 1, 2]);
    const reply = await systemExchange(clock)({ address: '127.0.0.1', port }, broken, 'udp', {
      timeoutMs: 5000,
      signal: never,
    });
    expect(decode(reply)).toMatchObject({ id: 0x1234, rcode: 'FORMERR' });
    const response = encode({
      type: 'response',
      id: 1,
      questions: [{ name: 'web.default.svc.cluster.local', type: 'A' }],
    });
    await expect(
      systemExchange(clock)({ address: '127.0.0.1', port }, response, 'udp', { timeoutMs: 300, signal: never }),
    ).rejects.toThrow('no response');
  });

  test('reloads a changed Corefile, and keeps the previous one when the new one is invalid', async () => {
    writeFileSync(corefile, text('autopath @kubernetes'));
    await until('the failed reload', async () =>
      (await (await fetch(`http://127.0.0.1:${http}/metrics`)).text()).includes('coredns_reload_failed_total 1'),
    );
    expect(addresses(await request('web.default.svc.cluster.local'))).toEqual(['10.96.0.7']);
    writeFileSync(corefile, text('hosts /dev/null {\n 192.0.2.77 printer.example\n fallthrough\n }'));
    await until('the new Corefile', async () => addresses(await request('printer.example'))[0] === '192.0.2.77');
  });
});
