import { once } from 'node:events';
import { request as httpRequest } from 'node:http';
import type { Duplex } from 'node:stream';
import { SpdyClient, type SpdyStream } from '../../../pkg/transport/spdy/client.ts';

/** Opens a runtime's streaming URL, as the API server does through the kubelet. */
export async function openSpdy(url: string, protocol: string): Promise<SpdyClient> {
  const request = httpRequest(url, {
    method: 'POST',
    headers: { connection: 'Upgrade', upgrade: 'SPDY/3.1', 'x-stream-protocol-version': protocol },
  });
  request.end();
  const [response, socket, head] = (await Promise.race([
    once(request, 'upgrade'),
    once(request, 'response').then(([refused]) => {
      throw new Error(`refused with ${(refused as { readonly statusCode?: number }).statusCode}`);
    }),
  ])) as unknown as readonly [{ readonly headers: Readonly<Record<string, string>> }, Duplex, Buffer];
  expect(response.headers['x-stream-protocol-version']).toBe(protocol);
  return new SpdyClient(socket, head, () => undefined);
}

export interface OpenStream {
  readonly stream: SpdyStream;
  /** Everything received so far. */
  readonly text: () => string;
  readonly ended: Promise<string>;
}

export function openStream(client: SpdyClient, headers: Readonly<Record<string, string>>): OpenStream {
  let text = '';
  let end: (text: string) => void = () => undefined;
  const ended = new Promise<string>((resolve) => {
    end = resolve;
  });
  const stream = client.open(headers, {
    onData: (payload) => {
      text += payload.toString();
    },
    onEnd: () => end(text),
  });
  return { stream, text: () => text, ended };
}
