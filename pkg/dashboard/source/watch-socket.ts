import { errorFromStatus } from '../../client/client-error.ts';
import type { ApiObject } from '../../client/resource.ts';
import type { WatchEvent } from '../../client/watch-stream.ts';
import type { Status } from '../../generated/types/meta-v1.ts';
import type { BrowserTransport } from './browser-transport.ts';

/**
 * Calls `onEvent` for each watch event, and resolves when the watch ends. Rejects with the Status of an ERROR event.
 */
export function watchBySocket(
  transport: BrowserTransport,
  path: string,
  onEvent: (event: WatchEvent<ApiObject>) => void,
  signal: AbortSignal,
  onOpen?: () => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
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
    socket.onopen = () => onOpen?.();
    socket.onmessage = ({ data }) => {
      const event = JSON.parse(String(data)) as { readonly type: string; readonly object: unknown };
      if (event.type === 'ERROR') end(() => reject(errorFromStatus(event.object as Status)));
      else onEvent(event as WatchEvent<ApiObject>);
    };
    socket.onclose = () => end(resolve);
  });
}
