import { Failure } from '../failure.ts';
import type { ExtendedTerminal } from '../terminal.ts';
import { withSlashes } from './local-path.ts';

const special = /[*?[\\]/;

/** Translates one path segment in the syntax of Go's filepath.Match. */
function segmentPattern(segment: string, pattern: string): RegExp {
  const literal = (character: string): string => `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`;
  const source = segment.replace(/\*+|\?|\[(\^?)((?:\\.|[^\]\\])+)\]|\\?./gsu, (part, not?: string, range?: string) => {
    if (part === '[' || part === '\\') return '(';
    if (range !== undefined)
      return `[${not ?? ''}${range.replace(/\\(.)|([^-])/gsu, (_, escaped?: string, plain?: string) => literal(escaped ?? plain ?? ''))}]`;
    return part.startsWith('*') ? '.*' : part === '?' ? '.' : literal(part.replace(/^\\/, ''));
  });
  try {
    return new RegExp(`^${source}$`, 'su');
  } catch {
    throw new Failure(`error: pattern ${JSON.stringify(pattern)} is not valid: syntax error in pattern`);
  }
}

/** Returns the paths that match a pattern with `*`, `?` or `[a-z]`, in order. */
export async function expandPattern(terminal: ExtendedTerminal, pattern: string): Promise<readonly string[]> {
  const segments = withSlashes(terminal, pattern).split('/');
  const first = segments.findIndex((segment) => special.test(segment));
  if (first < 0) return [];
  let found = [
    segments
      .slice(0, first)
      .map((segment) => `${segment}/`)
      .join(''),
  ];
  for (const segment of segments.slice(first).filter((each) => each !== '')) {
    const wanted = segmentPattern(segment, pattern);
    const next: string[] = [];
    for (const directory of found)
      for (const name of (await terminal.listDirectory?.(directory === '' ? '.' : directory)) ?? [])
        if (wanted.test(name)) next.push(`${directory}${name}/`);
    found = next;
  }
  return found.map((path) => path.slice(0, -1).replace(/^(\.\/)+/, ''));
}
