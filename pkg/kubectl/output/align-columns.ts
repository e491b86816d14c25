export interface ColumnLayout {
  /** The minimum column width, including padding. */
  readonly widthMin: number;
  readonly padding: number;
  /** The column widths of earlier calls, so that a column never shrinks. Each call updates them. */
  readonly remembered?: number[];
}

/** The layout of `get` and similar commands. */
export const tableLayout: ColumnLayout = { widthMin: 6, padding: 3 };
/** The layout of `describe`. */
export const describeLayout: ColumnLayout = { widthMin: 0, padding: 2 };

/**
 * Aligns cells that end with a tab. A column is as wide as its widest cell in neighbouring lines; a line without a cell
 * there ends the column, and below it a new one begins:
 *
 *   Name:\ta             Name:  a
 *   Labels:\tb=c         Labels:  b=c      (one column: both get the width of "Labels:")
 *   Containers:          Containers:       (no tab: ends the column)
 *     c:\td                c:  d
 */
export function alignColumns(text: string, layout: ColumnLayout): string {
  const lines = text.split('\n').map((line) => line.split('\t'));
  const widths = lines.map((): number[] => []);
  const measure = (from: number, to: number, column: number): void => {
    for (let at = from; at < to; at++) {
      if (column >= (lines[at]?.length ?? 0) - 1) continue;
      let end = at;
      let width = layout.widthMin;
      for (; end < to && column < (lines[end]?.length ?? 0) - 1; end++)
        width = Math.max(width, lengthOf(lines[end]?.[column] ?? '') + layout.padding);
      if (layout.remembered !== undefined) {
        width = Math.max(width, layout.remembered[column] ?? 0);
        layout.remembered[column] = width;
      }
      for (let line = at; line < end; line++) widths[line]?.push(width);
      measure(at, end, column + 1);
      at = end;
    }
  };
  measure(0, lines.length, 0);
  return lines
    .map((cells, line) => cells.map((cell, column) => padded(cell, widths[line]?.[column] ?? 0)).join(''))
    .join('\n');
}

/** Counts code points, not UTF-16 units. */
function lengthOf(text: string): number {
  return [...text].length;
}

function padded(cell: string, width: number): string {
  return cell + ' '.repeat(Math.max(0, width - lengthOf(cell)));
}
