import type { MessageSocket } from '../../../kubectl/terminal.ts';
import type { BrowserTransport } from '../../source/browser-transport.ts';

/** A browser hides why a server refused a WebSocket, and the page has no better words. */
const refused = 'the server refused the connection: the container may not run, or you may not do this';

/** Opens a stream of messages both ways, as `exec` and `attach` need it. */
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
    return Promise.reject(new Error('commands in containers do not work here'));
  }
  const send = socket.send.bind(socket);
  socket.binaryType = 'arraybuffer';
  const waiting: Uint8Array[] = [];
  let wake = (): void => undefined;
  let isClosed = false;
  socket.onmessage = ({ data }) => {
    waiting.push(new Uint8Array(data as ArrayBuffer));
    wake();
  };
  signal.addEventListener('abort', () => socket.close(), { once: true });
  async function* messages(): AsyncGenerator<Uint8Array> {
    for (;;) {
      const next = waiting.shift();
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
