import { canonicalName, isName } from '../names.ts';
import type { Line } from './blocks.ts';
import { CorefileError } from './corefile-error.ts';

export type NameMatch = 'exact' | 'prefix' | 'suffix' | 'substring' | 'regex';

/** A regular expression for names with a trailing dot, and its replacement, in which {1} is the first group. */
export interface NamePattern {
  readonly from: string;
  readonly to: string;
}

export type RewriteRule =
  | {
      readonly kind: 'name';
      readonly match: NameMatch;
      readonly from: string;
      readonly to: string;
      /** Names in the answer are changed back to the name in the question. */
      readonly restore: boolean;
      readonly answerNames: readonly NamePattern[];
      readonly answerValues: readonly NamePattern[];
      readonly last: boolean;
    }
  | { readonly kind: 'type'; readonly from: string; readonly to: string; readonly last: boolean };

const matches: readonly string[] = ['exact', 'prefix', 'suffix', 'substring', 'regex'];
const form =
  'rewrite [continue|stop] name [exact|prefix|suffix|substring|regex] FROM TO [answer auto|name FROM TO|value FROM TO]';

export function rewriteRule(line: Line): RewriteRule {
  const words = [...line.args];
  // The lines in braces are equivalent to further arguments on the first line.
  for (const option of line.lines) words.push(option.name, ...option.args);
  const last = words[0] !== 'continue';
  if (words[0] === 'continue' || words[0] === 'stop') words.shift();
  const field = words.shift() ?? '';
  if (field === 'type') return typeRule(line, words, last);
  if (field !== 'name') throw new CorefileError(line, `rewriting "${field}" is not supported; use "name" or "type"`);
  const match = matches.includes(words[0] ?? '') && words.length > 2 ? (words.shift() as NameMatch) : 'exact';
  const [from, to, ...rest] = words;
  if (from === undefined || to === undefined)
    throw new CorefileError(line, `"${[line.name, ...line.args].join(' ')}" should read "${form}"`);
  if (match !== 'regex' && match !== 'substring' && match !== 'prefix' && !isName(to.replace(/^\./, '')))
    throw new CorefileError(line, `"${to}" is not a domain name`);
  const response = answerOptions(line, rest);
  const plain = match === 'regex';
  return {
    kind: 'name',
    match,
    from: plain ? from : canonicalName(from),
    to: plain ? to : canonicalName(to),
    last,
    ...response,
    restore: response.restore || match === 'exact',
  };
}

function typeRule(line: Line, [from, to, ...rest]: readonly string[], last: boolean): RewriteRule {
  if (from === undefined || to === undefined || rest.length > 0)
    throw new CorefileError(line, 'the line should read "rewrite [continue|stop] type FROM TO"');
  return { kind: 'type', from: from.toUpperCase(), to: to.toUpperCase(), last };
}

function answerOptions(
  line: Line,
  words: readonly string[],
): {
  readonly restore: boolean;
  readonly answerNames: readonly NamePattern[];
  readonly answerValues: readonly NamePattern[];
} {
  const rest = [...words];
  const answerNames: NamePattern[] = [];
  const answerValues: NamePattern[] = [];
  let restore = false;
  while (rest.length > 0) {
    if (rest[0] === 'answer') rest.shift();
    const kind = rest.shift() ?? '';
    if (kind === 'auto' || (kind === 'name' && rest[0] === 'auto')) {
      if (kind === 'name') rest.shift();
      restore = true;
      continue;
    }
    const [from, to] = rest.splice(0, 2);
    if ((kind !== 'name' && kind !== 'value') || from === undefined || to === undefined)
      throw new CorefileError(
        line,
        `the part after the names should read "answer auto", "answer name FROM TO" or "answer value FROM TO", not "${words.join(' ')}"`,
      );
    (kind === 'name' ? answerNames : answerValues).push({ from, to });
  }
  return { restore, answerNames, answerValues };
}
