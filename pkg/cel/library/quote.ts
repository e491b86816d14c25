const escapes: Readonly<Record<string, string>> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '\\': '\\\\',
  '"': '\\"',
};

/** Quotes a string, with every escape sequence of the language. */
export function quote(text: string): string {
  let quoted = '"';
  for (const char of Buffer.from(text, 'utf8').toString('utf8')) quoted += escapes[char] ?? char;
  return `${quoted}"`;
}

function codeEscape(char: string): string {
  const code = char.codePointAt(0) ?? 0;
  const hex = code.toString(16);
  if (code < 0x80) return `\\x${hex.padStart(2, '0')}`;
  return code < 0x10000 ? `\\u${hex.padStart(4, '0')}` : `\\U${hex.padStart(8, '0')}`;
}

/** Like `quote`, but also escapes the characters that Go's %q does not print. */
export function quotePrintable(text: string): string {
  return quote(text).replace(/[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, codeEscape);
}
