import type { Call } from '../../command.ts';
import { Failures } from '../../failure.ts';
import { collectObjects } from '../../objects/read-objects.ts';
import { alignColumns, tableLayout } from '../../output/align-columns.ts';
import { pathOfFlag } from '../../output/path-of-flag.ts';
import { sortedBy } from '../../output/sort-objects.ts';
import { TableLines, type TableRows, type TableStyle } from '../../output/table-lines.ts';
import { type Kind, labelOf } from '../../server/kind.ts';
import type { KubeObject } from '../../server/object.ts';
import { getOptions } from './print-objects.ts';
import { listTables, oneTable } from './table-requests.ts';

interface Part {
  readonly kind: Kind;
  readonly table: TableRows;
}

/** Prints one table for each kind, separated by blank lines, for the default format and -o wide. */
export async function printTables(call: Call): Promise<void> {
  const { flags, terminal, namespace } = call;
  const asObject = (table: TableRows): KubeObject => ({ apiVersion: '', kind: 'Table', metadata: {}, table });
  const { objects, errors } = await collectObjects(call, {
    ...getOptions(call),
    read: async (location) => asObject(await oneTable(call, location)),
    list: async (location, query) => (await listTables(call, location, query)).map(asObject),
  });
  const parts = objects.map(({ kind, object }) => ({ kind, table: object['table'] as TableRows }));
  const text = tablesText(call, parts);
  terminal.out(text);
  if (errors.length > 0) throw new Failures(errors);
  if (text === '' && !flags.on('ignore-not-found')) {
    const isOfNamespace = !flags.on('all-namespaces') && parts.every(({ kind }) => kind.namespaced);
    terminal.err(isOfNamespace ? `No resources found in ${namespace} namespace.\n` : 'No resources found\n');
  }
}

export function styleOf({ flags }: Call, kind: Kind, withKind: boolean): TableStyle {
  return {
    noHeaders: flags.on('no-headers'),
    wide: flags.text('output') === 'wide',
    withNamespace: flags.on('all-namespaces') && kind.namespaced,
    kindLabel: withKind || flags.on('show-kind') ? labelOf(kind) : undefined,
    labels: flags.all('label-columns'),
    showLabels: flags.on('show-labels'),
  };
}

function tablesText(call: Call, parts: readonly Part[]): string {
  const withKind = new Set(parts.map(({ kind }) => kind)).size > 1;
  const tables: string[] = [];
  let last: Kind | undefined;
  let lines = new TableLines({});
  let text = '';
  const end = (): void => {
    if (text !== '') tables.push(alignColumns(text, tableLayout));
    text = '';
  };
  for (const { kind, table } of parts) {
    if (kind !== last) {
      end();
      lines = new TableLines(styleOf(call, kind, withKind));
      last = kind;
    }
    text += lines.add(sortedTable(call, table));
  }
  end();
  return tables.join(call.flags.on('no-headers') ? '' : '\n');
}

/** Upstream prints nothing when none of several objects has the field to sort by. */
export function sortedTable({ flags }: Call, table: TableRows): TableRows {
  const by = flags.text('sort-by', '');
  if (by === '' || table.rows.length < 2) return table;
  const rows = sortedBy(table.rows, pathOfFlag(by), ({ object }) => object ?? null);
  return { ...table, rows: rows ?? [] };
}
