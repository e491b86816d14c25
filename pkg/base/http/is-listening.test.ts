import { Worker } from 'node:worker_threads';
import { freePort } from '../testing/free-ports.ts';
import { isListening } from './is-listening.ts';

test('a port is in use even if its server resets each connection while the client is busy', async () => {
  const port = await freePort();
  expect(await isListening({ host: '127.0.0.1', port })).toBe(false);
  const seen = new Int32Array(new SharedArrayBuffer(4));
  const server = new Worker(
    `const { workerData: { port, seen }, parentPort } = require('node:worker_threads');
    require('node:net').createServer((socket) => {
      socket.resetAndDestroy();
      setImmediate(() => { Atomics.store(seen, 0, 1); Atomics.notify(seen, 0); });
    }).listen(port, '127.0.0.1', () => parentPort.postMessage('ready'));`,
    { eval: true, workerData: { port, seen } },
  );
  await new Promise((resolve) => server.once('message', resolve));
  const answer = isListening({ host: '127.0.0.1', port });
  // The connection starts on the next tick, and is accepted and reset before this thread sees either event.
  await new Promise((resolve) => process.nextTick(resolve));
  expect(Atomics.wait(seen, 0, 0, 60_000)).not.toBe('timed-out');
  const isTaken = await answer;
  await server.terminate();
  expect(isTaken).toBe(true);
});
