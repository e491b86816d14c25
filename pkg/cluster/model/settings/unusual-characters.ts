/** Web pages and word processors put these into copied text. They look like YAML's own characters, or like nothing. */
const lookAlikes: readonly (readonly [pattern: RegExp, description: string, fix: string])[] = [
  [/[\u00a0\u202f]/, 'a no-break space', 'replace it with an ordinary space'],
  [/[\u2000-\u200a\u205f\u3000]/, 'a typographic space', 'replace it with an ordinary space'],
  [/\p{Cf}/u, 'an invisible character', 'remove it'],
  [/[\u2010-\u2015\u2212]/, 'a typographic dash', 'replace it with "-"'],
  [/[\u2018-\u201f]/, 'a typographic quotation mark', 'replace it with a straight one'],
  [/\uff1a/, 'a full-width colon', 'replace it with ":"'],
];

/** Describes the first such character outside comments and quoted strings. It may be why a YAML file is invalid. */
export function describeUnusualCharacter(text: string): string | undefined {
  for (const [index, line] of text.split('\n').entries()) {
    const syntax = line.replaceAll(/"[^"]*"|'[^']*'|(^|[ \t])#.*/g, '');
    for (const [pattern, description, fix] of lookAlikes) {
      const codePoint = pattern.exec(syntax)?.[0].codePointAt(0);
      if (codePoint === undefined) continue;
      const digits = codePoint.toString(16).toUpperCase().padStart(4, '0');
      return `line ${index + 1} has ${description} (U+${digits}); ${fix}`;
    }
  }
  return undefined;
}
