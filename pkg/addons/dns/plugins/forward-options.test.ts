// Forwards to resolvers on loopback addresses.
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { decode, encode } from 'dns-packet';
import { SystemClock } from '../../../base/clock.ts';
import { SeededRandom } from '../../../base/random.ts';
import { readBlocks } from '../corefile/blocks.ts';
import { serverConfigs, type ServerConfig } from '../corefile/server-config.ts';
import { failedReply, rcodes, type Rcode, type Reply } from '../message.ts';
import { systemExchange } from '../server/exchange.ts';
import { resolveUpstreams } from '../server/resolve-upstreams.ts';
import { Forwarder } from './forward.ts';
import { chain } from './plugin.ts';

const sockets: Socket[] = [];
afterAll(() => sockets.forEach((socket) => socket.close()));

/** Starts a resolver and returns its port. With `address`, it answers each query of type A with the client's address. */
async function resolver(response: Rcode | 'address'): Promise<number> {
  const socket = createSocket('udp4', (message, client) => {
    const { id = 0, questions = [] } = decode(message);
    const answered = questions.filter(({ type }) => response === 'address' && type === 'A');
    const answers = answered.map(({ name }) => ({ type: 'A', name, ttl: 60, data: client.address }) as const);
    const flags = response === 'address' ? 0 : rcodes[response];
    socket.send(encode({ type: 'response', id, flags, questions, answers }), client.port, client.address);
  });
  sockets.push(socket);
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  return socket.address().port;
}

/** Returns the first address of the answer, or else its response code. */
async function ask(lines: string): Promise<unknown> {
  const blocks = readBlocks({ file: 'Corefile', text: `. {\n${lines}\n}` }, { environment: {}, importFiles: () => [] });
  const [config] = serverConfigs(blocks, { defaultPort: 53, readNameservers: () => undefined });
  const { forward } = await resolveUpstreams(config as ServerConfig);
  const clock = new SystemClock();
  const { signal } = new AbortController();
  const deps = {
    clock,
    signal,
    exchange: systemExchange(clock),
    random: new SeededRandom(1),
    reportFailure: () => undefined,
  };
  const plugins = forward.map((options) => new Forwarder(options, deps).plugin);
  const reply: Reply = await chain(plugins, () => failedReply('NOTIMP'))({
    question: { name: 'shop.test', type: 'A', class: 'IN' },
    name: 'shop.test',
    transport: 'udp',
    client: '',
    recursionDesired: true,
    checkingDisabled: false,
    dnssecOk: false,
  });
  return reply.answers[0]?.data ?? reply.rcode;
}

test('resolves the host name of an upstream with the given resolver, or rejects the configuration', async () => {
  const port = await resolver('address');
  const denying = await resolver('NXDOMAIN');
  expect(await ask(`forward . dns.shop.test:${port} {\nresolver 127.0.0.1:${port}\n}`)).toBe('127.0.0.1');
  await expect(ask(`forward . dns.shop.test {\nresolver 127.0.0.1:${denying}\n}`)).rejects.toThrow('has no address');
});

test('sends from source_address', async () => {
  const port = await resolver('address');
  expect(await ask(`forward . 127.0.0.1:${port} {\nsource_address 127.0.0.7\nmax_age 1m\n}`)).toBe('127.0.0.7');
});

test.each([
  ['next NXDOMAIN', 'NXDOMAIN', '127.0.0.1'],
  ['next NXDOMAIN', 'NOERROR', 'NOERROR'],
  ['next_on_nodata', 'NOERROR', '127.0.0.1'],
] as const)('with %s, the response %s gives %s, and the last forward keeps it', async (option, rcode, expected) => {
  const first = `forward . 127.0.0.1:${await resolver(rcode)} {\n${option}\n}`;
  expect(await ask(`${first}\nforward . 127.0.0.1:${await resolver('address')}`)).toBe(expected);
  expect(await ask(first)).toBe(rcode);
});

test('failover tries the next upstream, and the last response counts', async () => {
  const refusing = `127.0.0.1:${await resolver('REFUSED')}`;
  const options = '{\npolicy sequential\nfailover REFUSED\n}';
  expect(await ask(`forward . ${refusing} 127.0.0.1:${await resolver('address')} ${options}`)).toBe('127.0.0.1');
  expect(await ask(`forward . ${refusing} ${options}`)).toBe('REFUSED');
});
