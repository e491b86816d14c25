/** What the control plane takes from Node's globals. The bundler puts these in their places. */
import { randomUUID } from './random-uuid.ts';

export { Buffer } from './buffer.ts';

export const process = {
  version: 'in a browser tab',
  versions: {},
  env: {},
  pid: 1,
  nextTick: (callback: (...values: readonly unknown[]) => void, ...values: readonly unknown[]): void =>
    queueMicrotask(() => callback(...values)),
  memoryUsage: () => ({ heapUsed: 0, external: 0, rss: 0 }),
  uptime: () => performance.now() / 1000,
};

if (!('randomUUID' in globalThis.crypto)) Object.assign(globalThis.crypto, { randomUUID });

const channel = new MessageChannel();
let waiting: (() => void)[] = [];
(channel.port1 as unknown as { onmessage: () => void }).onmessage = () => {
  const all = waiting;
  waiting = [];
  for (const callback of all) callback();
};

/** Timers of a browser wait for milliseconds; a message comes with the next turn of the event loop. */
export function setImmediate(callback: (...values: readonly unknown[]) => void, ...values: readonly unknown[]): void {
  if (waiting.push(() => callback(...values)) === 1) channel.port2.postMessage(undefined);
}
