import type {
  AlarmRequest,
  Compare,
  DeleteRangeRequest,
  InternalRaftRequest,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../../pkg/generated/grpc/etcd.ts';
import { PermissionsModel } from './permissions-model.ts';

/** One key at one revision, as etcd's documentation defines it. `version` 0 is a deletion. */
export interface ModelVersion {
  readonly key: string;
  readonly value: string;
  readonly create: number;
  readonly mod: number;
  readonly sub: number;
  readonly version: number;
  readonly lease: string;
}

export interface ModelEvent {
  readonly version: ModelVersion;
  readonly previous: ModelVersion | undefined;
}

/** The expected effect of a log entry. */
export interface ModelEffect {
  readonly revision: number;
  readonly events: readonly ModelEvent[];
  readonly refused: boolean;
}

const none: readonly string[] = [];

interface Draft {
  readonly revision: number;
  readonly events: ModelEvent[];
  readonly keys: Map<string, ModelVersion | undefined>;
  readonly attached: Map<string, string>;
}

/**
 * A second, simple implementation of the store: a list of revisions, the live keys and the leases. It gets the
 * committed log once and defines the expected state of each member. It shares no code with the store that it checks.
 */
export class Model {
  /** revisions[r]: what revision r changed; nothing below 2. */
  readonly revisions: (readonly ModelEvent[])[] = [[], []];
  readonly leases = new Map<string, { readonly ttl: number; readonly keys: Set<string> }>();
  readonly #live = new Map<string, ModelVersion>();
  readonly #marks: {
    readonly revision: number;
    readonly compactRevision: number;
    readonly leases: readonly string[];
  }[] = [];
  readonly #ttlMin: number;
  compactRevision = -1;
  readonly #full = new Set<string>();
  readonly #rights = new PermissionsModel((lease) => this.leases.get(lease)?.keys ?? []);
  constructor(ttlMin: number) {
    this.#ttlMin = ttlMin;
  }
  get revision(): number {
    return this.revisions.length - 1;
  }
  get liveKeys(): ReadonlyMap<string, ModelVersion> {
    return this.#live;
  }

  get full(): boolean {
    return this.#full.size > 0;
  }

  /** Applies entries in order. `request` is undefined for an entry that does not affect the model. */
  apply(index: number, request: InternalRaftRequest | undefined): ModelEffect {
    const before = this.revision;
    const refused = request !== undefined && !this.#apply(request);
    const leases =
      this.leases.size === 0
        ? none
        : [...this.leases].map(([id, { ttl, keys }]) => `${id}/${ttl}/${[...keys].sort().join(',')}`);
    this.#marks[index] = { revision: this.revision, compactRevision: this.compactRevision, leases };
    return {
      revision: this.revision,
      events: this.revision > before ? (this.revisions[this.revision] ?? []) : [],
      refused,
    };
  }

  /** Live keys of [from, to) at `revision`, in order. */
  rangeAt(from: string, to: string, revision: number): ModelVersion[] {
    const found = new Map<string, ModelVersion>();
    for (let at = 2; at <= revision; at++) {
      for (const { version } of this.revisions[at] ?? []) {
        if (version.key < from || version.key >= to) continue;
        if (version.version === 0) found.delete(version.key);
        else found.set(version.key, version);
      }
    }
    return [...found.values()].sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  /** Returns the expected state after entry `index` as text; equal states have equal texts. */
  digestAt(index: number): string {
    const { revision, compactRevision, leases } = this.#marks[index] ?? {
      revision: 1,
      compactRevision: -1,
      leases: none,
    };
    const versions = this.revisions.slice(0, revision + 1).flatMap((events) => events.map(({ version }) => version));
    return digestOf(revision, compactRevision, versions, leases);
  }

  #apply(request: InternalRaftRequest): boolean {
    if (!this.#rights.permits(request)) return false;
    this.#rights.apply(request);
    if (request.put !== undefined) {
      const { put } = request;
      if (this.full || !this.#mayPut(put)) return false;
      return this.#write((draft) => this.#put(draft, put));
    }
    if (request.delete_range !== undefined) {
      const { delete_range: deletion } = request;
      return this.#write((draft) => this.#delete(draft, deletion));
    }
    if (request.txn !== undefined) return this.#txn(request.txn);
    if (request.compaction !== undefined) return this.#compact(Number(request.compaction.revision ?? 0));
    if (request.lease_grant !== undefined)
      return this.#grant(idOf(request.lease_grant.ID), Number(request.lease_grant.TTL ?? 0));
    if (request.lease_revoke !== undefined) return this.#revoke(idOf(request.lease_revoke.ID));
    if (request.alarm !== undefined) this.#alarm(request.alarm);
    return true;
  }

  #alarm({ action, memberID, alarm }: AlarmRequest): void {
    if ((alarm ?? 'NONE') === 'CORRUPT') return;
    const member = idOf(memberID);
    if (action === 'ACTIVATE') this.#full.add(member);
    else if (action === 'DEACTIVATE' && member === '0') this.#full.clear();
    else if (action === 'DEACTIVATE') this.#full.delete(member);
  }

  #write(body: (draft: Draft) => void): boolean {
    const draft: Draft = { revision: this.revision + 1, events: [], keys: new Map(), attached: new Map() };
    body(draft);
    for (const [key, version] of draft.keys) {
      if (version === undefined) this.#live.delete(key);
      else this.#live.set(key, version);
    }
    for (const [key, lease] of draft.attached) {
      for (const { keys } of this.leases.values()) keys.delete(key);
      this.leases.get(lease)?.keys.add(key);
    }
    if (draft.events.length > 0) this.revisions.push(draft.events);
    return true;
  }
  #current(draft: Draft, key: string): ModelVersion | undefined {
    return draft.keys.has(key) ? draft.keys.get(key) : this.#live.get(key);
  }
  #mayPut(put: PutRequest): boolean {
    if ((put.ignore_value === true || put.ignore_lease === true) && !this.#live.has(textOf(put.key))) return false;
    return idOf(put.lease) === '0' || this.leases.has(idOf(put.lease));
  }
  #put(draft: Draft, put: PutRequest): void {
    const key = textOf(put.key);
    const previous = this.#current(draft, key);
    const lease = put.ignore_lease === true ? (previous?.lease ?? '0') : idOf(put.lease);
    const version: ModelVersion = {
      key,
      value: put.ignore_value === true ? (previous?.value ?? '') : textOf(put.value),
      lease,
      mod: draft.revision,
      sub: draft.events.length,
      create: previous?.create ?? draft.revision,
      version: (previous?.version ?? 0) + 1,
    };
    draft.events.push({ version, previous: this.#live.get(key) });
    draft.keys.set(key, version);
    draft.attached.set(key, lease);
  }
  #delete(draft: Draft, request: DeleteRangeRequest): void {
    const from = textOf(request.key);
    const to =
      request.range_end === undefined || request.range_end.length === 0 ? undefined : textOf(request.range_end);
    const keys = [...this.#live.keys()].filter((key) =>
      to === undefined ? key === from : key >= from && (to === '\0' || key < to),
    );
    for (const key of keys.sort()) this.#deleteKey(draft, key);
  }
  #deleteKey(draft: Draft, key: string): void {
    if (this.#current(draft, key) === undefined) return;
    draft.events.push({
      version: { key, value: '', create: 0, mod: draft.revision, sub: draft.events.length, version: 0, lease: '0' },
      previous: this.#live.get(key),
    });
    draft.keys.set(key, undefined);
    draft.attached.set(key, '0');
  }
  #txn(txn: TxnRequest): boolean {
    const ops = ((txn.compare ?? []).every((compare) => this.#holds(compare)) ? txn.success : txn.failure) ?? [];
    const branches = [...(txn.success ?? []), ...(txn.failure ?? [])];
    if (this.full && branches.some((op) => op.request_put !== undefined)) return false;
    if (!ops.every((op) => op.request_put === undefined || this.#mayPut(op.request_put))) return false;
    if (!ops.every((op) => this.#mayRead(op))) return false;
    return this.#write((draft) => {
      for (const op of ops) {
        if (op.request_put !== undefined) this.#put(draft, op.request_put);
        if (op.request_delete_range !== undefined) this.#delete(draft, op.request_delete_range);
      }
    });
  }
  #mayRead(op: RequestOp): boolean {
    const revision = Number(op.request_range?.revision ?? 0);
    return revision <= this.revision && (revision === 0 || revision >= this.compactRevision);
  }
  #holds(compare: Compare): boolean {
    const version = this.#live.get(textOf(compare.key));
    const sign = compareTo(compare, version);
    if (sign === undefined) return false;
    switch (compare.result ?? 'EQUAL') {
      case 'EQUAL':
        return sign === 0;
      case 'NOT_EQUAL':
        return sign !== 0;
      case 'GREATER':
        return sign > 0;
      default:
        return sign < 0;
    }
  }
  #compact(revision: number): boolean {
    if (revision <= this.compactRevision || revision > this.revision) return false;
    this.compactRevision = revision;
    return true;
  }
  #grant(id: string, ttl: number): boolean {
    if (this.full || this.leases.has(id)) return false;
    this.leases.set(id, { ttl: Math.max(ttl, this.#ttlMin), keys: new Set() });
    return true;
  }
  #revoke(id: string): boolean {
    const lease = this.leases.get(id);
    if (lease === undefined) return false;
    const keys = [...lease.keys].sort();
    this.leases.delete(id);
    return this.#write((draft) => {
      for (const key of keys) this.#deleteKey(draft, key);
    });
  }
}

