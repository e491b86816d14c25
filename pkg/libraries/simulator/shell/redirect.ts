import { FileError, resolvePath } from '../files.ts';
import type { Input } from '../process.ts';
import type { ShellState, Streams } from './shell-state.ts';
import type { Redirect } from './syntax.ts';

type Writer = (text: string) => void;

function inputOf(text: string): Input {
  const chunks = text === '' ? [] : [text];
  return { read: () => Promise.resolve(chunks.shift()) };
}

/** Returns the streams after one redirection to an expanded target. Throws FileError. */
export function applyRedirect(
  { descriptor, kind }: Redirect,
  target: string,
  state: ShellState,
  streams: Streams,
): Streams {
  if (kind === 'heredoc') return { ...streams, input: inputOf(target) };
  const path = resolvePath(state.cwd, target);
  if (kind === 'read') {
    const text = path === '/dev/null' ? '' : state.system.files.read(path);
    if (text === undefined) throw new FileError('No such file or directory');
    return { ...streams, input: inputOf(text) };
  }
  if (kind === 'duplicate' && target !== '1' && target !== '2') throw new FileError('Bad file descriptor');
  const writer =
    kind === 'duplicate' ? streams[target === '2' ? 'err' : 'out'] : openFile(path, kind === 'append', state, streams);
  return { ...streams, [descriptor === 2 ? 'err' : 'out']: writer };
}

function openFile(path: string, appends: boolean, { system }: ShellState, { out, err }: Streams): Writer {
  const devices: Readonly<Record<string, Writer>> = {
    '/dev/null': () => undefined,
    '/dev/stdout': out,
    '/dev/stderr': err,
    // The standard streams of PID 1 are the container's log.
    '/proc/1/fd/1': (text) => system.log(text, 'stdout'),
    '/proc/1/fd/2': (text) => system.log(text, 'stderr'),
  };
  const device = devices[path];
  if (device !== undefined) return device;
  const { files } = system;
  if (!appends || files.read(path) === undefined) files.write(path, '');
  return (text) => files.write(path, (files.read(path) ?? '') + text);
}
