import { RE2JS } from 're2js';
import { attempt } from '../../../base/errors.ts';

/** Only RE2 accepts `a(?i)+`. */
const repeatedFlags = /\(\?[imsU-]+\)[*+?{]/;

/** Whether the text is a valid RE2 (Go) regular expression that `toPcre` can translate. */
export function isPattern(text: string): boolean {
  if (repeatedFlags.test(text)) return false;
  return attempt(() => RE2JS.compile(text)) !== undefined;
}

/** As `isPattern`, but also accepts the lookaheads of PCRE, which paths for ingress-nginx use. */
export function isPathPattern(text: string): boolean {
  return isPattern(text.replace(/\(\?[=!]/g, '(?:'));
}

const quoted = /\\Q([\s\S]*?)(?:\\E|$)/y;
const codePoint = /\\x(?:\{([0-9A-Fa-f]+)\}|([0-9A-Fa-f]{2}))/y;
const setInClass = /\[:\^?\w+:\]|\\[dDsSwW]|\\[pP](?:\{[^}]*\}|.)/y;
/** PCRE2 allows a quantifier on an assertion only inside a group. */
const repeatedAssertion = /(?:[$^]|\\[AzbB])(?=[*+?{])/y;
const character = /\\[0-7]{1,3}|\\[\s\S]|[\s\S]/uy;

/**
 * Translates a valid RE2 pattern to PCRE2, which the proxy uses. They differ for unusual patterns: PCRE2 rejects
 * `[\w-.]`, and the proxy would then reject its whole configuration. The proxy compares bytes, so non-ASCII characters
 * are kept literally.
 */
export function toPcre(pattern: string): string {
  let at = 0;
  const take = (token: RegExp): RegExpExecArray | undefined => {
    token.lastIndex = at;
    const found = token.exec(pattern) ?? undefined;
    at += found?.[0].length ?? 0;
    return found;
  };
  const takeCharacter = (): string => {
    const [text, braced, plain] = take(codePoint) ?? [];
    if (text === undefined) return take(character)?.[0] ?? '';
    const code = Number.parseInt(braced ?? plain ?? '', 16);
    return code < 0x80 ? `\\x${code.toString(16).padStart(2, '0')}` : String.fromCodePoint(code);
  };
  const takeClass = (): string => {
    let written = take(/\[\^?/y)?.[0] ?? '';
    for (let isFirst = true; at < pattern.length && (isFirst || pattern[at] !== ']'); isFirst = false) {
      const set = take(setInClass)?.[0];
      if (set !== undefined) {
        written += set;
        continue;
      }
      written += inClass(takeCharacter());
      if (pattern[at] !== '-' || pattern[at + 1] === ']') continue;
      at++;
      written += `-${inClass(takeCharacter())}`;
    }
    at++;
    return `${written}]`;
  };
  let written = '';
  while (at < pattern.length) {
    const literal = take(quoted)?.[1];
    if (literal !== undefined) {
      written += literal.replace(/[^\w\s]/g, (one) => (one > '\x7f' ? one : `\\${one}`));
      continue;
    }
    const assertion = take(repeatedAssertion)?.[0];
    if (assertion !== undefined) written += `(?:${assertion})`;
    else written += pattern[at] === '[' ? takeClass() : takeCharacter();
  }
  return written;
}

const inClass = (one: string): string => ('-[]^:.='.includes(one) ? `\\${one}` : one);
