// eslint-disable-next-line no-control-regex -- a line break would start another directive
const withoutControls = (text: string): string => text.replace(/[\u0000-\u001f\u007f]/g, '');

/** Quotes arbitrary text as a single HAProxy configuration argument. Control characters are removed. */
export function word(text: string): string {
  const clean = withoutControls(text);
  // HAProxy treats an empty argument as missing.
  if (clean === '') return "' '";
  return /^[\w./:=-]+$/.test(clean) ? clean : `'${clean.replaceAll("'", `'"'"'`)}'`;
}

/** Quotes text as an argument of a sample expression, which is itself quoted as a configuration argument. */
export function argument(text: string): string {
  return text.replace(/[\\'"(),]/g, '\\$&');
}

/** Quotes a line of text, including its line break. */
export function line(text: string): string {
  return `"${withoutControls(text).replace(/["\\$]/g, '\\$&')}\\n"`;
}

/**
 * Escapes text for a log-format string, in which a percent sign starts a variable. HAProxy's header and path actions
 * use this format.
 */
export function literal(text: string): string {
  return text.replaceAll('%', '%%');
}

export function escapeRegex(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
}

/** HAProxy accepts 64 arguments per line. This leaves some for the start of the directive. */
const wordsMax = 50;

/** Returns an ACL that matches any of the values, split into lines of an allowed length. */
export function anyOf(name: string, sample: string, values: readonly string[]): readonly string[] {
  const lines: string[] = [];
  for (let at = 0; at < values.length; at += wordsMax)
    lines.push(
      `acl ${name} ${sample} ${values
        .slice(at, at + wordsMax)
        .map(word)
        .join(' ')}`,
    );
  return lines;
}
