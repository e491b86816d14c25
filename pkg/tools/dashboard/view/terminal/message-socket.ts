import { Channel } from '../../../../base/collections/channel.ts';
import type { MessageSocket } from '../../../../kubectl/terminal.ts';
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
  const messages = new Channel<Uint8Array>(Infinity);
  socket.onmessage = ({ data }) => messages.push(new Uint8Array(data as ArrayBuffer));
  signal.addEventListener('abort', () => socket.close(), { once: true });
  return new Promise((resolve, reject) => {
    socket.onclose = () => {
      reject(new Error(socket.refusal ?? refused));
      messages.close();
    };
    socket.onopen = () =>
      resolve({ messages, send: (message) => send(new Uint8Array(message)), close: () => socket.close() });
  });
}
