import { on, once } from 'node:events';
import {
  connect,
  constants,
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type IncomingHttpHeaders,
} from 'node:http2';
import { WebSocket } from 'ws';
import { decodeObject, encodeObject } from '../../../pkg/api/codec/codec.ts';
import { decodeWatchEvent, splitFrames } from '../../../pkg/api/codec/frames.ts';
import { readJson } from '../../../pkg/api/decode/json-text.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { jsonText } from '../../../pkg/base/json-text.ts';

/** The encoding that client-go is configured for: JSON always, or protobuf where it is supported. */
export type Encoding = 'json' | 'protobuf';
export const encodings: readonly Encoding[] = ['json', 'protobuf'];

export const protobufType = 'application/vnd.kubernetes.protobuf';
/** The Accept headers of client-go's built-in clients. */
const accepts = { json: 'application/json', protobuf: `${protobufType},application/json` } as const;
/** The Accept header of client-go's metadata client, for objects and for lists. */
export const metadataAccept = (kind: 'PartialObjectMetadata' | 'PartialObjectMetadataList'): string =>
  `${protobufType};as=${kind};g=meta.k8s.io;v=v1,application/json;as=${kind};g=meta.k8s.io;v=v1,application/json`;

export interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  /** The decoded body, in the same form for both encodings; {} when it is not an object. */
  readonly object: JsonObject;
}

export interface WatchEvent {
  readonly type: string;
  readonly object: JsonObject;
}

export interface RequestOptions {
  readonly body?: JsonObject | Buffer | string;
  /** Content type of the body; undefined for the client's own encoding. */
  readonly type?: string;
  readonly accept?: string;
  /** The reply's bytes are not decompressed. */
  readonly acceptEncoding?: string;
}

export interface WireClientOptions {
  readonly port: number;
  readonly ca: Buffer;
  readonly token: string;
  readonly encoding: Encoding;
}

/** An HTTP/2 client that sends the same requests as client-go. */
export class WireClient {
  readonly encoding: Encoding;
  readonly #session: ClientHttp2Session;
  readonly #token: string;
  readonly #port: number;
  readonly #ca: Buffer;
  constructor({ port, ca, token, encoding }: WireClientOptions) {
    this.#port = port;
    this.#ca = ca;
    this.encoding = encoding;
    this.#token = token;
    this.#session = connect(`https://127.0.0.1:${port}`, { ca, servername: 'kubernetes' });
    this.#session.on('error', () => undefined);
  }

  get(path: string, send: RequestOptions = {}): Promise<Reply> {
    return this.send('GET', path, send);
  }
  create(path: string, body: JsonObject): Promise<Reply> {
    return this.send('POST', path, { body });
  }
  update(path: string, body: JsonObject): Promise<Reply> {
    return this.send('PUT', path, { body });
  }
  remove(path: string, body?: JsonObject): Promise<Reply> {
    return this.send('DELETE', path, body === undefined ? {} : { body });
  }
  /** Patches are always sent as JSON, regardless of the client's encoding. */
  patch(path: string, type: 'strategic-merge-patch' | 'merge-patch' | 'json-patch', body: unknown): Promise<Reply> {
    return this.send('PATCH', path, { body: jsonText(body), type: `application/${type}+json` });
  }

  async send(method: string, path: string, send: RequestOptions = {}): Promise<Reply> {
    const { stream, headers } = await this.#send(method, path, send);
    const chunks: Buffer[] = [];
    for await (const chunk of stream) chunks.push(chunk as Buffer);
    const bytes = Buffer.concat(chunks);
    return {
      status: Number(headers[':status']),
      headers,
      bytes,
      object: 'content-encoding' in headers ? {} : objectIn(bytes, String(headers['content-type'] ?? '')),
    };
  }

