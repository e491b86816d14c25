import { alignColumns, tableLayout } from './align-columns.ts';

/** Aligns rows in columns, as `get` prints them. */
export function tableText(rows: readonly (readonly string[])[]): string {
  return alignColumns(rows.map((row) => `${row.join('\t')}\n`).join(''), tableLayout);
}
