import { closeSync, openSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { Worker } from 'node:worker_threads';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { LogThread } from './log-thread.ts';

describe('the log thread', () => {
  let directory: string;
  let thread: LogThread;
  beforeEach(() => {
    directory = temporaryDirectory('log-thread-');
    thread = new LogThread();
  });
  afterEach(async () => {
    await thread.close();
  });

  test('writes at the given offsets in call order', async () => {
    const file = path.join(directory, 'log');
    const fd = openSync(file, 'w+');
    const large = Buffer.alloc(1_300_000, 'l');
    await Promise.all([
      thread.write(fd, Buffer.from('first'), 0, true),
      thread.write(fd, large, 5, true),
      thread.write(fd, Buffer.from('FI'), 0, false),
      thread.write(fd, Buffer.alloc(0), 0, true),
    ]);
    closeSync(fd);
    expect(readFileSync(file).equals(Buffer.concat([Buffer.from('FIrst'), large]))).toBe(true);
  });

  test('a failed write is reported, and later ones continue', async () => {
    const file = path.join(directory, 'log');
    const fd = openSync(file, 'w+');
    const readOnly = openSync(file, 'r');
    const failing = thread.write(readOnly, Buffer.from('x'), 0, true);
    const good = thread.write(fd, Buffer.from('y'), 0, true);
    await expect(failing).rejects.toMatchObject({ code: 'EBADF' });
    await good;
    expect(readFileSync(file, 'utf8')).toBe('y');
    closeSync(fd);
    closeSync(readOnly);
  });

  test('the response to another write acknowledges nothing, and ends the log', async () => {
    const fd = openSync(path.join(directory, 'log'), 'w+');
    const postMessage = jest.spyOn(Worker.prototype, 'postMessage').mockImplementationOnce(() => undefined);
    const skipped = thread.write(fd, Buffer.from('x'), 0, true);
    const next = thread.write(fd, Buffer.from('y'), 1, true);
    postMessage.mockRestore();
    const outcomes = await Promise.allSettled([skipped, next]);
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
    await expect(thread.write(fd, Buffer.from('z'), 2, true)).rejects.toThrow('responded to write 2');
    closeSync(fd);
  });

  test('ends while idle, and accepts no more writes', async () => {
    const fd = openSync(path.join(directory, 'log'), 'w+');
    await thread.write(fd, Buffer.from('x'), 0, true);
    await thread.close();
    await expect(thread.write(fd, Buffer.from('y'), 1, true)).rejects.toThrow('closed');
    closeSync(fd);
  });
});
