import { formatLabels } from '../../api/selectors/label-selector.ts';
import type { Table, TableColumnDefinition } from '../../generated/types/meta-v1.ts';
import type { KubeObject } from '../server/object.ts';
import { escapeTerminal } from './escape-terminal.ts';
import { goValue } from '../../api/jsonpath/go-values.ts';

export interface TableStyle {
  readonly noHeaders?: boolean;
  readonly wide?: boolean;
  readonly withNamespace?: boolean;
  /** The prefix of each name, as in deployment.apps/web. */
  readonly kindLabel?: string | undefined;
  /** The label keys to show as columns. */
  readonly labels?: readonly string[];
  readonly showLabels?: boolean;
}

/** The parts of a Table that are printed. Rows built on the client have only cells. */
export type TableRows = Pick<Table, 'rows'> & { readonly columnDefinitions?: Table['columnDefinitions'] | null };

const eventNames: Readonly<Record<string, string>> = {
  ADDED: 'ADDED   ',
  MODIFIED: 'MODIFIED',
  DELETED: 'DELETED ',
  ERROR: 'ERROR   ',
};

/** Formats the tab-separated rows of one kind. The headers are printed once, with the first rows. */
export class TableLines {
  readonly #style: TableStyle;
  #columns: readonly TableColumnDefinition[] = [];
  #hasHeaders = false;
  constructor(style: TableStyle) {
    this.#style = style;
  }

  /** A table without column definitions reuses the previous ones, as in watch events. */
  add(table: TableRows, event?: string): string {
    const { noHeaders = false, wide = false } = this.#style;
    if ((table.columnDefinitions ?? []).length > 0) {
      const columns = table.columnDefinitions ?? [];
      if (columns.map(({ name }) => name).join('\t') !== this.#columns.map(({ name }) => name).join('\t'))
        this.#hasHeaders = false;
      this.#columns = columns;
    }
    if (table.rows.length === 0) return '';
    const shown = this.#columns.map(({ priority }) => wide || (priority ?? 0) === 0);
    const lines = table.rows.map((row) => this.#row(row, shown, event));
    if (!this.#hasHeaders && !noHeaders) lines.unshift(this.#headers(shown, event));
    this.#hasHeaders = true;
    return lines.map((line) => `${line}\n`).join('');
  }

  #headers(shown: readonly boolean[], event: string | undefined): string {
    const { withNamespace, labels = [], showLabels } = this.#style;
    return [
      ...(event === undefined ? [] : ['EVENT']),
      ...(withNamespace ? ['NAMESPACE'] : []),
      ...this.#columns.filter((_, at) => shown[at]).map(({ name }) => name.toUpperCase()),
      ...labels.map((key) => (key.split('/').at(-1) ?? '').toUpperCase()),
      ...(showLabels ? ['LABELS'] : []),
    ].join('\t');
  }

  #row({ cells, object }: Table['rows'][number], shown: readonly boolean[], event: string | undefined): string {
    const { withNamespace, kindLabel, labels = [], showLabels } = this.#style;
    const metadata = (object as KubeObject | undefined)?.metadata;
    const nameAt = this.#columns.findIndex(({ format, type }) => format === 'name' && type === 'string');
    const texts = cells.map((cell, at) =>
      at === nameAt && kindLabel !== undefined ? `${kindLabel}/${cellText(cell)}` : cellText(cell),
    );
    return [
      ...(event === undefined ? [] : [eventNames[event] ?? event]),
      ...(withNamespace ? [metadata?.namespace ?? ''] : []),
      ...texts.filter((_, at) => shown[at]),
      ...labels.map((key) => metadata?.labels?.[key] ?? ''),
      ...(showLabels ? [formatLabels(metadata?.labels)] : []),
    ].join('\t');
  }
}

/** Truncates a cell to its first line. */
function cellText(cell: unknown): string {
  if (cell === null || cell === undefined) return '';
  const text = goValue(cell);
  const end = text.search(/[\f\n\r]/);
  return escapeTerminal(end < 0 ? text : `${text.slice(0, end)}...`);
}
