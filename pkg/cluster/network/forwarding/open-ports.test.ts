import { EventEmitter } from 'node:events';
import { openPort } from './forward-listen.ts';
import { openPorts } from './open-ports.ts';

jest.mock('./forward-listen.ts', () => ({ ...jest.requireActual<object>('./forward-listen.ts'), openPort: jest.fn() }));

// The rule of macOS.
jest.mocked(openPort).mockImplementation(async (_, port, address = '127.0.0.1') => {
  if (port < 1024 && address !== '0.0.0.0') throw Object.assign(new Error('denied'), { code: 'EACCES' });
  return Object.assign(new EventEmitter(), { address: () => ({ port }) }) as never;
});

test('on macOS, a mapping of port 80 listens on all addresses, and serves only this host', async () => {
  const [mapping, balancer] = await openPorts([
    { protocol: 'TCP', candidates: [80], address: '127.0.0.1' },
    { protocol: 'TCP', candidates: [80, 8080] },
  ]);
  expect([mapping?.port, balancer?.port]).toEqual([80, 8080]);
  const server = mapping?.server as EventEmitter;
  const served = jest.fn();
  server.on('connection', served).on('message', served);
  const remote = { remoteAddress: '192.0.2.1', destroy: jest.fn() };
  server.emit('connection', remote);
  server.emit('message', '', { address: '192.0.2.1' });
  expect([served.mock.calls.length, remote.destroy.mock.calls.length]).toEqual([0, 1]);
  server.emit('connection', { remoteAddress: '127.0.0.1' });
  server.emit('message', '', { address: '127.0.0.1' });
  expect(served).toHaveBeenCalledTimes(2);
});
