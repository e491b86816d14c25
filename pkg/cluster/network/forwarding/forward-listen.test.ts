import { SimulatedHost } from '../../../base/testing/simulated-host/simulated-host.ts';

const host = new SimulatedHost();

beforeEach(() => {
  host.boot(1000);
  host.network.serve(9000);
});

test('each request gets the first of its ports that is free and that the user may open', async () => {
  const { handOverPorts } = await import('./forward-listen.ts');
  const messages: unknown[] = [];
  const send = (message: unknown, _socket: unknown, _options: unknown, done: (err: null) => void): void => {
    messages.push(message);
    done(null);
  };
  Object.assign(process, { send, disconnect: () => messages.push('disconnected') });
  await handOverPorts(['80,8080,8081/TCP', '9000', '9000,9001']);
  expect(messages).toEqual([{ index: 0, port: 8080 }, { index: 2, port: 9001 }, 'disconnected']);
  expect(host.network.freePort(8080)).toBe(8080);
});

test('a process in the sandbox asks its parent for ports, and keeps the order of its requests', async () => {
  const { openHostPorts } = await import('./forward-listen.ts');
  const send = jest.fn(() => {
    process.emit('message', { index: 1, port: 53 }, undefined);
    process.emit('message', 'done', undefined);
  });
  // The listeners of Jest's worker must not get these messages.
  const events = new (await import('node:events')).EventEmitter();
  Object.assign(process, {
    send,
    on: events.on.bind(events),
    off: events.off.bind(events),
    emit: events.emit.bind(events),
  });
  const opened = await openHostPorts([
    { protocol: 'TCP', candidates: [80, 8080] },
    { protocol: 'UDP', candidates: [53], address: '::1' },
  ]);
  expect(send).toHaveBeenCalledWith(['80,8080/TCP', '53/UDP/::1']);
  expect(opened).toEqual([undefined, { port: 53 }]);
  expect(events.listenerCount('message')).toBe(0);
});

test('a helper process that fails is an error', async () => {
  const { openPortsThrough } = await import('./forward-listen.ts');
  const open = (): Promise<unknown> => openPortsThrough(['nsenter'], [{ protocol: 'TCP', candidates: [80] }]);
  expect(await open()).toEqual([undefined]);
  host.program = () => ({ code: 3 });
  await expect(open()).rejects.toThrow('exited with code 3');
});
