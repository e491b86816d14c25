/** One value of the output, with its name in each format. */
export interface PrintedValue {
  readonly json: string;
  readonly field: string;
  readonly title: string;
  readonly value: number | string;
  /** The human-readable form for the formats simple and table. */
  readonly text?: string;
}

export const outputFormats = ['simple', 'json', 'fields', 'table'] as const;
export type OutputFormat = (typeof outputFormats)[number];

export function formatColumns(format: OutputFormat, columns: readonly PrintedValue[]): string {
  const texts = columns.map((column) => column.text ?? String(column.value));
  switch (format) {
    case 'simple':
      return `${texts.join(', ')}\n`;
    case 'json':
      return `${JSON.stringify(Object.fromEntries(columns.map((column) => [column.json, column.value])))}\n`;
    case 'fields':
      return columns.map((column) => `"${column.field}" : ${column.value}\n`).join('');
    case 'table': {
      const titles = columns.map((column) => column.title.toUpperCase());
      const widths = columns.map((_, i) => Math.max((titles[i] as string).length, (texts[i] as string).length));
      const line = `+${widths.map((width) => '-'.repeat(width + 2)).join('+')}+\n`;
      const head = titles.map((title, i) => ` ${centered(title, widths[i] as number)} `).join('|');
      const body = texts
        .map(
          (text, i) =>
            ` ${/^-?[\d.]+( [kMGTPE]?B)?$/.test(text) ? text.padStart(widths[i] as number) : text.padEnd(widths[i] as number)} `,
        )
        .join('|');
      return `${line}|${head}|\n${line}|${body}|\n${line}`;
    }
  }
}

function centered(text: string, width: number): string {
  const left = Math.floor((width - text.length) / 2);
  return text.padStart(text.length + left).padEnd(width);
}
