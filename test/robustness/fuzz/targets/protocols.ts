import assert from 'node:assert/strict';
import { Duplex } from 'node:stream';
import { deflateSync, constants } from 'node:zlib';
import { VirtualClock } from '../../../../pkg/base/clock.ts';
import { MessageReader } from '../../../../pkg/transport/grpc/message-reader.ts';
import { ClientConnection } from '../../../../pkg/transport/http2/client-connection.ts';
import { ClientStream } from '../../../../pkg/transport/http2/client-stream.ts';
import { Http2Error } from '../../../../pkg/transport/http2/errors.ts';
import { clientPreface, flags, frameTypes, FrameWriter, settingIds } from '../../../../pkg/transport/http2/frames.ts';
import { HeaderDecoder, headerBytesMaxDefault } from '../../../../pkg/transport/http2/header-decoder.ts';
import { requestBlock, responseBlock } from '../../../../pkg/transport/http2/header-encoder.ts';
import { ServerConnection } from '../../../../pkg/transport/http2/server-connection.ts';
import { settingsPayload } from '../../../../pkg/transport/http2/settings.ts';
import { SpdyClient } from '../../../../pkg/transport/spdy/client.ts';
import * as spdyFrames from '../../../../pkg/transport/spdy/frames.ts';
import { SpdyServer } from '../../../../pkg/transport/spdy/server.ts';
import { SpdyError } from '../../../../pkg/transport/spdy/spdy-error.ts';
import { pick } from '../mutate.ts';
import { chunksOf, rejection, type Target } from '../target.ts';

const fromHex = (hex: string): Buffer => Buffer.from(hex, 'hex');
const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** What a parser passes on may be kept, so it must not hold a much larger buffer. */
function assertCompact(bytes: Buffer): void {
  assert.ok(bytes.buffer.byteLength <= 2 * bytes.length + 512, 'a few bytes hold a large buffer');
}

/** A socket whose peer reads everything. */
class Socket extends Duplex {
  lastWrite: Buffer = Buffer.alloc(0);
  /** Not `once(socket, 'close')`, which rejects at an error. */
  readonly whenClosed = new Promise((resolve) => this.once('close', resolve));
  override _read(): void {}
  override _write(chunk: Buffer, _encoding: unknown, done: () => void): void {
    this.lastWrite = chunk;
    done();
  }
  /** Emits the input synchronously, so that an exception of the parser reaches the caller. */
  async receive(input: Buffer): Promise<void> {
    for (const [index, chunk] of chunksOf(input).entries()) {
      if (this.destroyed) return;
      this.emit('data', chunk);
      if (index % 4 === 0) await nextTurn();
    }
    await nextTurn();
  }
}

const request = requestBlock(
  'POST',
  '/a',
  { scheme: 'https', authority: 'a' },
  { 'content-length': '8', te: 'trailers' },
);

export function hpack(): Target {
  // The requests of RFC 7541, appendices C.3 and C.4.
  const examples = [
    '828684410f7777772e6578616d706c652e636f6d',
    '828684418cf1e3c2e5f23a6ba0ab90f4ff828684be5886a8eb10649cbf',
  ];
  return {
    seeds: [request, responseBlock(200, { a: ['b', 'c'] }), ...examples.map(fromHex)],
    tokens: ['20', '3fe11f', 'be', 'ff7f', 'ffffffff7f', '4001610162', '0081ff', '7f', '80'].map(fromHex),
    run(input) {
      const decoder = new HeaderDecoder();
      try {
        // Twice, because the dynamic table carries over.
        decoder.decode(input);
        const bytes = decoder.decode(input).reduce((sum, { name, value }) => sum + name.length + value.length, 0);
        assert.ok(bytes <= headerBytesMaxDefault, 'decoded more than the limit');
        return 'decoded';
      } catch (err) {
        return rejection(err, Http2Error);
      }
    },
  };
}

function frames(write: (out: FrameWriter) => void): Buffer {
  const out = new FrameWriter();
  write(out);
  return Buffer.concat(out.take());
}

const emptySettings = frames((out) => out.frame(frameTypes.settings, flags.none, 0, Buffer.alloc(0)));

/** Single frames that either side may send. `block` is the header block of that side. */
function http2Frames(block: Buffer): readonly Buffer[] {
  const message = fromHex('0000000003616263');
  const onStream = (id: number): readonly ((out: FrameWriter) => void)[] => [
    (out) => out.headers(flags.none, id, block, 16_384),
    (out) => out.headers(flags.endStream, id, block, 16),
    (out) => out.frame(frameTypes.headers, 0x2c, id, Buffer.concat([fromHex('010000000010'), block, fromHex('00')])),
    (out) => out.frame(frameTypes.data, flags.none, id, message),
    (out) => out.frame(frameTypes.data, flags.endStream | flags.padded, id, Buffer.concat([fromHex('00'), message])),
    // One byte of a body, and a frame of an unknown type that fills the rest of the network buffer.
    (out) => {
      out.frame(frameTypes.data, flags.none, id, fromHex('00'));
      out.frame(0xf0, flags.none, 0, Buffer.alloc(2000, 0xff));
    },
    (out) => out.frame(frameTypes.priority, flags.none, id, fromHex('0000000010')),
    (out) => out.number(frameTypes.resetStream, id, 8),
    (out) => out.number(frameTypes.windowUpdate, id, 2 ** 30),
  ];
  const settings = Object.values(settingIds).flatMap((id) =>
    [0, 20_000].map((value) => settingsPayload([[id, value]])),
  );
  return [
    ...[1, 3, 5].flatMap(onStream).map(frames),
    ...settings.map((payload) => frames((out) => out.frame(frameTypes.settings, flags.none, 0, payload))),
    frames((out) => out.frame(frameTypes.ping, flags.none, 0, Buffer.alloc(8))),
    frames((out) => out.number(frameTypes.windowUpdate, 0, 1000)),
    frames((out) => out.goAway(1, 0, 'bye')),
  ];
}

