import { expect, test } from '@jest/globals';
import { JoinedWrites } from './joined-writes.ts';

const nextTick = (): Promise<void> =>
  new Promise((resolve) => {
    process.nextTick(resolve);
  });

/** A client that accepts all writes until `full` is called, and then none until `drain` is called. */
function client(): {
  readonly got: string[];
  readonly writes: JoinedWrites;
  readonly full: () => void;
  readonly drain: () => void;
} {
  const got: string[] = [];
  let drained: Promise<void> | undefined;
  let drain = (): void => undefined;
  const writes = new JoinedWrites((chunk) => {
    got.push(chunk.toString());
    return drained;
  });
  const full = (): void => {
    drained = new Promise((resolve) => {
      drain = () => {
        drained = undefined;
        resolve();
      };
    });
  };
  return { got, writes, full, drain: () => drain() };
}

test('frames of one turn are sent together and in order, separately for each client', async () => {
  const [a, b, c] = [client(), client(), client()];
  const frames = ['1', '2', '3'].map((text) => Buffer.from(text));
  for (const frame of frames) {
    expect(a.writes.write(frame)).toBeUndefined();
    void b.writes.write(frame);
  }
  for (const frame of [...frames].reverse()) void c.writes.write(frame);
  expect(a.got).toEqual([]);
  await nextTick();
  expect([a.got, b.got, c.got]).toEqual([['123'], ['123'], ['321']]);
  void a.writes.write(Buffer.from('4'));
  await nextTick();
  expect(a.got).toEqual(['123', '4']);
});

test('a writer waits as long as its client cannot receive more', async () => {
  const { got, writes, full, drain } = client();
  full();
  expect(writes.write(Buffer.from('1'))).toBeUndefined();
  await nextTick();
  const drained = writes.write(Buffer.from('2'));
  expect(drained).toBeInstanceOf(Promise);
  drain();
  await drained;
  expect(writes.write(Buffer.from('3'))).toBeUndefined();
  await nextTick();
  expect(got.join('')).toBe('123');
});

test('a large batch is flushed before the turn ends, and the writer gets backpressure', async () => {
  const { got, writes, full } = client();
  full();
  let written = 0;
  while (writes.write(Buffer.alloc(1000, 'x')) === undefined) written++;
  expect(written).toBeLessThan(100);
  expect(got).toHaveLength(1);
});

test('pending frames are flushed before the stream ends', async () => {
  const { got, writes } = client();
  void writes.write(Buffer.from('last'));
  writes.flush();
  expect(got).toEqual(['last']);
  await nextTick();
  expect(got).toEqual(['last']);
});
