import { humanDuration } from '../../api/meta/time.ts';

/** Formats rows as columns that are at least ten characters wide and three spaces apart. */
export function tableText(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(10, ...rows.map((row) => (row[column] ?? '').length + 3)));
  return rows
    .map(
      (row) =>
        `${row.map((cell, column) => (column === row.length - 1 ? cell : cell.padEnd(widths[column] ?? 0))).join('')}\n`,
    )
    .join('');
}

/** Formats a duration in its largest unit only: 23h, 364d, 9y. */
export function shortDuration(ms: number): string {
  const seconds = Math.trunc(ms / 1000);
  if (seconds < 60) return humanDuration(ms);
  if (seconds < 3600) return `${Math.trunc(seconds / 60)}m`;
  if (seconds < 86_400) return `${Math.trunc(seconds / 3600)}h`;
  return seconds < 365 * 86_400 ? `${Math.trunc(seconds / 86_400)}d` : `${Math.trunc(seconds / 365 / 86_400)}y`;
}
