import { bodyBytesMax, readBody, scheduleBody } from './read-body.ts';

/** Schedules bodies of this size concurrently, and returns how many start in each turn of the event loop. */
async function turnsOf(count: number, bytes: number): Promise<readonly number[]> {
  // Wait until the previous burst has drained.
  for (let n = 0; n < 3; n++) await new Promise(setImmediate);
  const begun: { readonly n: number; readonly turn: number }[] = [];
  let turn = 0;
  const next = (): void => {
    turn++;
    if (begun.length < count) setImmediate(next);
  };
  setImmediate(next);
  for (let n = 0; n < count; n++) scheduleBody(() => begun.push({ n, turn }), bytes);
  while (begun.length < count) await new Promise(setImmediate);
  expect(begun.map(({ n }) => n)).toEqual(Array.from({ length: count }, (_, n) => n));
  return Array.from({ length: turn + 1 }, (_, at) => begun.filter((one) => one.turn === at).length);
}

test('a burst of bodies is spread over turns of the event loop, in order', async () => {
  expect(Math.max(...(await turnsOf(40, 500)))).toBeLessThanOrEqual(6);
});

test('a large body gets its own event loop turn', async () => {
  expect(Math.max(...(await turnsOf(5, 100_000)))).toBe(1);
});

/** Sends 1 MiB chunks, and records how many were read and whether the reader stopped early. */
class Upload implements AsyncIterable<Uint8Array> {
  readonly #pieces: number;
  taken = 0;
  wasLeft = false;
  constructor(pieces: number) {
    this.#pieces = pieces;
  }
  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    const piece = new Uint8Array(2 ** 20);
    this.wasLeft = true;
    for (; this.taken < this.#pieces; this.taken++) yield piece;
    this.wasLeft = false;
  }
}

test('a body is read whole, up to the limit', async () => {
  expect(await readBody(new Upload(3), undefined)).toHaveLength(bodyBytesMax);
});

test.each([
  ['longer than the limit', 4, undefined],
  ['announced to be', 1, String(bodyBytesMax + 1)],
])('a body that is %s is rejected after it ends', async (_, pieces, announced) => {
  const upload = new Upload(pieces);
  await expect(readBody(upload, announced)).rejects.toMatchObject({ status: 413 });
  expect(upload).toMatchObject({ taken: pieces, wasLeft: false });
});

test('an endless body is abandoned', async () => {
  const upload = new Upload(1000);
  await expect(readBody(upload, undefined)).rejects.toMatchObject({ status: 413 });
  expect(upload).toMatchObject({ taken: 64, wasLeft: true });
});

test('a disconnect before the end of the body is a bad request', async () => {
  async function* broken(): AsyncGenerator<Uint8Array> {
    yield new Uint8Array(1);
    throw new Error('aborted');
  }
  await expect(readBody(broken(), undefined)).rejects.toMatchObject({ status: 400, message: 'unexpected EOF' });
});
