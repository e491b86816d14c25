import type { IKeyValue, IResponseHeader } from 'etcd3';
import { boxedTable, type Table } from './boxed-table.ts';
import { EtcdctlError } from './errors.ts';
import { goJson, goQuote, omitEmpty, type GoStruct, type GoValue } from './go-format.ts';

export type Line = string | Buffer;

/** A response in each format that upstream has for it. Without `simple`, that format prints the table's rows. */
export interface Views {
  readonly simple?: () => readonly Line[];
  readonly json?: () => GoValue;
  readonly fields?: () => readonly string[];
  readonly table?: () => Table;
}

const formats = ['simple', 'json', 'fields', 'table'] as const;

export class Printer {
  readonly format: (typeof formats)[number];
  readonly isHex: boolean;
  readonly #write: (chunk: Line) => void;

  constructor(format: string, isHex: boolean, write: (chunk: Line) => void) {
    const known = formats.find((name) => name === format);
    if (known === undefined)
      throw new EtcdctlError('badFeature', `unsupported output format "${format}": use ${formats.join(', ')}`);
    this.format = known;
    this.isHex = isHex;
    this.#write = write;
  }

  print(views: Views): void {
    const lines = this.#lines(views);
    if (lines === undefined) throw new EtcdctlError('badFeature', `${this.format} not supported as output format`);
    const newline = Buffer.from('\n');
    this.#write(Buffer.concat(lines.flatMap((line) => [Buffer.from(line), newline])));
  }

  #lines({ simple, json, fields, table }: Views): readonly Line[] | undefined {
    switch (this.format) {
      case 'simple':
        return simple?.() ?? table?.().rows.map((row) => row.join(', '));
      case 'json':
        return json && [goJson(json())];
      case 'fields':
        return fields?.();
      case 'table':
        return table && boxedTable(table());
    }
  }

  /** The key and the value in the format `simple`. */
  pair(kv: IKeyValue | null): readonly Line[] {
    if (kv === null) return [];
    return [kv.key, kv.value].map((bytes) => (this.isHex ? bytes.toString('hex').replace(/../g, '\\x$&') : bytes));
  }
}

export function hexId(decimal: string): string {
  return BigInt(decimal).toString(16);
}

/** Lines of the format `fields`. */
export function fieldLines(fields: Readonly<Record<string, string | number | boolean>>, prefix = ''): string[] {
  return Object.entries(fields).map(([name, value]) => `"${prefix}${name}" : ${value}`);
}

/** etcd 3.4 omits the header of some responses. */
export function headerJson(header: IResponseHeader | null): GoStruct | undefined {
  if (header === null) return undefined;
  return omitEmpty({
    cluster_id: BigInt(header.cluster_id),
    member_id: BigInt(header.member_id),
    revision: BigInt(header.revision),
    raft_term: BigInt(header.raft_term),
  });
}

export function headerFields(header: IResponseHeader | null): readonly string[] {
  if (header === null) return [];
  const { cluster_id: ClusterID, member_id: MemberID, revision: Revision, raft_term: RaftTerm } = header;
  return fieldLines({ ClusterID, MemberID, Revision, RaftTerm });
}

export function pairJson(kv: IKeyValue | null): GoStruct | undefined {
  if (kv === null) return undefined;
  return omitEmpty({
    key: kv.key,
    create_revision: BigInt(kv.create_revision),
    mod_revision: BigInt(kv.mod_revision),
    version: BigInt(kv.version),
    value: kv.value,
    lease: BigInt(kv.lease),
  });
}

export function pairFields(kv: IKeyValue | null, prefix = ''): readonly string[] {
  if (kv === null) return [];
  const fields = {
    Key: goQuote(kv.key),
    CreateRevision: kv.create_revision,
    ModRevision: kv.mod_revision,
    Version: kv.version,
    Value: goQuote(kv.value),
    Lease: kv.lease,
  };
  return fieldLines(fields, prefix);
}
