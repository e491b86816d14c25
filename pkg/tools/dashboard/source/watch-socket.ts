import { errorFromStatus } from '../../../client/client-error.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { WatchEvent } from '../../../client/watch-stream.ts';
import type { Status } from '../../../generated/types/meta-v1.ts';
import type { BrowserTransport } from './browser-transport.ts';

/** Chromium delays a new WebSocket exponentially in the number of pending ones, by up to five seconds at 16. */
const handshakesMax = 6;

interface HandshakeQueue {
  pending: number;
  readonly waiting: (() => void)[];
}

const queues = new WeakMap<BrowserTransport, HandshakeQueue>();

/** Waits until a handshake may start. Returns the function that reports its end, which may be called repeatedly. */
async function admitHandshake(transport: BrowserTransport): Promise<() => void> {
  const queue = queues.get(transport) ?? { pending: 0, waiting: [] };
  queues.set(transport, queue);
  if (queue.pending < handshakesMax) queue.pending += 1;
  else await new Promise<void>((resolve) => queue.waiting.push(resolve));
  let isReleased = false;
  return () => {
    if (isReleased) return;
    isReleased = true;
    const next = queue.waiting.shift();
    if (next === undefined) queue.pending -= 1;
    else next();
  };
}

/**
 * Calls `onEvent` for each watch event, and resolves when the watch ends. Rejects with the Status of an ERROR event.
 */
export async function watchBySocket(
  transport: BrowserTransport,
  path: string,
  onEvent: (event: WatchEvent<ApiObject>) => void,
  signal: AbortSignal,
  onOpen?: () => void,
): Promise<void> {
  const release = await admitHandshake(transport);
  if (signal.aborted) return release();
  return new Promise<void>((resolve, reject) => {
    const socket = transport.openSocket(path, 'watch.k8s.io');
    // Do not wait for the close event, which takes minutes on a dead connection.
    const stop = (): void => end(resolve);
    const end = (settle: () => void): void => {
      signal.removeEventListener('abort', stop);
      socket.onmessage = null;
      socket.onclose = null;
      socket.close();
      settle();
    };
    signal.addEventListener('abort', stop, { once: true });
    socket.onopen = () => {
      release();
      onOpen?.();
    };
    socket.onmessage = ({ data }) => {
      const event = JSON.parse(String(data)) as { readonly type: string; readonly object: unknown };
      if (event.type === 'ERROR') end(() => reject(errorFromStatus(event.object as Status)));
      else onEvent(event as WatchEvent<ApiObject>);
    };
    socket.onclose = () => end(resolve);
  }).finally(release);
}
