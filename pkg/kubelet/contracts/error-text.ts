import { errorMessage } from '../../base/errors.ts';
import { CriError } from '../../cri/client/cri-error.ts';

/** Node.js writes `ENOENT: no such file or directory, open '/a'`. */
const systemErrorShape = /^(E[A-Z0-9]+): ([^,]+), (\w+)(?: '(.*?)'(?: -> '(.*)')?)?$/s;

/** The errors that libuv describes in other words than Go and the C library do. */
const descriptions: Readonly<Record<string, string>> = {
  EBUSY: 'device or resource busy',
  EEXIST: 'file exists',
  EIO: 'input/output error',
  EISDIR: 'is a directory',
  ELOOP: 'too many levels of symbolic links',
  ENAMETOOLONG: 'file name too long',
  EXDEV: 'invalid cross-device link',
};

/**
 * Returns an error with its causes, for events and statuses. A failed system call reads as it does upstream:
 * `open /a: no such file or directory`.
 */
export function errorText(thrown: unknown): string {
  // Not `instanceof`: inside Jest, errors of Node's own modules belong to another realm.
  if (typeof thrown === 'object' && thrown !== null && 'syscall' in thrown && 'message' in thrown) {
    return systemErrorText(String(thrown.message));
  }
  if (thrown instanceof Error && thrown.cause !== undefined) return `${thrown.message}: ${errorText(thrown.cause)}`;
  return errorMessage(thrown);
}

function systemErrorText(message: string): string {
  const [, code, description, syscall, ...paths] = systemErrorShape.exec(message) ?? [];
  if (code === undefined) return message;
  const call = [syscall, ...paths].filter((word) => word !== undefined).join(' ');
  return `${call}: ${descriptions[code] ?? description}`;
}

/** Like `errorText`, but without the gRPC status, which upstream omits if a container cannot be created or started. */
export function containerErrorText(thrown: unknown): string {
  return thrown instanceof CriError ? thrown.details : errorText(thrown);
}
