/** Shims for the Node.js globals that the control plane uses. The bundler injects them. */
import { randomUUID } from './random-uuid.ts';

export { Buffer } from './buffer.ts';

export const process = {
  version: 'browser',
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

/** Uses a MessageChannel, because browsers clamp timer delays to milliseconds. */
export function setImmediate(callback: (...values: readonly unknown[]) => void, ...values: readonly unknown[]): void {
  if (waiting.push(() => callback(...values)) === 1) channel.port2.postMessage(undefined);
}
