/**
 * The status of a failed build has the whole Dockerfile in one header. Node.js closes an HTTP/2 connection on which a
 * header exceeds 64 KiB, whatever its settings, so such headers are shortened before it sees them.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import path from 'node:path';
import { finished, Transform, type Duplex } from 'node:stream';
import { listen } from '../../../base/http/listen.ts';
import { FrameReader } from '../../../transport/http2/frame-reader.ts';
import { unpadded } from '../../../transport/http2/frame-rules.ts';
import { defaults, flags, frameTypes, FrameWriter } from '../../../transport/http2/frames.ts';
import { HeaderDecoder, type HeaderField } from '../../../transport/http2/header-decoder.ts';
import { trailerBlock } from '../../../transport/http2/header-encoder.ts';

const valueBytesMax = 60_000;
const excerptBytes = 1_000;
const blockBytesMax = 2 ** 27;

/** A part of a binary value would be invalid. Without the details of a status, a client still shows its message. */
function encodeField({ name, value }: HeaderField): Buffer {
  if (value.length <= valueBytesMax) {
    return trailerBlock({ [name]: value });
  }
  const excerpt = `${value.slice(0, excerptBytes)}...${value.slice(-excerptBytes)}`;
  return trailerBlock(name.endsWith('-bin') ? {} : { [name]: excerpt });
}

/** Returns a filter for the bytes that a server sends. */
function headerFilter(): Transform {
  const decoder = new HeaderDecoder(blockBytesMax);
  const writer = new FrameWriter();
  const fragments: Buffer[] = [];
  let endStreamFlag = 0;
  const reader = new FrameReader((type, flag, stream, payload) => {
    if (type === frameTypes.headers) {
      endStreamFlag = flag & flags.endStream;
      fragments.push(unpadded(flag, payload));
    } else if (type === frameTypes.continuation) {
      fragments.push(payload);
    } else {
      writer.frame(type, flag, stream, payload);
      return true;
    }
    if ((flag & flags.endHeaders) !== 0) {
      const fields = decoder.decode(Buffer.concat(fragments.splice(0)));
      writer.headers(endStreamFlag, stream, Buffer.concat(fields.map(encodeField)), defaults.frameBytesMax);
    }
    return true;
  });
  return new Transform({
    transform(chunk: Buffer, _, done) {
      try {
        reader.push(chunk);
        done(null, Buffer.concat(writer.take()));
      } catch (err) {
        done(err as Error);
      }
    },
  });
}

/** The HTTP/2 client of Node.js can stall on a stream that is not a socket. */
async function socketPair(directory: string): Promise<readonly [Socket, Socket]> {
  const file = path.join(directory, randomUUID());
  const server = createServer();
  await listen(server, { path: file });
  try {
    const client = connect(file);
    const [[accepted]] = await Promise.all([once(server, 'connection') as Promise<[Socket]>, once(client, 'connect')]);
    return [client, accepted];
  } finally {
    server.close();
  }
}

/** Wraps a connection to BuildKit, for an HTTP/2 client. `socketDirectory` must be private, and have a short path. */
export async function withoutLongHeaders(connection: Duplex, socketDirectory: string): Promise<Socket> {
  connection.on('error', () => undefined);
  const [client, peer] = await socketPair(socketDirectory);
  const fail = (): void => void peer.destroy();
  peer.on('error', fail).on('close', () => connection.destroy());
  finished(connection, { writable: false }, (err) => err && fail());
  peer.pipe(connection).pipe(headerFilter().on('error', fail)).pipe(peer);
  return client;
}
