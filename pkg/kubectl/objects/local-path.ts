/** Paths of local files. kubectl also runs in browsers, which have no node:path. */
import type { ExtendedTerminal } from '../terminal.ts';

type PathStyle = Pick<ExtendedTerminal, 'hasWindowsPaths'>;

/** Windows accepts both separators. Elsewhere, a backslash is part of a name. */
export const withSlashes = ({ hasWindowsPaths }: PathStyle, path: string): string =>
  hasWindowsPaths === true ? path.replaceAll('\\', '/') : path;

/** Returns the drive or the network share with which a Windows path starts. */
function volumeOf(style: PathStyle, path: string): string {
  const volume = /^(?:[a-z]:|\/\/[^/]+\/[^/]+)/i;
  return style.hasWindowsPaths === true ? (volume.exec(withSlashes(style, path))?.[0] ?? '') : '';
}

export const isAbsolutePath = (style: PathStyle, path: string): boolean =>
  withSlashes(style, path).startsWith('/') || volumeOf(style, path) !== '';

/** Returns a normalized absolute path with slashes: b/../c in /a becomes /a/c. */
export function resolveLocalPath(style: PathStyle, directory: string, path: string): string {
  const whole = withSlashes(style, isAbsolutePath(style, path) ? path : `${directory}/${path}`);
  const volume = volumeOf(style, whole);
  const parts: string[] = [];
  for (const part of whole.slice(volume.length).split('/'))
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  return `${volume || volumeOf(style, directory)}/${parts.join('/')}`;
}
