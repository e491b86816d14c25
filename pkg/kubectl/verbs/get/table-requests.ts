import type { Table, TableColumnDefinition } from '../../../generated/types/meta-v1.ts';
import { ageOf } from '../../../api/meta/time.ts';
import type { Call } from '../../command.ts';
import type { TableRows } from '../../output/table-lines.ts';
import { asJson, type KubeList, type KubeObject, objectName } from '../../server/object.ts';
import { type ObjectLocation, pathOf, type Query, type ServerRequest } from '../../server/server.ts';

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

/** Builds a table on the client, for servers without Table support and for --server-print=false. */
function plainTable(reply: KubeList | KubeObject, nowMs: number): TableRows {
  const list = reply as KubeList;
  const items = Array.isArray(list.items) ? (list.items as readonly KubeObject[]) : [reply as KubeObject];
  const rows = items.map((object) => ({
    cells: [objectName(object), ageOf(object.metadata.creationTimestamp, nowMs)],
    object: asJson(object),
  }));
  return { columnDefinitions: nameAndAge, rows };
}

export function tableOfResponse(reply: unknown, nowMs: number): TableRows {
  const table = reply as Table;
  return table.kind === 'Table' || 'columnDefinitions' in table
    ? { ...table, rows: table.rows ?? [] }
    : plainTable(reply as KubeObject, nowMs);
}

/** Requests a server-side Table, with full objects if they are needed for sorting. */
export function tableOptions({ flags }: Call, query: Query = {}): ServerRequest {
  if (!flags.on('server-print', true)) return { query };
  return { accept: tableAccept, query: { ...query, includeObject: flags.has('sort-by') ? 'Object' : undefined } };
}

/** Returns one table for each page of a list. */
export async function listTables(call: Call, location: ObjectLocation, query: Query): Promise<readonly TableRows[]> {
  const tables: TableRows[] = [];
  const limit = call.flags.has('sort-by') ? undefined : call.flags.int('chunk-size', 500) || undefined;
  for (let token: string | undefined; ;) {
    const reply = await call.server.json<KubeList>(
      'GET',
      pathOf(location),
      tableOptions(call, { ...query, limit, continue: token }),
    );
    tables.push(tableOfResponse(reply, call.terminal.clock.nowMs()));
    token = reply.metadata?.continue;
    if (token === undefined || token === '') return tables;
  }
}

export async function oneTable(call: Call, location: ObjectLocation): Promise<TableRows> {
  const reply = await call.server.get(location, subresourceOf(call.flags), tableOptions(call));
  return tableOfResponse(reply, call.terminal.clock.nowMs());
}

/** Upstream ignores --subresource for objects that are named by files. */
export function subresourceOf(flags: Call['flags']): string | undefined {
  return flags.hasFiles ? undefined : flags.text('subresource');
}
