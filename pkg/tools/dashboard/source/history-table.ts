import { defaultColumns, defaultRow } from '../../../api/columns.ts';
import type { JsonObject } from '../../../base/json.ts';
import { resourceName } from '../../history/change.ts';
import type { Objects } from '../../history/cluster-state.ts';
import type { ObjectTable } from '../model/object-table.ts';
import { recordedKinds } from './recorded-kinds.ts';

/** Builds the table that the API server would return for a watched resource. Cells are computed on demand. */
export function historyTable(resource: string, objects: Objects): ObjectTable {
  const { columns = defaultColumns, row = defaultRow } =
    recordedKinds.find((kind) => resourceName(kind.row) === resource)?.behavior ?? {};
  return {
    columns,
    rows: Array.from(objects, ([id, object]) => ({
      id,
      metadata: object.metadata,
      cells: (nowMs: number) => row({ ...object } as JsonObject, nowMs).cells,
    })),
  };
}
