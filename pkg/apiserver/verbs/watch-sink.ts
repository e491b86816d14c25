import type { IncomingMessage } from 'node:http';
import { must } from '../../base/assert.ts';
import { mediaTypes } from '../responses/negotiate.ts';
import { writeChunk, writeHead } from '../responses/write-response.ts';
import { headOf } from '../responses/encode.ts';
import type { Target } from '../objects/target.ts';
import { badRequest } from '../contracts/api-error.ts';
import { JoinedWrites } from './joined-writes.ts';
import { acceptWebSocket, isWebSocket, offeredProtocols } from '../../base/http/web-socket.ts';
import { acceptsGzip } from '../responses/accept-encoding.ts';
import { GzipMembers } from '../responses/gzip-members.ts';

/** The watching client, and its format. */
type WatchClient = Pick<Target, 'exchange' | 'representation'>;

/** The receiver of the frames of one watch. */
export interface WatchSink {
  /** Returns a promise if the client must receive more, or disconnect, before the next frame. */
  write(frame: Buffer): Promise<void> | undefined;
  /** Returns a promise if frames are still being compressed. */
  end(): Promise<void> | undefined;
}

/**
 * Opens a streaming response, or a WebSocket with one message per event, as Java clients use by default and browsers
 * must.
 */
export async function openSink(target: WatchClient, mayCompress = false): Promise<WatchSink> {
  return target.exchange.upgrade === undefined
    ? openStream(target, mayCompress)
    : openWebSocket(target, target.exchange.upgrade);
}

function openStream({ exchange, representation }: WatchClient, mayCompress: boolean): WatchSink {
  const response = must(exchange.response, 'a request without an upgrade has a response');
  const stream = representation.format === 'protobuf' ? ';stream=watch' : '';
  const { headers, acceptEncoding } = headOf(exchange, 200, `${mediaTypes[representation.format]}${stream}`);
  const send = (chunk: Buffer): Promise<void> | undefined => writeChunk(response, chunk);
  const gzip =
    mayCompress && acceptsGzip(acceptEncoding) ? new GzipMembers(send, () => void response.destroy()) : undefined;
  writeHead(
    response,
    200,
    gzip === undefined ? headers : { ...headers, 'content-encoding': 'gzip', vary: 'Accept-Encoding' },
  );
  response.flushHeaders();
  const writes = new JoinedWrites(gzip === undefined ? send : (chunk) => gzip.write(chunk));
  return {
    write: (frame) => writes.write(frame),
    end: () => {
      writes.flush();
      if (gzip !== undefined) return gzip.sent.then(() => void response.end());
      response.end();
      return undefined;
    },
  };
}

/** Length of the prefix of a protobuf frame; a WebSocket message has a length of its own and goes without it. */
const lengthBytes = 4;

async function openWebSocket(
  { exchange, representation }: WatchClient,
  { socket, head }: NonNullable<Target['exchange']['upgrade']>,
): Promise<WatchSink> {
  const request = exchange.request as IncomingMessage;
  if (!isWebSocket(request))
    throw badRequest('a watch can be a stream or a WebSocket, not another upgraded connection');
  // Browsers require the response to select a protocol that they offered. It does not affect the messages.
  const [protocol = '', ...others] = offeredProtocols(request);
  if (others.length > 0) throw badRequest('a watch over a WebSocket can be offered one subprotocol only');
  const client = await acceptWebSocket(request, socket, head, protocol);
  client.on('error', () => client.terminate());
  client.on('close', () => exchange.cancellation.abort(new Error('the client has closed the WebSocket')));
  client.resume();
  const isText = representation.format !== 'protobuf';
  return {
    // Sending to a closed socket fails. The error is ignored: the signal ends the watch.
    write: (frame) =>
      new Promise((resolve) => {
        client.send(isText ? frame : frame.subarray(lengthBytes), { binary: !isText }, () => resolve());
      }),
    end: () => void client.close(1000),
  };
}
