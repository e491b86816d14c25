import { CorefileError, type FilePosition } from './corefile-error.ts';

export interface Token extends FilePosition {
  readonly text: string;
  /** The token is the first one on its line. */
  readonly first: boolean;
}

/**
 * Splits a Corefile into tokens, with the same rules as upstream: tokens are separated by any white space, or quoted
 * with \" inside; # starts a comment; {$NAME} and {%NAME%} are replaced from the environment. A byte order mark and all
 * kinds of line endings count as white space.
 */
export function tokenize(
  text: string,
  file: string,
  environment: Readonly<Record<string, string | undefined>>,
): readonly Token[] {
  const tokens: Token[] = [];
  let line = 1;
  let first = true;
  const pattern = /(\r\n?|\n)|[^\S\r\n]+|\ufeff|#[^\r\n]*|"((?:[^"\\]|\\[^])*)("?)|([^\s"\ufeff][^\s\ufeff]*)/g;
  for (const [whole, newline, quoted, end, bare] of text.matchAll(pattern)) {
    if (newline !== undefined) {
      line++;
      first = true;
    } else if (quoted !== undefined) {
      if (end === '')
        throw new CorefileError(
          { file, line },
          'unterminated quotation; close it, or write \\" for a literal quotation mark',
        );
      tokens.push({ file, line, first, text: quoted.replaceAll('\\"', '"') });
      first = false;
      line += whole.split(/\r\n?|\n/).length - 1;
    } else if (bare !== undefined) {
      tokens.push({ file, line, first, text: fromEnvironment(bare, environment) });
      first = false;
    }
  }
  return tokens;
}

function fromEnvironment(text: string, environment: Readonly<Record<string, string | undefined>>): string {
  return text.replace(
    /\{\$([^{}$]+)\}|\{%([^{}%]+)%\}/g,
    (_, dollar?: string, percent?: string) => environment[dollar ?? percent ?? ''] ?? '',
  );
}