function compareTo(compare: Compare, version: ModelVersion | undefined): number | undefined {
  switch (compare.target ?? 'VERSION') {
    case 'VERSION':
      return (version?.version ?? 0) - Number(compare.version ?? 0);
    case 'CREATE':
      return (version?.create ?? 0) - Number(compare.create_revision ?? 0);
    case 'MOD':
      return (version?.mod ?? 0) - Number(compare.mod_revision ?? 0);
    case 'VALUE': {
      if (version === undefined) return undefined;
      const wanted = textOf(compare.value);
      return version.value === wanted ? 0 : version.value < wanted ? -1 : 1;
    }
    default: {
      const wanted = BigInt(idOf(compare.lease));
      const own = BigInt(version?.lease ?? '0');
      return own === wanted ? 0 : own < wanted ? -1 : 1;
    }
  }
}

export function textOf(bytes: Uint8Array | undefined): string {
  return bytes === undefined ? '' : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
}

function idOf(id: number | string | bigint | undefined): string {
  return BigInt(id ?? 0).toString();
}

/**
 * Returns a state as text: everything that reads at or after the compaction can see, and the leases with their keys. Of
 * the time before the compaction only the newest version of a key counts, and only if it lives and nothing replaced it
 * at the compacted revision itself.
 */
export function digestOf(
  revision: number,
  compactRevision: number,
  versions: readonly Omit<ModelVersion, 'sub'>[],
  leases: readonly string[],
): string {
  const old = new Map<string, Omit<ModelVersion, 'sub'>>();
  for (const version of versions)
    if (version.mod < compactRevision && version.mod > (old.get(version.key)?.mod ?? 0)) old.set(version.key, version);
  for (const version of versions) if (version.mod === compactRevision) old.delete(version.key);
  const kept = [
    ...[...old.values()].filter((version) => version.version > 0),
    ...versions.filter((version) => version.mod >= compactRevision),
  ];
  const lines = kept.map(
    (version) => `${version.key}=${version.value}/${version.create}/${version.mod}/${version.version}/${version.lease}`,
  );
  return `revision ${revision} compacted ${compactRevision}\n${lines.sort().join('\n')}\n${[...leases].sort().join('\n')}`;
}
