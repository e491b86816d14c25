import { appendFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { LogSource } from './log-changes.ts';
import { lastLines, type LogOptions, readLog } from './log-reader.ts';

let directory: string;
let file: string;
beforeEach(() => {
  directory = temporaryDirectory('log-');
  file = path.join(directory, '0.log');
});

const at = (second: number): string => `2026-11-20T14:00:${String(second).padStart(2, '0')}.000000000Z`;

async function read(options: Partial<LogOptions>): Promise<string> {
  const parts: Buffer[] = [];
  const all = { follow: false, timestamps: false, ...options };
  for await (const { bytes } of readLog(
    file,
    all,
    { clock: new VirtualClock(), running: () => false },
    new AbortController().signal,
  ))
    parts.push(bytes);
  return Buffer.concat(parts).toString();
}

describe('readLog', () => {
  beforeEach(() =>
    writeFileSync(
      file,
      `${at(1)} stdout F one\n${at(2)} stderr F two\n${at(3)} stdout P par\n${at(3)} stdout F tial\n${at(4)} stdout F \n`,
    ),
  );

  test('joins partial records and keeps empty lines', async () => expect(await read({})).toBe('one\ntwo\npartial\n\n'));
  test('timestamps are only at the start of a line', async () =>
    expect(await read({ timestamps: true, tailLines: 3 })).toBe(`${at(3)} partial\n${at(4)} \n`));
  test('tail counts from the end', async () => expect(await read({ tailLines: 1 })).toBe('\n'));
  test('tail 0 shows nothing', async () => expect(await read({ tailLines: 0 })).toBe(''));
  test('since', async () => expect(await read({ sinceMs: Date.parse('2026-11-20T14:00:03Z') })).toBe('partial\n\n'));
  test('limitBytes cuts in the middle of a line', async () => expect(await read({ limitBytes: 5 })).toBe('one\nt'));
  test('one stream', async () => expect(await read({ stream: 'stderr' })).toBe('two\n'));
});

test('tail returns no more lines than requested while the container writes', async () => {
  writeFileSync(file, `${at(1)} stdout F one\n${at(2)} stdout F two\n`);
  const options = { follow: false, timestamps: false, tailLines: 2 };
  const deps = { clock: new VirtualClock(), running: () => true };
  const lines: string[] = [];
  for await (const { bytes } of readLog(file, options, deps, new AbortController().signal)) {
    lines.push(bytes.toString());
    appendFileSync(file, `${at(3)} stdout F later\n`);
  }
  expect(lines.join('')).toBe('one\ntwo\n');
});

test('follow continues after a rotation and ends after the container', async () => {
  writeFileSync(file, `${at(1)} stdout F one\n`);
  let running = true;
  const log = readLog(
    file,
    { follow: true, timestamps: false },
    {
      clock: {
        nowMs: () => 0,
        monotonicMs: () => 0,
        after: (_, fire) => {
          setImmediate(fire);
          return { cancel: () => undefined };
        },
      },
      running: () => running,
    },
    new AbortController().signal,
  );
  expect((await log.next()).value?.bytes.toString()).toBe('one\n');
  appendFileSync(file, `${at(2)} stdout F two\n`);
  expect((await log.next()).value?.bytes.toString()).toBe('two\n');
  renameSync(file, `${file}.1`);
  writeFileSync(file, `${at(3)} stdout F three\n`);
  expect((await log.next()).value?.bytes.toString()).toBe('three\n');
  running = false;
  expect((await log.next()).done).toBe(true);
});

test('a follower is woken by a write, a rotation and the end of its container, without a timer', async () => {
  writeFileSync(file, '');
  let isRunning = true;
  let onChange = (): void => undefined;
  let onIdle = (): void => undefined;
  const source: LogSource = {
    clock: new VirtualClock(),
    running: () => {
      setImmediate(onIdle);
      return isRunning;
    },
    watchRunning: (listener) => {
      onChange = listener;
      return jest.fn();
    },
  };
  const log = readLog(file, { follow: true, timestamps: false }, source, new AbortController().signal);
  const nextAfter = async (change: () => void): Promise<string | undefined> => {
    const next = log.next();
    await new Promise<void>((resolve) => (onIdle = resolve));
    change();
    return (await next).value?.bytes.toString();
  };
  expect(await nextAfter(() => appendFileSync(file, `${at(1)} stdout F one\n`))).toBe('one\n');
  renameSync(file, `${file}.1`);
  expect(await nextAfter(() => writeFileSync(file, `${at(2)} stdout F two\n`))).toBe('two\n');
  const stop = (): void => {
    isRunning = false;
    onChange();
  };
  expect(await nextAfter(stop)).toBeUndefined();
});

test('since compares each line, whatever its zone, its order and its fraction are', async () => {
  const lines = [
    `${at(1)} stdout F old`,
    `${at(1)} stdout F old`,
    '2026-11-20T14:00:01.000000000-01:00 stdout F west',
    '2026-11-20T15:00:02.000000000+01:00 stdout F east',
    '2026-11-20T14:00:03.499Z stdout F before',
    '2026-11-20T14:00:03.5Z stdout F after',
    `${at(2)} stderr F late`,
    `${at(2)} stdout P old half`,
    `${at(4)} stdout F new half`,
  ];
  writeFileSync(file, lines.map((line) => `${line}\n`).join(''));
  const sinceMs = Date.parse('2026-11-20T14:00:03.5Z');
  expect(await read({ sinceMs })).toBe('west\nafter\nnew half\n');
  expect(await read({ sinceMs, tailLines: 3, timestamps: true })).toBe('new half\n');
});

test("reads Docker's format, and skips damaged lines", async () => {
  const line = (log: string, stream = 'stdout'): string => JSON.stringify({ log, stream, time: at(1) });
  writeFileSync(file, [line('one\n'), '{', 'null', line('other\n', 'stdin'), line('unfinished')].join('\n'));
  expect(await read({})).toBe('one\nunfinished');
});

test('the end of a log is limited by lines and by bytes, and is empty without a file', async () => {
  expect(await lastLines(file, 2, 100)).toBe('');
  writeFileSync(file, ['one', 'two', 'three'].map((word) => `${at(1)} stdout F ${word}\n`).join(''));
  expect(await lastLines(file, 2, 100)).toBe('two\nthree\n');
  expect(await lastLines(file, 2, 4)).toBe('ree\n');
});

test('a tail can be longer than one read', async () => {
  const lines = Array.from({ length: 200 }, (_, index) => `${String(index).padEnd(1000)}\n`);
  writeFileSync(file, lines.map((line) => `${at(1)} stdout F ${line}`).join(''));
  expect(await read({ tailLines: 100 })).toBe(lines.slice(100).join(''));
});
