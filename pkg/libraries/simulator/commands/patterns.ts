import { attempt } from '../../../base/errors.ts';
import { CommandError } from '../command-error.ts';

const characterClasses: Readonly<Record<string, string>> = {
  alnum: 'A-Za-z0-9',
  alpha: 'A-Za-z',
  blank: ' \t',
  digit: '0-9',
  lower: 'a-z',
  punct: '!-/:-@[-`{-~',
  space: ' \t-\r',
  upper: 'A-Z',
  xdigit: '0-9A-Fa-f',
};

/** Replaces POSIX character classes such as `[:digit:]` with their ranges. */
export const expandCharacterClasses = (text: string): string =>
  text.replace(/\[:(\w+):\]/g, (_, name: string) => {
    if (!Object.hasOwn(characterClasses, name)) throw new CommandError(`unsupported character class: ${name}`, 2);
    return characterClasses[name] ?? '';
  });

export const escapeRegExp = (text: string): string => text.replace(/[.*+?^${}()|[\]\\/]/g, '\\$&');

/** Compiles a shell pattern with `*`, `?` and `[...]`. An invalid pattern matches only itself. */
export function globRegExp(glob: string): RegExp {
  const source = glob.replace(/\[!?[^\]]+\]|[\s\S]/g, (token) => {
    if (token === '*') return '[^]*';
    if (token === '?') return '[^]';
    return token.length > 1 ? token.replace(/^\[!/, '[^').replaceAll('\\', '\\\\') : escapeRegExp(token);
  });
  return attempt(() => new RegExp(`^${source}$`)) ?? new RegExp(`^${escapeRegExp(glob)}$`);
}

/** Translates a POSIX basic or extended regular expression, with GNU's extensions, to JavaScript syntax. */
export function translateRegExp(pattern: string, isExtended: boolean): string {
  return pattern.replace(/\[\^?\]?(?:\[:\w+:\]|[^\]])*\]|\\.|^\*|[(){}|+?]/gs, (token) => {
    if (token.startsWith('[')) return expandCharacterClasses(token).replace(/^(\[\^?)\]/, '$1\\]');
    if (token === '\\<' || token === '\\>') return '\\b';
    if (token === '*') return '\\*';
    if (isExtended) return token;
    // In basic syntax, these characters are operators only after a backslash.
    return token.length === 1 ? `\\${token}` : token.replace(/^\\([(){}|+?])/, '$1');
  });
}

/** Compiles a regular expression in JavaScript syntax. Throws CommandError. */
export function compileRegExp(source: string, flags = ''): RegExp {
  try {
    return new RegExp(source, flags);
  } catch {
    throw new CommandError(`bad regex '${source}'`, 2);
  }
}