/** Mutation that adds whole frames reaches the state machine behind the frame parser. */
function framed(parts: readonly Buffer[]): Pick<Target, 'seeds' | 'tokens' | 'mutate'> {
  return {
    seeds: [...parts, Buffer.concat(parts.slice(0, 5))],
    tokens: parts,
    mutate: (input, random) =>
      Buffer.concat(random.next() < 0.5 ? [input, pick(parts, random)] : [pick(parts, random), input]),
  };
}

export function http2Server(): Target {
  const writer = new FrameWriter();
  return {
    ...framed(http2Frames(request)),
    async run(input) {
      const socket = new Socket();
      let [opened, closed] = [0, 0];
      new ServerConnection(socket, {
        clock: new VirtualClock(),
        writer,
        streamsMax: 2,
        keepAlive: undefined,
        closed: () => undefined,
        open(stream) {
          opened++;
          const messages = new MessageReader(1024);
          stream.listen({
            data(bytes) {
              assertCompact(bytes);
              stream.consumed(bytes.length);
              if (messages.push(bytes, () => undefined) !== undefined) stream.reset('cancel');
            },
            end() {
              stream.respond(responseBlock(200, {}));
              stream.write(Buffer.alloc(30_000));
              stream.end();
            },
            closed: () => closed++,
          });
        },
      });
      await socket.receive(Buffer.concat([clientPreface, emptySettings, input]));
      const outcome = socket.writableEnded ? socket.lastWrite.subarray(-40).toString() : 'open';
      socket.destroy();
      await socket.whenClosed;
      assert.equal(closed, opened, 'every stream must close exactly once');
      return outcome;
    },
  };
}

class CountedCall extends ClientStream {
  ends = 0;
  takeHeaders(): void {}
  takeData(): void {}
  takeEnd(): void {
    this.ends++;
  }
  fail(): void {
    this.ends++;
  }
}

export function http2Client(): Target {
  return {
    ...framed(http2Frames(responseBlock(200, { 'grpc-status': '0' }))),
    async run(input) {
      const socket = new Socket();
      let outcome = 'open';
      const connection = new ClientConnection(socket, { onEnd: (reason) => (outcome = reason) });
      const calls = [0, 8, 70_000].map((bytes) => new CountedCall(request, Buffer.alloc(bytes)));
      for (const call of calls) connection.open(call);
      await nextTurn();
      await socket.receive(Buffer.concat([emptySettings, input]));
      socket.destroy();
      await socket.whenClosed;
      assert.deepEqual(
        calls.map(({ ends }) => ends),
        [1, 1, 1],
        'every call must end exactly once',
      );
      return outcome;
    },
  };
}

export function spdy(): Target {
  const headers = new spdyFrames.HeaderBlockWriter();
  const compressedZeros = deflateSync(Buffer.alloc(4 << 20), { finishFlush: constants.Z_SYNC_FLUSH });
  return {
    ...framed([
      spdyFrames.encodeSynStream(1, headers.write({ streamtype: 'error' })),
      spdyFrames.encodeSynStream(3, headers.write({ streamtype: 'stdin' })),
      spdyFrames.encodeData(3, Buffer.from('input'), false),
      spdyFrames.encodeData(1, Buffer.alloc(0), true),
      spdyFrames.encodeRstStream(3, 5),
      Buffer.concat([1, 7].map((id) => spdyFrames.encodeData(id, Buffer.alloc(id === 1 ? 1 : 2000, 0xff), false))),
      spdyFrames.encodeSynStream(1, headers.write({ streamtype: 'stdout' })),
      spdyFrames.encodeSynStream(5, compressedZeros),
      spdyFrames.encodeSynReply(1, headers.write({})),
      spdyFrames.encodePing(1),
      spdyFrames.encodePing(2),
      spdyFrames.encodeGoAway(1),
    ]),
    async run(input) {
      const clientSocket = new Socket();
      let clientEnds = 0;
      const received: Buffer[] = [];
      const client = new SpdyClient(clientSocket, Buffer.alloc(0), () => undefined);
      client.open({ streamtype: 'stdout' }, { onData: (bytes) => received.push(bytes), onEnd: () => clientEnds++ });
      await clientSocket.receive(input);
      clientSocket.destroy();
      await clientSocket.whenClosed;
      assert.equal(clientEnds, 1, 'a stream of the client must end exactly once');

      const socket = new Socket();
      const streams: Duplex[] = [];
      const server = new SpdyServer(socket, Buffer.alloc(0), (stream) =>
        streams.push(stream.on('data', (bytes: Buffer) => received.push(bytes))),
      );
      await socket.receive(input);
      // Header blocks are decompressed in another thread.
      for (let turn = 0; turn < 20 && !socket.destroyed; turn++) await nextTurn();
      const failure = socket.errored;
      socket.destroy();
      await server.closed;
      await nextTurn();
      received.forEach(assertCompact);
      const isOver = (stream: Duplex): boolean => stream.readableEnded || stream.destroyed;
      assert.ok(streams.every(isOver), 'a stream of the server outlived its connection');
      return failure === null ? 'open' : rejection(failure, SpdyError);
    },
  };
}
