import { ClientError } from '../../../client/client-error.ts';
import type { Transport } from '../../../client/transport.ts';
import { getJson } from '../../recording/get-json.ts';
import type { BrowserSocket } from './browser-transport.ts';
import { LogLineParser, type TimestampedLine } from './log-line-parser.ts';

export interface LogRequest {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly previous: boolean;
  readonly follow: boolean;
  /** The last `tail` lines, or all lines since a time. */
  readonly from: { readonly tail: number } | { readonly since: number };
}

export interface LogTransport extends Transport {
  openSocket(path: string, protocol: string): BrowserSocket;
}

function pathOf({ namespace, pod, container, previous, follow, from }: LogRequest): string {
  const query = new URLSearchParams({ container, timestamps: 'true' });
  if (previous) query.set('previous', 'true');
  if (follow) query.set('follow', 'true');
  if ('tail' in from) query.set('tailLines', String(from.tail));
  // sinceTime has a resolution of one second, so some lines may be repeated.
  else query.set('sinceTime', `${new Date(Math.floor(from.since / 1000) * 1000).toISOString().slice(0, 19)}Z`);
  return `/api/v1/namespaces/${namespace}/pods/${pod}/log?${query.toString()}`;
}

/**
 * Streams a container's log until the container stops or the connection breaks. It uses a WebSocket, because browsers
 * allow only six HTTP connections per server. Rejects with the server's error message.
 */
export async function readPodLog(
  transport: LogTransport,
  request: LogRequest,
  onLines: (lines: readonly TimestampedLine[]) => void,
  signal: AbortSignal,
): Promise<void> {
  const path = pathOf(request);
  const opened = await new Promise<boolean>((resolve) => {
    const lines = new LogLineParser();
    const socket = transport.openSocket(path, 'binary.k8s.io');
    socket.binaryType = 'arraybuffer';
    const stop = (): void => socket.close();
    signal.addEventListener('abort', stop, { once: true });
    let open = false;
    socket.onopen = () => {
      open = true;
    };
    socket.onmessage = ({ data }) => onLines(lines.take(new Uint8Array(data as ArrayBuffer)));
    socket.onclose = () => {
      signal.removeEventListener('abort', stop);
      onLines(lines.end());
      resolve(open);
    };
  });
  // Browsers hide why a WebSocket was rejected, so repeat the request over HTTP to get the error.
  if (opened || signal.aborted) return;
  const { status, body } = await getJson<{ readonly message?: string }>(
    transport,
    pathOf({ ...request, follow: false, from: { tail: 1 } }),
    signal,
  );
  const message =
    status === 200
      ? 'the server rejected the WebSocket connection for logs'
      : (body.message ?? `the server responded with status ${status}`);
  throw new ClientError('unavailable', message, { status, reason: '' });
}
