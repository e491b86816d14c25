import { spawn } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { socketsIn } from '../../../pkg/base/files/socket-lock.ts';
import { silentLogger, type Logger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import { describeWith, linux } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { announce, lockDirectory, lockMember, type LockOptions } from '../../../pkg/etcd/directory-lock.ts';

const root = temporaryDirectory('etcd-lock-');

function optionsWith(warn: (message: string) => void = () => undefined, signal?: AbortSignal): LockOptions {
  return {
    clock: new SystemClock(),
    random: new SystemRandom(),
    logger: { ...silentLogger, warn: (_: object, message: string) => warn(message) } as Logger,
    signal: signal ?? new AbortController().signal,
  };
}
/**
 * Requests a lock that is held. Resolves with the pending lock, wrapped in an array, once it has logged that it is
 * waiting.
 */
async function waitFor(
  take: (options: LockOptions) => Promise<unknown>,
  signal?: AbortSignal,
): Promise<readonly [Promise<unknown>]> {
  let taken: Promise<unknown> = Promise.resolve();
  const printed = await new Promise<string>((resolve) => {
    taken = take(optionsWith(resolve, signal)).then((lock) => {
      resolve('the lock was free');
      return lock;
    });
  });
  expect(printed).toContain('is in use by another etcd process');
  return [taken];
}

describeWith(linux)('on Linux', () => {
  test('one process holds a directory, under any path; the next logs that it is waiting, and then acquires it', async () => {
    const data = path.join(root, 'new', 'data');
    const first = await lockDirectory('data-dir', data, optionsWith());
    const [second] = await waitFor((options) => lockDirectory('data-dir', path.join(data, '..', 'data'), options));
    await first?.release();
    await ((await second) as { release(): Promise<void> }).release();
    expect(readdirSync(data)).toEqual([]);
  });

  test('a waiter that is stopped acquires nothing and leaves nothing behind', async () => {
    const data = path.join(root, 'stopped');
    const first = await lockDirectory('data-dir', data, optionsWith());
    const stop = new AbortController();
    const [second] = await waitFor((options) => lockDirectory('data-dir', data, options), stop.signal);
    stop.abort();
    expect(await second).toBeUndefined();
    await first?.release();
    expect(readdirSync(data)).toEqual([]);
  });

  test('members with different data directories cannot share a log', async () => {
    const walDirectory = path.join(root, 'disk', 'wal');
    mkdirSync(walDirectory, { recursive: true, mode: 0o700 });
    const member = (name: string): { readonly dataDirectory: string; readonly walDirectory: string } => ({
      dataDirectory: path.join(root, name),
      walDirectory,
    });
    const first = await lockMember(member('e1'), optionsWith());
    const [second] = await waitFor((options) => lockMember(member('e2'), options));
    await first?.release();
    await ((await second) as { release(): Promise<void> }).release();
  });

  test('at most one of many concurrent contenders gets the lock, across network namespaces', async () => {
    const data = path.join(root, 'announced');
    mkdirSync(data);
    for (let round = 0; round < 20; round++) {
      const results = await Promise.all(Array.from({ length: 5 }, () => announce(data, optionsWith())));
      const held = results.flatMap((result) => ('release' in result ? [result] : []));
      expect(held.length).toBeLessThanOrEqual(1);
      for (const { release } of held) await release();
    }
    expect(readdirSync(data)).toEqual([]);
  });

  test('on a file system without sockets, the directory is still locked in this network namespace', async () => {
    const data = path.join(root, 'shared-folder');
    mkdirSync(data);
    const sockets = { ...socketsIn(data), listen: () => Promise.reject(new Error('EPERM')) };
    const first = await announce(data, optionsWith(), sockets);
    expect(await announce(data, optionsWith(), sockets)).toHaveProperty('holders');
    expect(first).toHaveProperty('release');
    if ('release' in first) await first.release();
  });

  test('a killed process leaves no lock', async () => {
    const data = path.join(root, 'killed');
    mkdirSync(data);
    const command = `require('node:net').createServer().listen(${JSON.stringify(path.join(data, 'lock-1'))}, () => console.log('held'))`;
    const child = spawn(process.execPath, ['-e', command], { stdio: ['ignore', 'pipe', 'inherit'] });
    await new Promise((resolve) => {
      child.stdout.once('data', resolve);
    });
    expect(await announce(data, optionsWith())).toHaveProperty('holders');
    const gone = new Promise((resolve) => {
      child.once('exit', resolve);
    });
    child.kill('SIGKILL');
    await gone;
    expect(readdirSync(data)).toEqual(['lock-1']);
    const lock = await announce(data, optionsWith());
    expect(lock).toHaveProperty('release');
    if ('release' in lock) await lock.release();
  });
});

test.each([
  [0o700, 0],
  [0o755, 1],
  [0o710, 1],
])('warns about directory mode %o if other users have access', async (mode, warnings) => {
  const data = path.join(root, `mode-${mode}`);
  mkdirSync(data);
  chmodSync(data, mode);
  const printed: string[] = [];
  const lock = await lockDirectory(
    'data-dir',
    data,
    optionsWith((message) => printed.push(message)),
  );
  await lock?.release();
  expect(printed.filter((message) => message.startsWith('the data directory is accessible'))).toHaveLength(warnings);
});

test('reports an unusable directory', async () => {
  const file = path.join(root, 'file');
  writeFileSync(file, '');
  await expect(lockDirectory('data-dir', file, optionsWith())).rejects.toThrow(`--data-dir=${file} cannot be used`);
  // A directory in which no files can be created.
  if (process.platform === 'linux')
    await expect(lockDirectory('data-dir', '/proc/nothing/data', optionsWith())).rejects.toThrow(
      '--data-dir=/proc/nothing/data cannot be used',
    );
});
