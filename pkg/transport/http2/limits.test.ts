import { Duplex } from 'node:stream';
import { VirtualClock } from '../../base/clock.ts';
import { clientPreface, flags, FrameWriter, frameTypes } from './frames.ts';
import { requestBlock } from './header-encoder.ts';
import { ServerConnection, type Http2Options } from './server-connection.ts';
import type { ServerStream } from './server-stream.ts';
import { ResponseBufferLimit } from './response-buffer-limit.ts';

/** A server connection with a scripted client and a manual clock. */
class Rig {
  readonly clock = new VirtualClock();
  readonly streams: ServerStream[] = [];
  readonly cancelled: number[] = [];
  /** Types of the frames that the server has sent. */
  sent: number[] = [];
  /** The callback that resumes the socket, set while the client does not read. */
  taken: (() => void) | undefined;
  reads = true;
  readonly socket = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) => {
      for (let at = 0; at + 9 <= chunk.length; at += 9 + chunk.readUIntBE(at, 3))
        this.sent.push(chunk[at + 3] as number);
      if (this.reads) done();
      else this.taken = done;
    },
  });
  constructor(options: Partial<Http2Options> = {}) {
    new ServerConnection(this.socket, {
      clock: this.clock,
      writer: new FrameWriter(),
      streamsMax: 100,
      keepAlive: undefined,
      idleMs: 90_000,
      open: (stream) => {
        this.streams.push(stream);
        stream.listen({
          data: () => undefined,
          end: () => undefined,
          closed: () => this.cancelled.push(stream.id),
        });
      },
      closed: () => undefined,
      ...options,
    });
  }
  say(...frames: readonly ((out: FrameWriter) => void)[]): void {
    const out = new FrameWriter();
    for (const write of frames) write(out);
    for (const piece of out.take()) this.socket.emit('data', piece);
  }
  greet(streamWindow = 65_535): void {
    this.socket.emit('data', clientPreface);
    const window = Buffer.from([0, 4, 0, 0, 0, 0]);
    window.writeUInt32BE(streamWindow, 2);
    this.say((out) => out.frame(frameTypes.settings, flags.none, 0, window));
  }
  openStream(id: number): ServerStream {
    const block = requestBlock('GET', '/', { scheme: 'https', authority: 'a' }, {});
    this.say((out) => out.headers(flags.endStream, id, block, 16_384));
    return this.streams.at(-1) as ServerStream;
  }
  grant(id: number, bytes: number): void {
    this.say((out) => out.number(frameTypes.windowUpdate, id, bytes));
  }
  /** Advances time while the client keeps reading. */
  async wait(seconds: number): Promise<void> {
    await this.clock.advanceAsync(seconds * 1000);
  }
}
const response = Buffer.alloc(100_000);

describe('idle clients', () => {
  test('disconnects a client that never sends its preface', async () => {
    const rig = new Rig();
    await rig.wait(9);
    expect(rig.socket.destroyed).toBe(false);
    await rig.wait(12);
    expect(rig.socket.destroyed).toBe(true);
  });

  test('sends GOAWAY to a client without requests after 90 seconds, and disconnects it if it stays', async () => {
    const rig = new Rig();
    rig.greet();
    rig.openStream(1).end();
    await rig.wait(85);
    expect(rig.sent).not.toContain(frameTypes.goAway);
    await rig.wait(20);
    expect(rig.sent).toContain(frameTypes.goAway);
    await rig.wait(30);
    expect(rig.socket.destroyed).toBe(true);
  });

  test('keeps a client with an idle watch', async () => {
    const rig = new Rig();
    rig.greet();
    rig.openStream(1).write(Buffer.from('event'));
    await rig.wait(24 * 3600);
    expect([rig.socket.destroyed, rig.cancelled, rig.clock.pendingTimers]).toEqual([false, [], 0]);
  });

  test('disconnects a client that stalls in a header block, even with an open watch', async () => {
    const rig = new Rig();
    rig.greet();
    rig.openStream(1).write(Buffer.from('event'));
    rig.say((out) => out.frame(frameTypes.headers, flags.none, 3, Buffer.from([0x82])));
    await rig.wait(60);
    expect(rig.socket.destroyed).toBe(true);
  });
});

describe('unread responses', () => {
  test('drops an unread response after a minute, and keeps a watch on the same connection', async () => {
    const rig = new Rig();
    rig.greet(0);
    const watch = rig.openStream(1);
    rig.grant(1, 1000);
    rig.openStream(3).write(response);
    rig.streams[1]?.end();
    await rig.wait(55);
    expect(rig.cancelled).toEqual([]);
    await rig.wait(30);
    watch.write(Buffer.from('event'));
    await rig.wait(60);
    expect([rig.cancelled, rig.socket.destroyed]).toEqual([[3], false]);
    expect(rig.sent.slice(-3)).toEqual([frameTypes.goAway, frameTypes.resetStream, frameTypes.data]);
  });

  test('keeps a response that is read slowly', async () => {
    const rig = new Rig();
    rig.greet(0);
    const stream = rig.openStream(1);
    stream.write(response);
    stream.end();
    for (let taken = 0; taken < response.length; taken += 1000) {
      await rig.wait(45);
      rig.grant(1, 1000);
      rig.grant(0, 1000);
    }
    await rig.wait(0);
    expect([rig.cancelled, rig.sent.includes(frameTypes.resetStream)]).toEqual([[1], false]);
  });

  test('disconnects a client that does not read its socket, and buffers at most 128 KiB there', async () => {
    const rig = new Rig();
    rig.greet(2 ** 30);
    rig.grant(0, 2 ** 30);
    await rig.wait(0);
    rig.reads = false;
    for (const id of [1, 3, 5]) {
      const stream = rig.openStream(id);
      stream.write(response);
      stream.end();
    }
    await rig.wait(1);
    expect(rig.socket.writableLength).toBeLessThan(160 * 1024);
    await rig.wait(180);
    expect(rig.socket.destroyed).toBe(true);
  });

  test('disconnects a client that keeps requesting empty responses without reading', async () => {
    const rig = new Rig({ streamsMax: 10 });
    rig.greet();
    await rig.wait(0);
    rig.reads = false;
    const block = requestBlock('HEAD', '/', { scheme: 'https', authority: 'a' }, {});
    for (let id = 1; id < 60_000 && !rig.socket.writableEnded; id += 100) {
      rig.say((out) => {
        for (let i = 0; i < 100; i += 2) out.headers(flags.endStream, id + i, block, 16_384);
      });
      for (const stream of rig.streams.splice(0)) stream.end();
      await new Promise(setImmediate);
    }
    expect(rig.socket.writableEnded).toBe(true);
  });

  test("above the server's limit, drops the longest-stalled client first", async () => {
    const untaken = new ResponseBufferLimit(250_000);
    const [stalled, reading, late] = [new Rig({ untaken }), new Rig({ untaken }), new Rig({ untaken })];
    for (const rig of [reading, stalled, late]) {
      rig.greet(0);
      const stream = rig.openStream(1);
      stream.write(response);
      stream.end();
      await rig.wait(1);
      reading.grant(1, 1000);
      await rig.wait(1);
    }
    expect([stalled, reading, late].map(({ socket }) => socket.destroyed)).toEqual([true, false, false]);
    expect(untaken.bytes).toBe(2 * response.length - 3000);
    for (const { socket } of [reading, late]) socket.destroy();
    await late.wait(1);
    expect(untaken.bytes).toBe(0);
  });
});
