import { readValue } from './proc.ts';

/**
 * Wraps a command that writes the files of nodes or images, which all of their users must be able to read. The
 * libraries cannot change the umask of their process, because it also protects the caller's files.
 */
export function withStandardUmask(command: readonly [string, ...string[]]): readonly [string, ...string[]] {
  const hasOtherUmask = /^Umask:\s+(?!0022)\d/m.test(readValue('/proc/self/status'));
  return hasOtherUmask ? ['/bin/sh', '-c', 'umask 022 && exec "$@"', 'sh', ...command] : command;
}
