import { existsSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { listen } from '../../../base/http/listen.ts';
import { silentLogger } from '../../../base/log.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { until } from '../../../base/testing/until.ts';
import { connectToApiSocket } from '../../network/forwarding/api-socket.ts';
import { clusterRequestPrefix, HostRelay, type HostOffer } from './host-relay.ts';
import { Multiplexer } from './multiplexer.ts';
import { relayToHost } from './relay-to-host.ts';
import { joinStreams } from '../../../base/join-streams.ts';

jest.mock('../../network/forwarding/pod-routes.ts', () => ({ routeTo: () => Promise.resolve() }));

const cleanUps: (() => unknown)[] = [];
afterEach(() => Promise.all(cleanUps.splice(0).map((cleanUp) => cleanUp())));

function serve(reply: string): Promise<number> {
  const server = createServer((socket) => socket.resume().end(reply));
  cleanUps.push(() => server.close());
  return listen(server, { host: '127.0.0.1', port: 0 });
}

async function startHost() {
  const toHost = new PassThrough();
  const toContainer = new PassThrough();
  const apiPort = await serve('API server');
  const start = jest.fn(() => Promise.resolve(joinStreams(toHost, toContainer)));
  const applied: HostOffer[] = [];
  const relay = new HostRelay({
    start,
    connectToCluster: () => Promise.resolve(connect(apiPort, '127.0.0.1')),
    onApplied: (offer) => applied.push(offer),
  });
  const stop = new AbortController();
  const running = relay.run(stop.signal);
  cleanUps.push(() => (stop.abort(), running));
  return { relay, start, applied, containerLink: joinStreams(toContainer, toHost) };
}

test('a container reaches the ports and clusters that the host offers now, and no others', async () => {
  const first = await serve('first');
  const second = await serve('second');
  const { relay, start, containerLink } = await startHost();
  expect(start).not.toHaveBeenCalled();
  relay.offer({ ports: [first], clusters: ['spoke'] });
  const container = new Multiplexer(containerLink);
  const send = (request: string): Promise<string> => text(container.open(request).end()).catch(() => 'reset');
  const dial = (port: number): Promise<string> =>
    send(JSON.stringify({ protocol: 'tcp', targets: [{ host: '127.0.0.1', port }] }));
  expect(await dial(first)).toBe('first');
  expect(await dial(second)).toBe('reset');
  const routed = { host: '127.0.0.1', port: first, via: '192.0.2.1' };
  expect(await send(JSON.stringify({ protocol: 'tcp', targets: [routed] }))).toBe('reset');
  expect(await send(`${clusterRequestPrefix}spoke`)).toBe('API server');
  expect(await send(`${clusterRequestPrefix}other`)).toBe('reset');
  relay.offer({ ports: [second], clusters: [] });
  expect(await dial(first)).toBe('reset');
  expect(await dial(second)).toBe('second');
  expect(start).toHaveBeenCalledTimes(1);
});

test("the container has the API socket of each of the host's clusters", async () => {
  const directory = temporaryDirectory('clusters-');
  const { relay, applied, containerLink } = await startHost();
  const relaying = relayToHost(containerLink, directory, silentLogger);
  const offer = async (clusters: readonly string[]): Promise<void> => {
    relay.offer({ ports: [], clusters });
    await until('the offer', () => applied.at(-1)?.clusters === clusters);
  };
  await offer(['hub', 'spoke']);
  expect(await text((await connectToApiSocket(path.join(directory, 'spoke'))).end('hello'))).toBe('API server');
  await offer(['hub']);
  expect(existsSync(path.join(directory, 'spoke'))).toBe(false);
  containerLink.destroy();
  await relaying;
  expect(existsSync(path.join(directory, 'hub'))).toBe(false);
});
