import type { MessageSocket } from '../../../kubectl/terminal.ts';
import type { BrowserTransport } from '../../source/browser-transport.ts';

/** Browsers do not reveal why a WebSocket handshake failed. */
const refused = 'unable to upgrade connection: the container is not running, or you lack permission';

/** Opens the bidirectional stream of an `exec` or `attach` request. */
export function openMessageSocket(
  transport: BrowserTransport,
  path: string,
  protocol: string,
  signal: AbortSignal,
): Promise<MessageSocket> {
  signal.throwIfAborted();
  const socket = transport.openSocket(path, protocol);
  if (socket.send === undefined) {
    socket.close();
    return Promise.reject(new Error('this connection does not support exec and attach'));
  }
  const send = socket.send.bind(socket);
  socket.binaryType = 'arraybuffer';
  const queue: Uint8Array[] = [];
  let wake = (): void => undefined;
  let isClosed = false;
  socket.onmessage = ({ data }) => {
    queue.push(new Uint8Array(data as ArrayBuffer));
    wake();
  };
  signal.addEventListener('abort', () => socket.close(), { once: true });
  async function* messages(): AsyncGenerator<Uint8Array> {
    for (;;) {
      const next = queue.shift();
      if (next !== undefined) yield next;
      else if (isClosed) return;
      else
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
    }
  }
  return new Promise((resolve, reject) => {
    socket.onclose = () => {
      isClosed = true;
      reject(new Error(socket.refusal ?? refused));
      wake();
    };
    socket.onopen = () =>
      resolve({ messages: messages(), send: (message) => send(new Uint8Array(message)), close: () => socket.close() });
  });
}
