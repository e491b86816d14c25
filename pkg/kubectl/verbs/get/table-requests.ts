import type { Table, TableColumnDefinition } from '../../../generated/types/meta-v1.ts';
import { ageOf } from '../../../api/meta/time.ts';
import type { Call } from '../../command.ts';
import type { TableRows } from '../../output/table-lines.ts';
import { type KubeList, type KubeObject, objectName } from '../../server/object.ts';
import { type ObjectPlace, pathOf, type Query, type ServerRequest } from '../../server/server.ts';

export const tableAccept =
  'application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json';

const column = (name: string, format: string): TableColumnDefinition => ({
  name,
  format,
  type: 'string',
  description: '',
  priority: 0,
});
const nameAndAge = [column('Name', 'name'), column('Age', '')];

/** For servers that make no tables, and with --server-print=false. */
function plainTable(answer: KubeList | KubeObject, nowMs: number): TableRows {
  const list = answer as KubeList;
  const items = Array.isArray(list.items) ? (list.items as readonly KubeObject[]) : [answer as KubeObject];
  const rows = items.map((object) => ({
    cells: [objectName(object), ageOf(object.metadata.creationTimestamp, nowMs)],
    object: object as unknown as NonNullable<Table['rows'][number]['object']>,
  }));
  return { columnDefinitions: nameAndAge, rows };
}

export function tableOfAnswer(answer: unknown, nowMs: number): TableRows {
  const table = answer as Table;
  return table.kind === 'Table' || 'columnDefinitions' in table
    ? { ...table, rows: table.rows ?? [] }
    : plainTable(answer as KubeObject, nowMs);
}

/** Asks for the server's own table, with whole objects in it when they are to be sorted. */
export function tableOptions({ flags }: Call, query: Query = {}): ServerRequest {
  if (!flags.on('server-print', true)) return { query };
  return { accept: tableAccept, query: { ...query, includeObject: flags.has('sort-by') ? 'Object' : undefined } };
}

/** The tables of all pages of a list. */
export async function listTables(call: Call, place: ObjectPlace, query: Query): Promise<readonly TableRows[]> {
  const tables: TableRows[] = [];
  const limit = call.flags.has('sort-by') ? undefined : call.flags.int('chunk-size', 500) || undefined;
  for (let token: string | undefined; ; ) {
    const answer = await call.server.json<KubeList>(
      'GET',
      pathOf(place),
      tableOptions(call, { ...query, limit, continue: token }),
    );
    tables.push(tableOfAnswer(answer, call.terminal.clock.nowMs()));
    token = answer.metadata?.continue;
    if (token === undefined || token === '') return tables;
  }
}

export async function oneTable(call: Call, place: ObjectPlace): Promise<TableRows> {
  const answer = await call.server.get(place, call.flags.text('subresource'), tableOptions(call));
  return tableOfAnswer(answer, call.terminal.clock.nowMs());
}
