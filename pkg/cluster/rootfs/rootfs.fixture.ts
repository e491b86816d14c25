import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { buildRootfs } from './build-rootfs.ts';
import { currentRootfs } from '../host/rootfs.ts';
import { cacheOf } from '../state/layout.ts';

/** Gives a test's state directory a root filesystem. It is built once for all tests, which may run in parallel. */
export async function linkTestRootfs(stateDirectory: string): Promise<void> {
  const repository = path.resolve(__dirname, '../../..');
  const cache = path.join(repository, '.cache/test-rootfs');
  mkdirSync(cache, { recursive: true });
  const lock = spawn('flock', [path.join(cache, 'lock'), 'sh', '-c', 'echo; cat']);
  await once(lock.stdout, 'data');
  try {
    await buildRootfs({ cache, deployDirectory: path.join(repository, 'deploy'), progress: () => undefined });
  } finally {
    lock.stdin.end();
  }
  mkdirSync(cacheOf(stateDirectory), { recursive: true });
  symlinkSync(currentRootfs(cache), currentRootfs(cacheOf(stateDirectory)));
}
