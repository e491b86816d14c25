/**
 * The process that deletes a temporary cluster when its owner cannot. It reads a pipe whose other end only the owner
 * has. The kernel closes that end however the owner exits. An owner that has deleted the cluster writes a line first.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterHost } from '../drivers/backend.ts';
import { openBackend } from '../drivers/drivers.ts';
import { Progress } from '../model/contracts/progress.ts';
import { builtInCommand } from '../host/built-in-kubectl.ts';
import { ownInstallation } from '../host/package-directory.ts';
import { Clusters } from '../clusters.ts';
import { hostServiceEnvironment } from '../host/cluster-environment.ts';

/** A shell waits with little memory. In the background it is no descendant of the owner, whose tree an IDE may kill. */
const waitInBackground = '(read -r line || exec "$@") <&3 &';

function spawnReaper({ bundle, env }: ClusterHost, reaperArgs: readonly string[]): ChildProcess {
  const [program, ...args] = builtInCommand(bundle, ['internal', 'reap', ...reaperArgs]);
  const options = { detached: true, cwd: path.parse(bundle).root, env: hostServiceEnvironment(env) };
  if (process.platform === 'win32') {
    return spawn(program, args, { ...options, windowsHide: true, stdio: ['pipe', 'ignore', 'ignore'] });
  }
  // Node.js closes a child's standard input when that child exits, so the pipe is another descriptor.
  const shellArgs = ['-c', waitInBackground, 'coxswain-reaper', program, ...args];
  return spawn('/bin/sh', shellArgs, { ...options, stdio: ['ignore', 'ignore', 'ignore', 'pipe'] });
}

/** Starts a reaper, which does not keep this process alive. Returns a function that dismisses it. */
export async function startReaper(host: ClusterHost, stateDirectory: string, owner: string): Promise<() => void> {
  const child = spawnReaper(host, [stateDirectory, owner]);
  await once(child, 'spawn');
  const pipe = (child.stdio[3] ?? child.stdin) as Socket;
  pipe.on('error', () => undefined).unref();
  child.unref();
  return () => void pipe.end('\n');
}

const attemptsMax = 5;
const retryMs = 2_000;

/** Runs `coxswain internal reap`. */
export async function runReaper(stateDirectory: string, owner: string): Promise<void> {
  if ((await text(process.stdin)) !== '') return;
  const print = (): void => undefined;
  const host = { ...ownInstallation(), backendOf: openBackend, env: process.env, progress: new Progress(print), print };
  const clusters = new Clusters(host);
  for (let attempt = 1; ; attempt++) {
    try {
      await clusters.deleteIfOwned(stateDirectory, owner);
      return;
    } catch (err) {
      // The commands that the owner has started may still be writing to the directory.
      if (attempt === attemptsMax) throw err;
      await delay(retryMs);
    }
  }
}
