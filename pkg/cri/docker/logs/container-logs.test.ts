import { existsSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { VirtualClock } from '../../../base/clock.ts';
import { type Logger, silentLogger } from '../../../base/log.ts';
import { linux, testWith } from '../../../base/testing/host-features.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import type { Listed } from '../listing.ts';
import type { ContainerRecord } from '../record.ts';
import { ContainerLogs } from './container-logs.ts';

const directory = temporaryDirectory('container-logs-');

test('the file exists before the container has printed anything', async () => {
  const docker = { getContainer: () => ({ logs: () => Promise.reject({ statusCode: 404 }) }) } as unknown as Docker;
  const deps = { clock: new VirtualClock(), logger: silentLogger, signal: new AbortController().signal };
  const logs = new ContainerLogs(docker, deps);
  const record = { logPath: path.join(directory, 'new/0.log') } as ContainerRecord;
  await logs.follow({ id: 'c', record } as Listed<ContainerRecord>);
  expect(existsSync(record.logPath)).toBe(true);
  await logs.complete('c');
});

testWith(linux)('logs a full disk once, and retries every ten seconds', async () => {
  const logPath = path.join(directory, '0.log');
  // Writes to /dev/full fail like those to a full disk.
  symlinkSync('/dev/full', logPath);
  let requested = 0;
  const line = Buffer.from('2026-01-01T00:00:00.000000000Z hello\n');
  const docker = {
    getContainer: () => ({
      logs: () => {
        requested += 1;
        return Promise.resolve(Readable.from([line]));
      },
    }),
  } as unknown as Docker;
  const warnings: string[] = [];
  const logger = { warn: ({ cause }: { cause: string }) => warnings.push(cause) } as unknown as Logger;
  const [clock, stop] = [new VirtualClock(), new AbortController()];
  const logs = new ContainerLogs(docker, { clock, logger, signal: stop.signal });
  await logs.follow({ id: 'c', record: { logPath, tty: true } as ContainerRecord } as Listed<ContainerRecord>);
  for (const times of [1, 2, 3]) {
    while (requested < times || clock.pendingTimers === 0) await new Promise(setImmediate);
    clock.advance(9_999);
    expect(requested).toBe(times);
    clock.advance(1);
  }
  stop.abort();
  expect(warnings).toEqual([expect.stringContaining('ENOSPC')]);
});

test('logs an error from Docker once while it retries', async () => {
  let attempts = 0;
  const logsOf = (): Promise<never> => {
    attempts += 1;
    return Promise.reject(new Error('configured logging driver does not support reading'));
  };
  const docker = { getContainer: () => ({ logs: logsOf }) } as unknown as Docker;
  const warnings: unknown[] = [];
  const logger: Logger = { ...silentLogger, warn: (fields) => void warnings.push(fields) };
  const [clock, stop] = [new VirtualClock(), new AbortController()];
  const logs = new ContainerLogs(docker, { clock, logger, signal: stop.signal });
  const record = { logPath: path.join(directory, '1.log'), tty: true } as ContainerRecord;
  await logs.follow({ id: 'c', record } as Listed<ContainerRecord>);
  for (const times of [1, 2, 3]) {
    while (attempts < times || clock.pendingTimers === 0) await new Promise(setImmediate);
    clock.advance(250);
  }
  stop.abort();
  expect(warnings).toEqual([{ container: 'c', cause: 'configured logging driver does not support reading' }]);
});
