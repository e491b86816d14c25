/** Wraps text at `columns`, indenting every line but the first by `indent` spaces. */
export function wrapText(text: string, indent: number, columns: number): string {
  const lines = text.match(new RegExp(`\\S.{0,${columns - indent - 1}}(?=\\s|$)|\\S+`, 'g')) ?? [];
  return lines.join(`\n${' '.repeat(indent)}`);
}
