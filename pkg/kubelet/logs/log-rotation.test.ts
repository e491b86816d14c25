import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { VirtualClock } from '../../base/clock.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { PodRuntimeState, RuntimeContainer } from '../pod/runtime-state.ts';
import { rotateLogs } from './log-rotation.ts';

let directory: string;
let log: string;
beforeEach(() => {
  directory = temporaryDirectory('rotation-');
  log = path.join(directory, '0.log');
});

const state = (over: Partial<RuntimeContainer> = {}): PodRuntimeState => ({
  uid: 'u',
  name: 'p',
  namespace: 'n',
  sandboxes: [],
  containers: [{ id: 'c', name: 'c', state: 'CONTAINER_RUNNING', logPath: log, ...over } as RuntimeContainer],
});
const body = Array.from({ length: 40_000 }, (_, i) => String(i)).join(' ');
const limits = { containerLogMaxBytes: 10, containerLogMaxFiles: 3 };

async function rotate(
  second: number,
  reopen: () => Promise<void> = async () => Promise.resolve(writeFileSync(log, '')),
): Promise<void> {
  const clock = Object.assign(new VirtualClock(), { nowMs: () => Date.parse(`2026-11-20T14:00:0${second}Z`) });
  await rotateLogs([state()], limits, { clock, cri: { reopenContainerLog: reopen } });
}

test('a long log is rotated, the previous one is compressed, and the oldest is removed', async () => {
  for (const second of [1, 2, 3]) {
    writeFileSync(log, `content of ${second} ${body}`);
    await rotate(second);
  }
  expect(readdirSync(directory).sort()).toEqual(['0.log', '0.log.20261120-140002.gz', '0.log.20261120-140003']);
  expect(gunzipSync(readFileSync(`${log}.20261120-140002.gz`)).toString()).toBe(`content of 2 ${body}`);
  expect(readFileSync(`${log}.20261120-140003`, 'utf8')).toBe(`content of 3 ${body}`);
});

test('a short log is kept, and so is one that the runtime cannot reopen', async () => {
  writeFileSync(log, 'short');
  await rotate(1);
  expect(readdirSync(directory)).toEqual(['0.log']);
  writeFileSync(log, 'long enough to go');
  await expect(rotate(2, async () => Promise.reject(new Error('away')))).rejects.toThrow('away');
  expect(readFileSync(log, 'utf8')).toBe('long enough to go');
});

test('leftovers of an interrupted compression are removed', async () => {
  writeFileSync(`${log}.20261120-135959.tmp`, 'half');
  writeFileSync(log, 'long enough to go');
  await rotate(1);
  expect(existsSync(`${log}.20261120-135959.tmp`)).toBe(false);
});

test('a log duplicated by an interrupted compression counts once', async () => {
  for (const name of ['20261120-135958.gz', '20261120-135959', '20261120-135959.gz'])
    writeFileSync(`${log}.${name}`, name);
  writeFileSync(log, 'long enough to go');
  await rotate(1);
  expect(readdirSync(directory).sort()).toEqual(['0.log', '0.log.20261120-135959.gz', '0.log.20261120-140001']);
});
