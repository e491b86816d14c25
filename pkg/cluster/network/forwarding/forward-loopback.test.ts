import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { listen } from '../../../base/http/listen.ts';
import type { PortRequest } from './forward-listen.ts';
import { LoopbackPorts } from './forward-loopback.ts';

const servers: Server[] = [];
afterEach(() => servers.splice(0).forEach((server) => server.close()));

function serve(server: Server): Promise<number> {
  servers.push(server);
  return listen(server, { host: '127.0.0.1', port: 0 });
}

async function echo(client: Socket): Promise<string> {
  client.write('hello');
  return String(await once(client, 'data'));
}

test('a port opens and closes without affecting the connections of another', async () => {
  const startService = (): Promise<number> =>
    serve(createServer((socket) => socket.on('error', jest.fn()).pipe(socket)));
  const first = await startService();
  const second = await startService();
  // The sandbox's end of each TCP port has another number here. The UDP ports are taken.
  const frontPorts = new Map<number, number>();
  const openFront = async ({ protocol, candidates: [port = 0] }: PortRequest) => {
    if (protocol === 'UDP') return undefined;
    const server = createServer();
    frontPorts.set(port, await serve(server));
    return { server, port };
  };
  const ports = new LoopbackPorts({ address: '192.0.2.2', open: (requests) => Promise.all(requests.map(openFront)) });
  const dial = (port: number): Socket => connect(frontPorts.get(port) ?? 0, '127.0.0.1');

  expect(await ports.update([first])).toEqual([`${first}/UDP`]);
  const firstClient = dial(first);
  expect(await echo(firstClient)).toBe('hello');

  await ports.update([first, second]);
  const secondClient = dial(second);
  expect(await echo(secondClient)).toBe('hello');
  expect(await echo(firstClient)).toBe('hello');

  await Promise.all([ports.update([second]), once(firstClient, 'close')]);
  await expect(echo(dial(first))).rejects.toThrow('ECONNREFUSED');
  expect(await echo(secondClient)).toBe('hello');
  await Promise.all([ports.update([]), once(secondClient, 'close')]);
});
