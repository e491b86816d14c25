import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { PacedWriter } from './paced-writer.ts';

/** The backend accepts a batch of writes only when the test says so. */
function connect() {
  const batches: { readonly text: string; readonly accept: () => void }[] = [];
  const backend = new Duplex({
    read: () => undefined,
    writev: (chunks, accept) => batches.push({ text: chunks.map(({ chunk }) => String(chunk)).join(''), accept }),
  });
  const source = { isPaused: false, pause: () => (source.isPaused = true), resume: () => (source.isPaused = false) };
  return { batches, source, writer: new PacedWriter(backend, source) };
}

test('the messages of one turn are written together, in order', async () => {
  const { batches, source, writer } = connect();
  for (const text of ['header', 'data']) writer.write(Buffer.from(text));
  await nextTurn();
  expect(batches.map(({ text }) => text)).toEqual(['headerdata']);
  expect(source.isPaused).toBe(false);
});

test.each([
  [1, 2000],
  [600_000, 2],
])('messages of %d bytes pause the client until the backend has read them', async (bytes, count) => {
  const { batches, source, writer } = connect();
  for (let sent = 0; sent < count; sent++) writer.write(Buffer.alloc(bytes));
  await nextTurn();
  expect(source.isPaused).toBe(true);
  batches[0]?.accept();
  await nextTurn();
  expect(source.isPaused).toBe(false);
});
