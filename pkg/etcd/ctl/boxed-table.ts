export interface Table {
  readonly titles: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

type Pad = (text: string, width: number) => string;

const center: Pad = (text, width) => text.padStart(Math.floor((width + text.length) / 2)).padEnd(width);

/** Returns the lines of a table with borders. `align` pads a cell, by default on the left. */
export function boxedTable(
  { titles, rows }: Table,
  align: Pad = (text, width) => text.padStart(width),
): readonly string[] {
  const widths = titles.map((title, i) => Math.max(title.length, ...rows.map((row) => row[i]?.length ?? 0)));
  const rule = `+${widths.map((width) => '-'.repeat(width + 2)).join('+')}+`;
  const line = (cells: readonly string[], pad: Pad): string =>
    `| ${widths.map((width, i) => pad(cells[i] ?? '', width)).join(' | ')} |`;
  const head = line(titles, (text, width) => center(text.toUpperCase(), width));
  return [rule, head, rule, ...rows.map((row) => line(row, align)), rule];
}