  #send(
    method: string,
    path: string,
    { body, type, accept, acceptEncoding }: RequestOptions,
  ): Promise<{ readonly stream: ClientHttp2Stream; readonly headers: IncomingHttpHeaders }> {
    const sent =
      body === undefined
        ? undefined
        : Buffer.isBuffer(body) || typeof body === 'string'
          ? Buffer.from(body as string)
          : this.#encode(body);
    return new Promise((resolve, reject) => {
      const stream = this.#session.request(
        {
          [constants.HTTP2_HEADER_METHOD]: method,
          [constants.HTTP2_HEADER_PATH]: path,
          authorization: `Bearer ${this.#token}`,
          accept: accept ?? accepts[this.encoding],
          'accept-encoding': acceptEncoding,
          ...(sent === undefined
            ? {}
            : { 'content-type': type ?? (this.encoding === 'json' ? 'application/json' : protobufType) }),
        },
        { endStream: sent === undefined },
      );
      stream.once('error', reject);
      stream.once('response', (headers: IncomingHttpHeaders) => resolve({ stream, headers }));
      if (sent !== undefined) stream.end(sent);
    });
  }

  #encode(object: JsonObject): Buffer {
    return this.encoding === 'json' ? Buffer.from(jsonText(object)) : encodeObject(object);
  }

  /** Starts a watch, whose events are read one at a time. Throws when the server rejects it. */
  async watch(path: string, accept?: string): Promise<WatchStream> {
    const { stream, headers } = await this.#send('GET', path, accept === undefined ? {} : { accept });
    if (Number(headers[':status']) !== 200) {
      const chunks: Buffer[] = [];
      for await (const chunk of stream) chunks.push(chunk as Buffer);
      throw new Error(
        `the watch ${path} was answered with ${String(headers[':status'])}: ${Buffer.concat(chunks).toString()}`,
      );
    }
    const type = String(headers['content-type']);
    const events = type === `${protobufType};stream=watch` ? protobufEvents(stream) : jsonEvents(stream);
    return new WatchStream(events, type, () => stream.close(constants.NGHTTP2_CANCEL));
  }

  /** Starts a watch over a WebSocket, on a connection of its own. */
  async watchWebSocket(path: string, accept: string): Promise<WatchStream> {
    const origin = `https://127.0.0.1:${this.#port}`;
    const headers = { authorization: `Bearer ${this.#token}`, accept };
    const socket = new WebSocket(`${origin}${path}`, { ca: this.#ca, headers, origin });
    const messages = on(socket, 'message', { close: ['close'] }) as AsyncIterable<[Buffer, boolean]>;
    await once(socket, 'open');
    async function* events(): AsyncGenerator<WatchEvent> {
      for await (const [data, isBinary] of messages)
        yield isBinary ? decodeWatchEvent(data) : (readJson(data.toString()) as unknown as WatchEvent);
    }
    return new WatchStream(events(), accept, () => socket.terminate());
  }

  close(): void {
    this.#session.destroy();
  }
}

/** An open watch. */
export class WatchStream {
  readonly contentType: string;
  readonly close: () => void;
  readonly #events: AsyncIterator<WatchEvent>;
  constructor(events: AsyncIterator<WatchEvent>, contentType: string, close: () => void) {
    this.#events = events;
    this.contentType = contentType;
    this.close = close;
  }

  /** Returns the next event; undefined when the server has closed the watch. */
  async next(): Promise<WatchEvent | undefined> {
    const result = await this.#events.next();
    return result.done === true ? undefined : result.value;
  }

  /** Returns all events up to and including the first that `isLast` accepts. Throws when the watch ends before that. */
  async until(isLast: (event: WatchEvent) => boolean): Promise<WatchEvent[]> {
    const events: WatchEvent[] = [];
    for (;;) {
      const event = await this.next();
      if (event === undefined) throw new Error(`the watch ended after ${events.map(({ type }) => type).join()}`);
      events.push(event);
      if (isLast(event)) return events;
    }
  }
}

async function* protobufEvents(stream: ClientHttp2Stream): AsyncGenerator<WatchEvent> {
  let kept: Buffer = Buffer.alloc(0);
  for await (const chunk of stream) {
    const { frames, rest } = splitFrames(Buffer.concat([kept, chunk as Buffer]));
    kept = rest;
    for (const frame of frames) yield decodeWatchEvent(frame);
  }
}

async function* jsonEvents(stream: ClientHttp2Stream): AsyncGenerator<WatchEvent> {
  let kept = '';
  stream.setEncoding('utf8');
  for await (const chunk of stream) {
    const lines = (kept + String(chunk)).split('\n');
    kept = lines.pop() ?? '';
    for (const line of lines) yield readJson(line) as unknown as WatchEvent;
  }
}

function objectIn(bytes: Buffer, contentType: string): JsonObject {
  if (contentType.startsWith(protobufType)) return decodeObject(bytes, { apiVersion: 'v1', kind: '' });
  if (!contentType.startsWith('application/json') || bytes.length === 0) return {};
  return readJson(bytes.toString()) as JsonObject;
}
