import { EventEmitter } from 'node:events';
import { inflateRawSync } from 'node:zlib';
import type { HttpResponse } from '../contracts/http.ts';
import { acceptsGzip } from './accept-encoding.ts';
import { writeSlices } from './write-response.ts';

class Response extends EventEmitter implements HttpResponse {
  statusCode = 0;
  readonly headersSent = false;
  writableEnded = false;
  destroyed = false;
  readonly headers: Record<string, unknown> = {};
  readonly chunks: Buffer[] = [];
  setHeader(name: string, value: unknown): void {
    this.headers[name] = value;
  }
  removeHeader(): void {}
  flushHeaders(): void {}
  write(chunk: Buffer): boolean {
    this.chunks.push(chunk);
    return true;
  }
  end(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.writableEnded = true;
  }
  destroy(): void {
    this.destroyed = true;
    this.emit('close');
  }
}

/** Decodes the one member of a gzip file (RFC 1952). Fails when anything follows it, as OkHttp does. */
function onlyMember(bytes: Buffer): string {
  expect([bytes[0], bytes[1], bytes[2], bytes[3]]).toEqual([0x1f, 0x8b, 8, 0]);
  const { buffer, engine } = inflateRawSync(bytes.subarray(10), { info: true }) as unknown as {
    readonly buffer: Buffer;
    readonly engine: { readonly bytesWritten: number };
  };
  const trailerBytes = 8;
  expect(10 + engine.bytesWritten + trailerBytes).toBe(bytes.length);
  expect(bytes.readUInt32LE(bytes.length - 4)).toBe(buffer.length);
  return buffer.toString();
}

const slices = Array.from({ length: 40 }, (_, i) => Buffer.from(`slice ${i} `.repeat(7000)));

test('a compressed list is one gzip stream', async () => {
  const response = new Response();
  await writeSlices(response, { status: 200, headers: {}, acceptEncoding: 'gzip' }, slices);
  expect(response.headers).toMatchObject({ 'content-encoding': 'gzip', vary: 'Accept-Encoding' });
  expect(onlyMember(Buffer.concat(response.chunks)) === Buffer.concat(slices).toString()).toBe(true);
});

test('each slice can be read when it arrives', async () => {
  const response = new Response();
  const read: number[] = [];
  const watched = function* (): Generator<Buffer> {
    for (const slice of slices) {
      const { length } = response.chunks;
      if (length > 0) read.push(length);
      yield slice;
    }
  };
  await writeSlices(response, { status: 200, headers: {}, acceptEncoding: 'gzip' }, watched());
  // The writer reads the second slice before sending the first, to know whether there is one.
  expect(read).toEqual(Array.from({ length: slices.length - 2 }, (_, i) => i + 2));
  const partly = inflateRawSync(Buffer.concat(response.chunks.slice(0, 3)).subarray(10), { finishFlush: 2 });
  expect(partly.toString()).toBe(Buffer.concat(slices.slice(0, 3)).toString());
});

test('a client disconnect stops the work', async () => {
  const response = new Response();
  const write = response.write.bind(response);
  response.write = (chunk): boolean => {
    if (response.chunks.length === 2) response.destroy();
    return write(chunk);
  };
  await writeSlices(response, { status: 200, headers: {}, acceptEncoding: 'gzip' }, slices);
  expect(response.chunks).toHaveLength(3);
});

test.each([
  [undefined, false],
  ['', false],
  ['gzip', true],
  ['x-gzip', true],
  ['deflate, GZIP;q=0.5', true],
  ['gzip;q=0', false],
  ['gzip; q=0.000, *', false],
  ['*', true],
  ['*;q=0', false],
  ['identity, *;q=0.1', true],
  ['deflate, br', false],
  ['not-gzip', false],
])('Accept-Encoding: %s', (header, accepted) => {
  expect(acceptsGzip(header)).toBe(accepted);
});
