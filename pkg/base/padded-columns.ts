/** Formats rows as lines. Each cell but the last is padded to the widest of its column, plus `padding`. */
export function paddedColumns(rows: readonly (readonly string[])[], { widthMin = 10, padding = 3 } = {}): string {
  const widths = (rows[0] ?? []).map((_, column) =>
    rows.reduce((width, row) => Math.max(width, (row[column] ?? '').length + padding), widthMin),
  );
  const line = (row: readonly string[]): string =>
    row.map((cell, column) => (column === row.length - 1 ? cell : cell.padEnd(widths[column] ?? widthMin))).join('');
  return rows.map((row) => `${line(row)}\n`).join('');
}
