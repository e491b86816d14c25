import { spawn } from 'node:child_process';
import { readdir, unlink } from 'node:fs/promises';
import path from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { joinChunks } from './join-chunks.ts';
import { filterTar, shortcutPrefix, type TarRules } from './tar-filter.ts';
import { tarBlockBytes } from './tar-header.ts';

const recordBytes = 128 * 1024;

/** By default, tar needs a system call for every 10 KiB. An archive that it creates is padded to a whole record. */
export const tarRecordFlag = `--blocking-factor=${recordBytes / tarBlockBytes}`;

/** Arguments of GNU tar for an archive that `extractTar` restores in full. */
export const tarCreateFlags: readonly string[] = [
  ...['--create', '--format=posix', '--sparse', '--numeric-owner', '--acls', '--xattrs', '--xattrs-include=*'],
  '--warning=no-file-ignored',
];

export const tarExtractFlags: readonly string[] = [
  ...['--extract', '--file=-', '--preserve-permissions', '--same-owner', '--numeric-owner', '--acls', '--xattrs'],
  ...['--xattrs-include=*', '--warning=no-timestamp'],
];

/** In another locale, tar would convert file names and translate its errors. */
export const tarEnvironment = (): NodeJS.ProcessEnv => ({ ...process.env, LC_ALL: 'C', TAR_OPTIONS: undefined });

interface Started {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Resolves with the reason for a failure, or undefined. */
  readonly ended: Promise<Error | undefined>;
  readonly kill: () => void;
}

function start([executable = '', ...args]: readonly string[], signal?: AbortSignal): Started {
  const child = spawn(executable, args, { env: tarEnvironment(), ...(signal !== undefined && { signal }) });
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text.slice(0, 2000 - stderr.length)));
  const ended = new Promise<Error | undefined>((resolve) => {
    let failure: Error | undefined;
    child.on('error', (error) => (failure = error));
    child.on('close', (code) =>
      resolve(failure ?? (code === 0 ? undefined : new Error(stderr.trim() || `${executable} was killed`))),
    );
  });
  const kill = (): void => {
    child.stdout.destroy();
    child.kill();
  };
  return { stdin: child.stdin, stdout: child.stdout, ended, kill };
}

/** Yields the output of a command such as a decompressor, then throws if the command failed. */
export async function* outputOf(command: readonly string[], input?: Readable): AsyncGenerator<Buffer> {
  const child = start(command);
  let unread: Error | undefined;
  input?.on('error', (error) => (unread ??= error));
  if (input === undefined) child.stdin.end();
  else pipeline(input, child.stdin).catch(() => undefined);
  try {
    yield* child.stdout as AsyncIterable<Buffer>;
    const failure = await child.ended;
    if (failure !== undefined)
      throw unread !== undefined && 'syscall' in unread && unread.syscall !== 'write' ? unread : failure;
  } finally {
    child.kill();
    await child.ended;
  }
}

export interface ExtractOptions extends TarRules {
  /** Wraps the tar command line, for example to run it in a user namespace. */
  readonly wrap?: (command: readonly string[]) => readonly string[];
  readonly signal?: AbortSignal;
}

/**
 * Extracts a tar stream into `directory` with owners, modes, ACLs and extended attributes, names as bytes, and paths of
 * up to 130 KB. It never follows a link that the archive contains. Rejects with TarError for what `filterTar` rejects;
 * the entries before that one stay.
 */
export async function extractTar(
  source: AsyncIterable<Buffer>,
  directory: string,
  { wrap = (command) => command, signal, ...rules }: ExtractOptions = {},
): Promise<void> {
  const tar = start(wrap(['tar', '-C', directory, ...tarExtractFlags, tarRecordFlag]), signal);
  tar.stdout.resume();
  const chunks = source[Symbol.asyncIterator]();
  let rejection: { readonly error: unknown } | undefined;
  async function* checked(): AsyncGenerator<Buffer> {
    try {
      yield* joinChunks(filterTar({ [Symbol.asyncIterator]: () => chunks }, rules), recordBytes);
    } catch (error) {
      rejection = { error };
    }
  }
  // The pipe breaks when tar exits early. Prefer tar's own error message.
  const broken = await pipeline(checked(), tar.stdin).then(
    () => undefined,
    (error: Error) => error,
  );
  await chunks.return?.();
  const failure = (await tar.ended) ?? broken;
  for (const name of await readdir(directory))
    if (name.startsWith(shortcutPrefix)) await unlink(path.join(directory, name));
  if (rejection !== undefined) throw rejection.error;
  if (failure !== undefined) throw failure;
}
