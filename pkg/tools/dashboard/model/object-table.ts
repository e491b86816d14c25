import type { ObjectMeta } from '../../../generated/types/meta-v1.ts';
import type { ObjectId } from '../../history/change.ts';
import { byName } from '../../diagnosis/model/by-name.ts';

export interface ObjectRow {
  readonly id: ObjectId;
  readonly metadata: ObjectMeta;
  /** Returns one value per column. Ages are relative to `nowMs`. */
  readonly cells: (nowMs: number) => readonly unknown[];
}

/** The objects of one resource with the columns of `kubectl get`. */
export interface ObjectTable {
  /** Columns with a priority above 0 are those of `-o wide`. */
  readonly columns: readonly { readonly name: string; readonly priority?: number | undefined }[];
  readonly rows: readonly ObjectRow[];
}

export interface SortOrder {
  /** A column name. Any name that the table does not have sorts by namespace and name. */
  readonly column: string;
  readonly isDescending: boolean;
}

export function cellText(cell: unknown): string {
  if (cell === undefined || cell === null) return '';
  return typeof cell === 'string' ? cell : JSON.stringify(cell);
}

const unitSeconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400, y: 31_536_000 };
const durationColumns = /^(Age|Last Seen|First Seen|Last Schedule|Duration)$/;

/** Converts a duration such as `2m30s` to seconds, so that it sorts before `1h`. */
function secondsOf(duration: string): string {
  const parts = [...duration.matchAll(/(\d+)([smhdy])/g)];
  return String(parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (unitSeconds[unit] ?? 0), 0));
}

export function sortRows(
  { columns, rows }: ObjectTable,
  { column, isDescending }: SortOrder,
  nowMs: number,
): readonly ObjectRow[] {
  const index = columns.findIndex(({ name }) => name === column);
  const keyOf = (row: ObjectRow): string => {
    if (index < 0) return '';
    const text = cellText(row.cells(nowMs)[index]);
    return durationColumns.test(column) ? secondsOf(text) : text;
  };
  const sorted = rows
    .map((row) => ({ row, key: keyOf(row) }))
    .sort((a, b) => (a.key === b.key ? (a.row.id < b.row.id ? -1 : 1) : byName(a.key, b.key)))
    .map(({ row }) => row);
  return isDescending ? sorted.reverse() : sorted;
}
