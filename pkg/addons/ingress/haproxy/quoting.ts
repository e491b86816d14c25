// eslint-disable-next-line no-control-regex -- a line break would start another directive
const withoutControls = (text: string): string => text.replace(/[\u0000-\u001f\u007f]/g, '');

/** Returns text as one word of a HAProxy configuration, whatever it contains. Control characters are removed. */
export function word(text: string): string {
  const clean = withoutControls(text);
  // An empty word counts as a missing one.
  if (clean === '') return "' '";
  return /^[\w./:=-]+$/.test(clean) ? clean : `'${clean.replaceAll("'", `'"'"'`)}'`;
}

/** Text as an argument of a sample, inside of the word that the sample is. */
export function argument(text: string): string {
  return text.replace(/[\\'"(),]/g, '\\$&');
}

/** A line of text, with its line break. */
export function line(text: string): string {
  return `"${withoutControls(text).replace(/["\\$]/g, '\\$&')}\\n"`;
}

/** Text inside of a log format, which HAProxy's header and path actions take: a percent sign starts a variable there. */
export function literal(text: string): string {
  return text.replaceAll('%', '%%');
}

export function escapeRegex(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
}

/** HAProxy takes 64 words on a line; what comes before them is counted in. */
const wordsMax = 50;

/** A condition that holds when one of many values matches, on lines of an allowed length. */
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
