import { createServer, type Server } from 'node:net';
import path from 'node:path';
import protobuf from 'protobufjs/light.js';
import { SystemClock } from '../../base/clock.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { criDescriptor } from '../../generated/grpc/cri.ts';
import { GrpcServer, type CallHandler } from '../../transport/grpc/grpc-server.ts';
import { CriChannel } from './cri-channel.ts';
import { CriClient } from './cri-client.ts';

const root = protobuf.Root.fromJSON(criDescriptor as protobuf.INamespace).resolveAll();
const encoded = (type: string, value: object): Buffer =>
  Buffer.from(root.lookupType(`runtime.v1.${type}`).encode(value).finish());
const clock = new SystemClock();
const dir = temporaryDirectory('cri-');
const socket = path.join(dir, 'runtime.sock');
const channels: CriChannel[] = [];
let stop: () => Promise<void> = () => Promise.resolve();

/** Starts a runtime on the socket, replacing the previous one. */
async function runtime(handlers: Readonly<Record<string, CallHandler>>): Promise<void> {
  await stop();
  const grpc = new GrpcServer({ clock, messageBytesMax: 2 ** 20, streamsMax: 100 });
  for (const [method, handler] of Object.entries(handlers))
    grpc.handle(`/runtime.v1.RuntimeService/${method}`, handler);
  const server: Server = createServer((one) => grpc.serve(one));
  await new Promise<void>((resolve) => {
    server.listen(socket, resolve);
  });
  stop = async () => {
    grpc.destroy();
    await new Promise((resolve) => {
      server.close(resolve);
    });
  };
}
function open(): CriChannel {
  const channel = new CriChannel(`unix://${socket}`, clock);
  channels.push(channel);
  return channel;
}
const version = (channel: CriChannel, timeoutMs = 5000, signal?: AbortSignal): Promise<object> =>
  channel.call('RuntimeService', 'Version', { version: 'v1' }, timeoutMs, signal === undefined ? {} : { signal });
const answering =
  (runtimeName: string): CallHandler =>
  (call) => ({ message: () => call.finish(encoded('VersionResponse', { runtime_name: runtimeName })) });

afterEach(async () => {
  for (const channel of channels.splice(0)) channel.close();
  await stop();
  stop = () => Promise.resolve();
});

test('calls fail immediately while the runtime is down, and succeed when it is back', async () => {
  const channel = open();
  await expect(version(channel)).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining('rpc error: code = Unavailable desc = connect ENOENT') as string,
  });
  await runtime({ Version: answering('first') });
  expect(await version(channel)).toMatchObject({ runtime_name: 'first' });
  await runtime({ Version: answering('second') });
  // The client may notice the closed connection a moment later.
  while (
    await version(channel).then(
      (response: { readonly runtime_name?: string }) => response.runtime_name !== 'second',
      () => true,
    )
  );
});

test('runtime errors keep their code and message, and timeouts and cancellation reach both sides', async () => {
  let ended = 0;
  await runtime({
    Version: () => ({ message: () => undefined, closed: () => void ended++ }),
    Status: (call) => ({ message: () => call.fail(5, 'no such thing') }),
  });
  const channel = open();
  await expect(channel.call('RuntimeService', 'Status', {}, 5000)).rejects.toMatchObject({
    code: 'notFound',
    details: 'no such thing',
    message: 'rpc error: code = NotFound desc = no such thing',
  });
  await expect(version(channel, 20)).rejects.toMatchObject({ code: 'deadline' });
  const stopping = new AbortController();
  const call = version(channel, 5000, stopping.signal);
  setImmediate(() => stopping.abort());
  await expect(call).rejects.toMatchObject({ code: 'cancelled' });
  await expect(version(channel, 5000, stopping.signal)).rejects.toMatchObject({ code: 'cancelled' });
  while (ended < 2) await new Promise((resolve) => setImmediate(resolve));
  const waiting = version(channel);
  setImmediate(() => channel.close());
  await expect(waiting).rejects.toMatchObject({ code: 'cancelled' });
});

test('a stream delivers each message on arrival until it closes or fails', async () => {
  const event = (containerId: string): Buffer => encoded('ContainerEventResponse', { container_id: containerId });
  let say: (id: string) => void = () => undefined;
  let end: () => void = () => undefined;
  await runtime({
    GetContainerEvents: (call) => {
      say = (id) => call.write(event(id));
      end = () => call.finish();
      return { message: () => call.writeAll([event('a'), event('b')]) };
    },
  });
  const channel = open();
  const received: unknown[] = [];
  const listen = (): Promise<void> =>
    channel.receive<{ readonly container_id: string }>('RuntimeService', 'GetContainerEvents', ({ container_id: id }) =>
      received.push(id),
    );
  const first = listen();
  while (received.length < 2) await new Promise((resolve) => setImmediate(resolve));
  say('c');
  while (received.length < 3) await new Promise((resolve) => setImmediate(resolve));
  end();
  await first;
  expect(received).toEqual(['a', 'b', 'c']);
  const second = listen();
  while (received.length < 5) await new Promise((resolve) => setImmediate(resolve));
  await Promise.all([expect(second).rejects.toMatchObject({ code: 'unavailable' }), stop()]);
  stop = () => Promise.resolve();
});

test('a container that has been removed has no process', async () => {
  await runtime({ ContainerStatus: (call) => ({ message: () => call.fail(5, 'not found') }) });
  const client = new CriClient(socket, { clock });
  expect(await client.containerPid('gone').finally(() => client.close())).toBeUndefined();
});
