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
