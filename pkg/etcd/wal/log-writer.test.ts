import fs, { closeSync, openSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { Worker } from 'node:worker_threads';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { LogThread } from './log-thread.ts';
import { LogWriter } from './log-writer.ts';

describe('the log writer', () => {
  let directory: string;
  let fd: number;
  let nowMs: number;
  let writer: LogWriter;
  let isAlone: boolean;
  /** How long the disk takes when the thread writes. */
  let threadMs: number;
  /** How long the threads wait for a CPU. */
  let wakeMs: number;
  let byThread: jest.SpyInstance;
  beforeEach(() => {
    directory = temporaryDirectory('log-writer-');
    fd = openSync(path.join(directory, 'log'), 'w+');
    nowMs = 0;
    threadMs = 0;
    wakeMs = 0;
    isAlone = true;
    writer = new LogWriter(
      () => nowMs,
      () => isAlone,
    );
    const { write } = LogThread.prototype;
    byThread = jest.spyOn(LogThread.prototype, 'write').mockImplementation(async function (this: LogThread, ...args) {
      await write.apply(this, args);
      nowMs += wakeMs;
      return threadMs;
    });
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    await writer.close();
    closeSync(fd);
  });
  async function write(times: number, bytes = 100): Promise<number> {
    const before = byThread.mock.calls.length;
    for (let i = 0; i < times; i++) await writer.write(fd, Buffer.alloc(bytes, 'x'), i * bytes, true);
    return byThread.mock.calls.length - before;
  }

  test('writes on the main thread only after the disk was fast for a while', async () => {
    expect(await write(60)).toBe(50);
    expect(await write(10)).toBe(0);
    expect(await write(3, 100_000)).toBe(0);
    expect(await write(3, 200_000)).toBe(3);
    expect(readFileSync(path.join(directory, 'log'), 'utf8')).toBe('x'.repeat(600_000));
  });

  test.each([
    { alone: true, ends: 1 },
    { alone: false, ends: 0 },
  ])('ends the unused thread $ends times if alone is $alone, and goes on writing', async ({ alone, ends }) => {
    isAlone = alone;
    const terminate = jest.spyOn(Worker.prototype, 'terminate');
    await write(60);
    expect(terminate).not.toHaveBeenCalled();
    nowMs += 21_000;
    await write(2);
    expect(terminate).toHaveBeenCalledTimes(ends);
    await Promise.all(terminate.mock.results.map(({ value }) => value));
    expect(await write(2, 200_000)).toBe(2);
    expect(readFileSync(path.join(directory, 'log'), 'utf8')).toBe('x'.repeat(400_000));
  });

  test('returns to the log thread after a stall, for a time that depends on the stall, and while the disk is slow', async () => {
    const stall = (ms: number): void => {
      jest.spyOn(fs, 'fdatasyncSync').mockImplementationOnce(() => {
        nowMs += ms;
      });
    };
    await write(100);
    stall(20);
    expect(await write(10)).toBe(0);
    stall(100);
    expect(await write(1)).toBe(0);
    expect(await write(100)).toBe(20);
    stall(1000);
    expect(await write(1)).toBe(0);
    expect(await write(100)).toBe(54);
    stall(1000);
    expect(await write(1)).toBe(0);
    threadMs = 3;
    expect(await write(100)).toBe(100);
  });

  test('in a cluster, one slow write moves writes to the log thread for ten seconds', async () => {
    await write(100);
    isAlone = false;
    expect(await write(10)).toBe(0);
    expect(await write(3, 5000)).toBe(3);
    jest.spyOn(fs, 'fdatasyncSync').mockImplementationOnce(() => {
      nowMs += 25;
    });
    await write(1);
    expect(await write(60)).toBe(60);
    isAlone = true;
    expect(await write(10)).toBe(0);
    isAlone = false;
    nowMs += 10_000;
    expect(await write(10)).toBe(0);
  });

  test('a busy host is not mistaken for a slow disk', async () => {
    wakeMs = 30;
    expect(await write(60)).toBe(50);
  });

  test('reports errors from both threads', async () => {
    const readOnly = openSync(path.join(directory, 'log'), 'r');
    await expect(writer.write(readOnly, Buffer.from('x'), 0, true)).rejects.toMatchObject({ code: 'EBADF' });
    await write(60);
    expect(() => writer.write(readOnly, Buffer.from('x'), 0, true)).toThrow(expect.objectContaining({ code: 'EBADF' }));
    closeSync(readOnly);
  });
});
