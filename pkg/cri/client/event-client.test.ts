import { createServer, type Server } from 'node:net';
import path from 'node:path';
import { SystemClock } from '../../base/clock.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { GrpcServer } from '../../transport/grpc/grpc-server.ts';
import { CriClient } from './cri-client.ts';
import { EventClient } from './event-client.ts';

let directory: string;
let socket: string;
let grpc: GrpcServer;
let server: Server;
let cri: CriClient;
let client: EventClient;
beforeEach(async () => {
  directory = temporaryDirectory('events-');
  socket = path.join(directory, 'cri.sock');
  grpc = new GrpcServer({ clock: new SystemClock(), messageBytesMax: 2 ** 20, streamsMax: 10 });
  server = createServer((connection) => grpc.serve(connection));
  await new Promise<void>((resolve) => {
    server.listen(socket, resolve);
  });
  cri = new CriClient(socket, { clock: new SystemClock() });
  client = new EventClient(socket, new SystemClock(), cri);
});
afterEach(async () => {
  client.close();
  cri.close();
  grpc.destroy();
  await new Promise((resolve) => {
    server.close(resolve);
  });
});

test.each([
  ["containerd's own", '/containerd.services.events.v1.Events/Subscribe', '/tasks/delete'],
  ["CRI's, if the runtime has no others", '/runtime.v1.RuntimeService/GetContainerEvents', ''],
])('events are %s', async (_, method, filter) => {
  let requested = '';
  grpc.handle(method, (call) => ({
    message: (bytes) => {
      requested = bytes.toString();
      void call.send(Buffer.alloc(0));
      void call.send(Buffer.alloc(0)).then(() => call.finish(Buffer.alloc(0)));
    },
    closed: () => undefined,
  }));
  let events = 0;
  await client.follow(() => {
    events++;
  });
  expect(events).toBe(3);
  expect(requested).toContain(filter);
});

test('reports a runtime without event support', async () => {
  await expect(client.follow(() => undefined)).rejects.toMatchObject({ code: 'unimplemented' });
});
