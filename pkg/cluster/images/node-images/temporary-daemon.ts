import { spawn, type ChildProcess, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { errorCode } from '../../../base/errors.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { checkResult } from '../../host/run-command.ts';
import { atimeOptions } from '../../host/atime-options.ts';
import { poll } from '../../host/poll.ts';
import { childPids, readValue, signalProcess } from '../../host/proc.ts';
import { standardPath, type Toolbox } from '../../host/toolbox.ts';
import { hasSingleId } from '../../host/user-namespace.ts';

export interface DaemonOptions {
  readonly toolbox: Toolbox;
  readonly command: readonly string[];
  /** The daemon's socket, below /run. */
  readonly socket: string;
  /** A command that succeeds once the daemon serves requests. */
  readonly probe: readonly string[];
  readonly logFile: string;
  readonly searchPath?: string;
}

/** Runs a command in the daemon's namespaces and returns its output. Throws if it fails. */
export type RunBesideDaemon = (command: readonly string[], input?: AsyncIterable<Buffer>) => Promise<string>;

const startTimeoutMs = 120_000;
const fix = 'check that the disk has 2 GB free';

const hasExited = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null;

async function finish(command: readonly string[], child: ChildProcess, input?: AsyncIterable<Buffer>): Promise<string> {
  const closed = once(child, 'close');
  const feeding = input && child.stdin && pipeline(input, child.stdin).catch((err: unknown) => err);
  const [stdout = '', stderr = ''] = await Promise.all(
    [child.stdout, child.stderr].map(async (out) => (out ? text(out) : '')),
  );
  await closed;
  const failure = await feeding;
  // A command may exit before it has read the padding at the end of an archive.
  if (failure && !['EPIPE', 'ECONNRESET', 'ERR_STREAM_PREMATURE_CLOSE'].includes(errorCode(failure) ?? ''))
    throw failure;
  return checkResult(command, { code: child.exitCode ?? 128, stdout, stderr }, fix);
}

/** Creates the namespaces. Their PID 1 is `cat`, which exits when its input closes, even if this process is killed. */
async function createNamespaces(toolbox: Toolbox): Promise<{ readonly holder: ChildProcess; readonly pid: number }> {
  const init = `LIBMOUNT_FORCE_MOUNT2=always mount -t proc -o ${atimeOptions('proc')} proc /proc && exec cat`;
  const command = ['unshare', '--mount', '--net', '--pid', '--fork', '--kill-child', '--', 'sh', '-c', init];
  const [program, ...args] = toolbox.command(command);
  const holder = spawn(program, args);
  const errors = text(holder.stderr);
  // The echo shows that the namespaces are ready.
  holder.stdin.on('error', () => undefined).write('\n');
  await Promise.race([once(holder.stdout, 'data'), once(holder, 'close')]);
  const [pid] = hasExited(holder) ? [] : childPids(holder.pid ?? 0);
  if (pid !== undefined) return { holder, pid };
  holder.stdin.end();
  throw await toolbox.failure(await errors);
}

/**
 * Runs a container runtime while `use` runs, and then stops it gracefully. It has its own mount, network and PID
 * namespaces and an empty /run, so only its data directory outlives it.
 */
export async function withTemporaryDaemon(
  { toolbox, command, socket, probe, logFile, searchPath = standardPath }: DaemonOptions,
  use: (run: RunBesideDaemon, socketFromHere: string) => Promise<void>,
): Promise<void> {
  const { holder, pid } = await createNamespaces(toolbox);
  const socketFromHere = `/proc/${pid}/root${socket}`;
  const start = (wanted: readonly string[], stdio: StdioOptions): ChildProcess => {
    const filter = hasSingleId(pid) ? ['setpriv', '--seccomp-filter', '/usr/lib/coxswain/single-id.bpf'] : [];
    const [program, ...args] = toolbox.enterWithRoot(pid, [...filter, ...wanted]);
    return spawn(program, args, { stdio, env: { PATH: searchPath, LC_ALL: 'C.UTF-8' } });
  };
  const run: RunBesideDaemon = (wanted, input) =>
    finish(wanted, start(wanted, [input ? 'pipe' : 'ignore', 'pipe', 'pipe']), input);
  try {
    await run(['mount', '-t', 'tmpfs', 'tmpfs', '/run']);
    for (const mount of toolbox.mountsBelowRun()) await run(['mount', '--mkdir', '--rbind', ...mount]);
    const log = openSync(logFile, 'w');
    const daemon = start(command, ['ignore', log, log]);
    closeSync(log);
    const exited = once(daemon, 'exit');
    const isServing = async (): Promise<boolean> =>
      existsSync(socketFromHere) &&
      run(probe).then(
        () => true,
        () => false,
      );
    const isSettled = await poll(async () => hasExited(daemon) || isServing(), startTimeoutMs, 20);
    if (isSettled === undefined || hasExited(daemon)) {
      const lastLines = readValue(logFile).split('\n').slice(-5).join('\n');
      throw new ClusterError('command-failed', `${command[0]} did not start: ${lastLines}`, fix);
    }
    await use(run, socketFromHere);
    // nsenter does not forward signals to its child.
    for (const child of childPids(daemon.pid ?? 0)) signalProcess(child, 'SIGTERM');
    await exited;
  } finally {
    holder.stdin?.end();
    if (!hasExited(holder)) await once(holder, 'exit');
  }
}
