import { Readable } from 'node:stream';
import { VirtualClock } from '../../base/clock.ts';
import { SeededRandom } from '../../base/random.ts';
import { Cancellation } from '../../base/signals.ts';
import type { Exchange } from '../responses/exchange.ts';
import { nodeOutgoing } from '../outgoing/node-outgoing.ts';
import { MemoryStorage } from '../storage/memory-storage.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { HttpsPeer } from '../testdata/https-peer.ts';
import { registrationOf } from './api-service.ts';
import { proxyTo } from './proxy.ts';
import { RemoteServers } from './remote-server.ts';

test('discovery does not wait for a server that hangs', async () => {
  const peer = await HttpsPeer.start();
  try {
    peer.handle = () => new Promise(() => undefined);
    const clock = new VirtualClock();
    const storage = new MemoryStorage({ clock });
    const port = Number(new URL(peer.url).port);
    const metadata = { name: 'api', namespace: 'ns' };
    await storage.create(storedAt('', 'services'), metadata, {
      metadata,
      spec: { clusterIP: '127.0.0.1', ports: [{ port }] },
    });
    const servers = new RemoteServers({
      storage,
      random: new SeededRandom(1),
      outgoing: nodeOutgoing(),
      toEndpoints: false,
      identity: () => undefined,
    });
    const registration = registrationOf({
      spec: { insecureSkipTLSVerify: true, service: { ...metadata, port } },
      status: { conditions: [{ type: 'Available', status: 'True' }] },
    });
    const request = Object.assign(Readable.from([]), { url: '/apis/g.example.com/v1', headers: {}, socket: {} });
    const response = proxyTo(
      registration,
      {
        request,
        response: {},
        info: { method: 'GET', path: request.url, resourceRequest: false },
        user: { name: 'a', uid: '', groups: [], extra: {} },
        cancellation: new Cancellation(),
        auditId: '1',
      } as unknown as Exchange,
      { servers, clock },
    );
    const rejected = expect(response).rejects.toMatchObject({
      status: 503,
      message: 'error trying to reach service: context deadline exceeded',
    });
    while (peer.requests.length === 0)
      await new Promise<void>((resolve) => {
        setImmediate(resolve);
      });
    clock.advance(5000);
    await rejected;
    servers.close();
  } finally {
    await peer.stop();
  }
});
