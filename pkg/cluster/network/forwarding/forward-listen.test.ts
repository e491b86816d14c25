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

test('a helper process that fails is an error', async () => {
  const { openPortsThrough } = await import('./forward-listen.ts');
  const open = (): Promise<unknown> => openPortsThrough(['nsenter'], [{ protocol: 'TCP', candidates: [80] }]);
  expect(await open()).toEqual([undefined]);
  host.program = () => ({ code: 3 });
  await expect(open()).rejects.toThrow('exited with code 3');
});
