import { errorCode, errorMessage } from '../../base/errors.ts';
import { Failure } from '../failure.ts';
import type { ExtendedTerminal } from '../terminal.ts';

export async function readBytes(terminal: ExtendedTerminal, path: string): Promise<Uint8Array> {
  return terminal.readBytes?.(path) ?? new TextEncoder().encode(await terminal.readFile(path));
}

/** Returns Go's message for a file error. */
export function fileErrorReason(err: unknown): string {
  const reasons: Readonly<Record<string, string>> = {
    ENOENT: 'no such file or directory',
    EISDIR: 'is a directory',
    ENOTDIR: 'not a directory',
    EACCES: 'permission denied',
  };
  return reasons[errorCode(err) ?? ''] ?? errorMessage(err);
}

/** Returns a function that throws a file error as Go's os.ReadFile reports it, after `prefix`. */
export function failedRead(prefix: string, path: string): (err: unknown) => never {
  return (err) => {
    if (err instanceof Failure) throw err;
    throw new Failure(
      `error: ${prefix}${errorCode(err) === 'EISDIR' ? 'read' : 'open'} ${path}: ${fileErrorReason(err)}`,
    );
  };
}
