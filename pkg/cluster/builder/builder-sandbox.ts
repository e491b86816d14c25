import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { realpathSync } from 'node:fs';
import path from 'node:path';
import { pipeline, type Writable } from 'node:stream';
import { onAbort } from '../../base/signals.ts';
import { atimeOptions } from '../host/atime-options.ts';
import { exitCodeOf } from '../host/run-command.ts';
import { Toolbox } from '../host/toolbox.ts';
import { tarStream, type TarEntry } from '../images/oci/tar-stream.ts';

export interface BuilderMount {
  /** A directory of the host. */
  readonly source: string;
  readonly target: string;
  readonly isReadOnly?: boolean;
}

/** The content of files, by their absolute paths. Those in /opt/bin are executable. */
export type BuilderFiles = Readonly<Record<string, string | Buffer>>;

/** Everything that Buildah sees. It has the host's network, but none of the host's files or variables. */
export interface BuilderSandbox {
  readonly stateDirectory: string;
  readonly deployDirectory: string;
  /** The PID 1 of the cluster's sandbox, and that of the node whose network RUN steps use. */
  readonly pids: readonly [sandbox: number, node: number];
  readonly mounts: readonly BuilderMount[];
  /** They are kept in memory. */
  readonly files: BuilderFiles;
}

export interface BuilderResult {
  readonly code: number;
  /** The end of the output. */
  readonly output: string;
}

export interface BuilderRun {
  /** Gets the standard output and the standard error, as they arrive. */
  readonly onOutput?: (text: string) => void;
  /** Kills the command. */
  readonly signal?: AbortSignal | undefined;
}

const outputCharactersMax = 16 * 1024;

function tarEntries(files: BuilderFiles): readonly (readonly [string, TarEntry])[] {
  return Object.entries(files).map(([file, content]) => [
    file.slice(1),
    { type: 'file', content, mode: file.startsWith('/opt/bin/') ? 0o755 : 0o644 },
  ]);
}

function sandboxCommand({ deployDirectory, pids, mounts }: BuilderSandbox): readonly string[] {
  const fromToolbox = (file: string): string => `/.host${realpathSync(file)}`;
  return [
    // In the cluster's PID namespace, a build ends when the cluster stops.
    ...['nsenter', `--pid=/proc/${pids[0]}/ns/pid`, '--'],
    ...[
      'unshare',
      '--pid',
      '--ipc',
      '--uts',
      '--cgroup',
      '--mount',
      '--propagation=slave',
      '--fork',
      '--kill-child',
      '--',
    ],
    ...['env', `PROC_OPTIONS=nosuid,nodev,noexec,${atimeOptions('proc')}`],
    ...['bash', fromToolbox(path.join(deployDirectory, 'images/buildah.sh'))],
    `/proc/${pids.join('/root/proc/')}/ns/net`,
    ...mounts.flatMap(({ source, target, isReadOnly }) => [
      fromToolbox(source),
      target,
      isReadOnly === true ? 'rbind,ro=recursive' : 'rbind',
    ]),
    '--',
  ];
}

/** Runs a command of Buildah's root filesystem. When this resolves, or this process dies, its processes are gone. */
export async function runInBuilder(
  sandbox: BuilderSandbox,
  command: readonly string[],
  { onOutput, signal }: BuilderRun = {},
): Promise<BuilderResult> {
  signal?.throwIfAborted();
  const [program, ...args] = new Toolbox(sandbox.stateDirectory).command([...sandboxCommand(sandbox), ...command]);
  // In its own session, Ctrl+C does not reach it. Closing its input ends it.
  const child = spawn(program, args, {
    detached: true,
    cwd: '/',
    env: { PATH: process.env['PATH'] },
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
  });
  // If the script fails before it has read the archive, its output says why.
  pipeline(tarStream(tarEntries(sandbox.files)), child.stdio[3] as Writable, () => undefined);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-outputCharactersMax);
      if (signal?.aborted !== true) {
        onOutput?.(text);
      }
    });
  }
  const release = signal && onAbort(signal, () => child.stdin.destroy());
  await once(child, 'close').finally(release);
  signal?.throwIfAborted();
  return { code: exitCodeOf(child), output };
}
