import type { Call, Command } from '../command.ts';
import { ConnectionLost, Failure } from '../failure.ts';
import { int, on, text } from '../flags/flag.ts';
import { withSlashes } from '../objects/local-path.ts';
import { runRemotely } from '../streams/remote-command.ts';
import { runningContainer } from '../streams/running-container.ts';
import type { Archives, ExtendedTerminal } from '../terminal.ts';

/** `PATH`, `POD:PATH` or `NAMESPACE/POD:PATH`. */
interface FileSpec {
  readonly pod?: string;
  readonly namespace?: string;
  readonly path: string;
}

const formatError = 'error: filespec must match the canonical format: [[namespace/]pod:]file/path';

function checkedIndex(arg: string): FileSpec {
  const at = arg.indexOf(':');
  if (at === 0) throw new Failure(formatError);
  const path = arg.slice(at + 1).replace(/(?<=.)\/$/, '');
  if (at < 0) return { path };
  const [first = '', second, ...more] = arg.slice(0, at).split('/');
  if (more.length > 0) throw new Failure(formatError);
  return second === undefined ? { pod: first, path } : { namespace: first, pod: second, path };
}

/** Normalizes a path: /a/./b/../c becomes /a/c. */
function cleaned(path: string): string {
  const parts: string[] = [];
  for (const part of path.split('/'))
    if (part === '..' && parts.length > 0 && parts.at(-1) !== '..') parts.pop();
    else if (part !== '' && part !== '.' && !(part === '..' && path.startsWith('/'))) parts.push(part);
  return `${path.startsWith('/') ? '/' : ''}${parts.join('/')}` || '.';
}
const lastOf = (path: string): string => cleaned(path).split('/').at(-1) ?? '';
const directoryOf = (path: string): string => cleaned(`${cleaned(path)}/..`);

/** Runs a command in the container, with the given streams instead of the terminal's. */
type Run = (command: readonly string[], streams: Partial<ExtendedTerminal>) => Promise<number>;

async function runnerAt(call: Call, { pod, namespace = call.namespace }: FileSpec): Promise<Run> {
  const container = await runningContainer({ ...call, namespace }, pod, 'exec into');
  return (command, streams) =>
    runRemotely(
      { ...call, terminal: { ...call.terminal, ...streams } },
      { ...container, command, stdin: streams.input !== undefined, tty: false },
    );
}

async function copyToPod(call: Call, archives: Archives, from: FileSpec, to: FileSpec): Promise<number> {
  const missing = new Failure(`error: ${from.path} doesn't exist in local filesystem`);
  if (archives.pack(from.path, '') === undefined) throw missing;
  const run = await runnerAt(call, to);
  const nothing = (): void => undefined;
  const isDirectoryPath = await run(['test', '-d', to.path], { out: nothing, outBytes: nothing, err: nothing }).then(
    () => true,
    (err: unknown) => {
      if (err instanceof Failure && !(err instanceof ConnectionLost)) return false;
      throw err;
    },
  );
  const target = isDirectoryPath ? `${to.path}/${lastOf(withSlashes(call.terminal, from.path))}` : to.path;
  const input = archives.pack(from.path, lastOf(target));
  if (input === undefined) throw missing;
  const options = call.flags.on('no-preserve') ? ['--no-same-permissions', '--no-same-owner'] : [];
  return run(['tar', ...options, '-xmf', '-', '-C', directoryOf(target)], { input });
}

async function copyFromPod(call: Call, archives: Archives, from: FileSpec, to: FileSpec): Promise<number> {
  const { err, out } = call.terminal;
  const run = await runnerAt(call, from);
  // tar strips the leading slash from names.
  const prefix = cleaned(from.path.replace(/^\/+/, '')).replace(/^(?:\.\.\/)+/, '');
  const unpacking = archives.unpack(to.path, prefix === '.' ? '' : prefix, err);
  const outBytes = (bytes: Uint8Array): void => {
    unpacking.write(bytes);
    if (unpacking.error !== undefined) throw unpacking.error;
  };
  const code = await run(['tar', 'cf', '-', from.path], { outBytes, err: out });
  await unpacking.end();
  return code;
}

async function run(call: Call): Promise<number> {
  const { flags, terminal } = call;
  const [first, second, ...more] = flags.args;
  if (first === undefined || second === undefined || more.length > 0)
    throw new Failure('error: source and destination are required');
  const [from, to] = [checkedIndex(first), checkedIndex(second)];
  if (from.pod !== undefined && to.pod !== undefined)
    throw new Failure('error: one of src or dest must be a local file specification');
  if (from.path === '' || to.path === '') throw new Failure('error: filepath can not be empty');
  if (from.pod === undefined && to.pod === undefined)
    throw new Failure('error: one of src or dest must be a remote file specification');
  if (flags.int('retries', 0) !== 0)
    throw new Failure('error: this kubectl does not support --retries; run the command again if it fails');
  if (terminal.archives === undefined)
    throw new Failure('error: cp requires a file system, which this terminal does not have');
  const archives = await terminal.archives();
  return from.pod === undefined ? copyToPod(call, archives, from, to) : copyFromPod(call, archives, from, to);
}

export const cp: Command = {
  summary: 'Copy files and directories to and from containers',
  names: 'pods',
  usage: '<file-spec-src> <file-spec-dest>',
  writes: true,
  flags: { container: text('c'), 'no-preserve': on(), retries: int() },
  run,
};
