/** Starts the Node.js of this process again, also from another environment, such as a script's or sudo's. */
import { readFileSync, realpathSync } from 'node:fs';
import { attempt } from '../../base/errors.ts';
import { shellQuote } from '../../base/shell/quote.ts';

/**
 * Returns the directories of LD_LIBRARY_PATH from which this process has loaded a library, or '' if there are none. The
 * standalone archive provides libatomic in that way.
 */
export function neededLibraryPath(): string {
  const searchPath = process.env['LD_LIBRARY_PATH'];
  if (!searchPath) return '';
  const mappings = attempt(() => readFileSync('/proc/self/maps', 'utf8')) ?? '';
  return searchPath
    .split(':')
    .flatMap((directory) => attempt(() => realpathSync(directory)) ?? [])
    .filter((directory) => new RegExp(` ${RegExp.escape(directory)}/[^/\\n]*\\.so[.\\d]*$`, 'm').test(mappings))
    .join(':');
}

export function nodejsCommand(): readonly [program: string, ...args: string[]] {
  const libraryPath = neededLibraryPath();
  return libraryPath === '' ? [process.execPath] : ['/usr/bin/env', `LD_LIBRARY_PATH=${libraryPath}`, process.execPath];
}

/** Returns the lines that a shell script needs before it runs `process.execPath`. */
export function nodejsSetupLines(): readonly string[] {
  const libraryPath = neededLibraryPath();
  if (libraryPath === '') return [];
  return [`export LD_LIBRARY_PATH="\${LD_LIBRARY_PATH:+$LD_LIBRARY_PATH:}"${shellQuote(libraryPath)}`];
}
