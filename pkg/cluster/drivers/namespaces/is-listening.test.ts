import { Worker } from 'node:worker_threads';
import { freePort } from '../../../base/testing/free-ports.ts';
import { isListening } from './is-listening.ts';

test('a port whose server ends each connection at once is taken, also for a process that was busy meanwhile', async () => {
  const port = await freePort();
  expect(await isListening(port)).toBe(false);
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
  const answer = isListening(port);
  // It begins with the next tick, and is made and reset before this thread hears of either.
  await new Promise((resolve) => process.nextTick(resolve));
  expect(Atomics.wait(seen, 0, 0, 60_000)).not.toBe('timed-out');
  const isTaken = await answer;
  await server.terminate();
  expect(isTaken).toBe(true);
});
