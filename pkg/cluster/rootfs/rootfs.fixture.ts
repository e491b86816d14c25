import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, realpathSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { buildRootfs } from './build-rootfs.ts';
import { currentRootfs, hasUsableRootfs } from '../host/rootfs.ts';
import { mustRun } from '../host/run-command.ts';
import { cacheOf } from '../model/state/layout.ts';

/** Saves a build if the checkout has a root filesystem. `buildRootfs` replaces a copy that is out of date. */
async function copyRootfs(fromCache: string, toCache: string): Promise<void> {
  if (existsSync(currentRootfs(toCache)) || !(await hasUsableRootfs(fromCache))) return;
  await mustRun('cp', ['-a', '--reflink=auto', realpathSync(currentRootfs(fromCache)), toCache]);
}

/** Gives a test's state directory a root filesystem. It is built once for all tests, which may run in parallel. */
export async function linkTestRootfs(stateDirectory: string): Promise<void> {
  const repository = path.resolve(import.meta.dirname, '../../..');
  const cache = path.join(repository, '.cache/test-rootfs');
  mkdirSync(cache, { recursive: true });
  const lock = spawn('flock', [path.join(cache, 'lock'), 'sh', '-c', 'echo; cat']);
  await once(lock.stdout, 'data');
  try {
    await copyRootfs(path.join(repository, '.coxswain/cache'), cache);
    await buildRootfs({ cache, deployDirectory: path.join(repository, 'deploy'), progress: () => undefined });
  } finally {
    lock.stdin.end();
  }
  mkdirSync(cacheOf(stateDirectory), { recursive: true });
  symlinkSync(currentRootfs(cache), currentRootfs(cacheOf(stateDirectory)));
}
