import { boxedTable } from '../ctl/boxed-table.ts';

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
      const titles = columns.map(({ title }) => title);
      const align = (text: string, width: number): string =>
        /^-?[\d.]+( [kMGTPE]?B)?$/.test(text) ? text.padStart(width) : text.padEnd(width);
      return `${boxedTable({ titles, rows: [texts] }, align).join('\n')}\n`;
    }
  }
}
