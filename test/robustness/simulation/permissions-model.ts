import type {
  DeleteRangeRequest,
  InternalRaftRequest,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../../pkg/generated/grpc/etcd.ts';

interface Grant {
  readonly from: string;
  readonly to: string;
  readonly kind: string;
}

/**
 * An independent model of etcd's documented permissions, built from the committed log. It supports only the auth
 * requests that the simulated clients make.
 */
export class PermissionsModel {
  #enabled = false;
  #revision = 1;
  readonly #users = new Map<string, Set<string>>();
  readonly #roles = new Map<string, Map<string, Grant>>();
  readonly #keysOf: (lease: string) => Iterable<string>;
  constructor(keysOf: (lease: string) => Iterable<string>) {
    this.#keysOf = keysOf;
  }

  /** Returns false when the request must have no effect. */
  permits(request: InternalRaftRequest): boolean {
    if (!this.#enabled) return true;
    const { header } = request;
    const required = new RequiredPermissions(this.#keysOf);
    required.request(request);
    if (required.nothing) return true;
    const roles = this.#users.get(header?.username ?? '');
    if (roles === undefined || Number(header?.auth_revision ?? 0) < this.#revision) return false;
    if (roles.has('root')) return true;
    return !required.root && required.keys.every((one) => this.#covers(roles, one));
  }
  /** Applies a permitted request about users. */
  apply(request: InternalRaftRequest): void {
    if (request.auth_enable !== undefined) this.#enabled = this.#users.get('root')?.has('root') === true;
    const { auth_user_add: user, auth_role_add: role, auth_user_grant_role: granted } = request;
    if (user !== undefined) this.#change(!this.#users.has(user.name ?? ''), () => this.#addUser(user.name ?? ''));
    if (role !== undefined)
      this.#change(!this.#roles.has(role.name ?? ''), () => this.#roles.set(role.name ?? '', new Map()));
    if (granted !== undefined) {
      const roles = this.#users.get(granted.user ?? '');
      this.#change(roles?.has(granted.role ?? '') === false, () => roles?.add(granted.role ?? ''));
    }
    if (request.auth_user_change_password !== undefined) this.#revision++;
    const { auth_role_grant_permission: permission, auth_role_revoke_permission: revoked } = request;
    if (permission !== undefined) {
      const { key, range_end: end, permType } = permission.perm ?? {};
      const [from, to] = [textOf(key), textOf(end)];
      this.#roles.get(permission.name ?? '')?.set(`${from} ${to}`, { from, to, kind: permType ?? 'READ' });
      this.#revision++;
    }
    if (revoked !== undefined) {
      const grants = this.#roles.get(revoked.role ?? '');
      const name = `${textOf(revoked.key)} ${textOf(revoked.range_end)}`;
      this.#change(grants?.has(name) === true, () => grants?.delete(name));
    }
  }

  #change(isNew: boolean, change: () => void): void {
    if (!isNew) return;
    change();
    this.#revision++;
  }
  #addUser(name: string): void {
    this.#users.set(name, new Set());
  }
  #covers(roles: ReadonlySet<string>, { from, to, kind }: Grant): boolean {
    const grants = [...roles].flatMap((role) => [...(this.#roles.get(role)?.values() ?? [])]);
    return grants.some(
      (grant) =>
        grant.from <= from &&
        (to === '' ? from < grant.to : to <= grant.to) &&
        ['READWRITE', kind].includes(grant.kind),
    );
  }
}

/** The permissions that a request needs. */
class RequiredPermissions {
  root = false;
  known = false;
  readonly keys: Grant[] = [];
  readonly #keysOf: (lease: string) => Iterable<string>;
  constructor(keysOf: (lease: string) => Iterable<string>) {
    this.#keysOf = keysOf;
  }
  get nothing(): boolean {
    return !this.root && !this.known && this.keys.length === 0;
  }

  request(request: InternalRaftRequest): void {
    this.known = request.lease_grant !== undefined || request.lease_revoke !== undefined;
    this.root =
      request.compaction !== undefined ||
      (request.alarm !== undefined && (request.alarm.action ?? 'GET') !== 'GET') ||
      Object.keys(request).some((name) => name.startsWith('auth_') && name !== 'auth_status');
    if (request.put !== undefined) this.#put(request.put);
    if (request.delete_range !== undefined) this.#delete(request.delete_range);
    if (request.txn !== undefined) this.#txn(request.txn);
    if (request.lease_revoke !== undefined) this.#lease(request.lease_revoke.ID);
  }
  #put(put: PutRequest): void {
    this.#key('WRITE', put.key);
    if (put.prev_kv === true) this.#key('READ', put.key);
    this.#lease(put.lease);
  }
  #delete(deletion: DeleteRangeRequest): void {
    this.#key('WRITE', deletion.key, deletion.range_end);
    if (deletion.prev_kv === true) this.#key('READ', deletion.key, deletion.range_end);
  }
  #txn(txn: TxnRequest): void {
    for (const compare of txn.compare ?? []) this.#key('READ', compare.key, compare.range_end);
    for (const op of [...(txn.success ?? []), ...(txn.failure ?? [])]) this.#op(op);
  }
  #op(op: RequestOp): void {
    if (op.request_range !== undefined) this.#key('READ', op.request_range.key, op.request_range.range_end);
    if (op.request_put !== undefined) this.#put(op.request_put);
    if (op.request_delete_range !== undefined) this.#delete(op.request_delete_range);
    if (op.request_txn !== undefined) this.#txn(op.request_txn);
  }
  /** Attaching to a lease or revoking it requires permission for all of its keys. */
  #lease(id: number | string | undefined): void {
    for (const key of this.#keysOf(BigInt(id ?? 0).toString())) this.keys.push({ kind: 'WRITE', from: key, to: '' });
  }
  #key(kind: string, key: Uint8Array | undefined, end?: Uint8Array): void {
    const to = textOf(end);
    this.keys.push({ kind, from: textOf(key), to: to === '\0' ? '\uffff' : to });
  }
}

function textOf(bytes: Uint8Array | undefined): string {
  return Buffer.from(bytes ?? []).toString('latin1');
}
