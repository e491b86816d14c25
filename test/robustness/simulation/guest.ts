import { Caller } from './caller.ts';
import { base64, secretKey, secretLease, secretValue, type Administrator } from './administrator.ts';
import type { Answered, CallerHeaders, Way } from './client-listeners.ts';
import { clockDrift, tokenTtlMs, type Process } from './member.ts';
import type { ClientEnvironment } from './environment.ts';
import type { Life } from './world.ts';

type Request = readonly [path: string, request: object];

const secret = { key: secretKey };
const own = { key: base64('t1') };

/** Only root may make these requests. */
const forbidden: readonly Request[] = [
  ['/v3/kv/range', secret],
  ['/v3/kv/range', { key: base64('t'), range_end: base64('\0') }],
  ['/v3/kv/put', { ...secret, value: base64('mine') }],
  ['/v3/kv/put', { ...own, lease: secretLease }],
  ['/v3/kv/deleterange', { key: base64('t'), range_end: base64('y'), prev_kv: true }],
  ['/v3/kv/txn', { compare: [{ ...secret, target: 'VALUE', value: secretValue }] }],
  ['/v3/kv/txn', { success: [{ request_txn: { failure: [{ request_range: secret }] } }] }],
  ['/v3/kv/compaction', { revision: 2 }],
  ['/v3/lease/keepalive', { ID: secretLease }],
  ['/v3/lease/revoke', { ID: secretLease }],
  ['/v3/lease/timetolive', { ID: secretLease, keys: true }],
  ['/v3/lock/lock', { name: base64('t'), lease: secretLease }],
  ['/v3/lock/lock', { name: secretKey }],
  ['/v3/election/campaign', { name: secretKey, value: secretValue }],
  ['/v3/election/leader', { name: secretKey }],
  ['/v3/auth/role/grant', { name: 'tenant', perm: { ...secret, permType: 'READ' } }],
  ['/v3/auth/user/grant', { user: 'tenant', role: 'root' }],
  ['/v3/auth/disable', {}],
  ['/v3/maintenance/alarm', { action: 'DEACTIVATE', alarm: 'NOSPACE' }],
];
/** The tenant may make these requests while it has its permissions. */
const permitted: readonly Request[] = [
  ['/v3/kv/put', { ...own, value: base64('own'), prev_kv: true }],
  ['/v3/kv/range', own],
  ['/v3/kv/txn', { success: [{ request_range: own }, { request_put: { ...own, value: base64('own') } }] }],
];

interface Session {
  readonly token: string;
  /** The index of the password that the token was issued for. */
  readonly password: number;
}

/**
 * An anonymous client or the tenant, making allowed and forbidden calls. Checks that it never reads the secret, that no
 * forbidden call succeeds, and that tokens expire.
 */
export class Guest {
  readonly #caller: Caller;
  readonly #cluster: ClientEnvironment;
  readonly #administrator: Administrator;
  #session: Session | undefined;
  served = 0;
  refused = 0;
  constructor(cluster: ClientEnvironment, number: number, admin: Administrator) {
    this.#cluster = cluster;
    this.#caller = new Caller(cluster, number);
    this.#administrator = admin;
    this.#later(500);
  }
  get life(): Life {
    return this.#caller.life;
  }

  #later(meanMs = 150): void {
    const { world } = this.#cluster;
    world.after(world.between(0, 2 * meanMs), this.life, 'guest', () => this.#act());
  }
  #act(): void {
    if (this.#cluster.quiet) return;
    const { world } = this.#cluster;
    if (!this.#administrator.isGuarding) this.#later(300);
    else if (world.chance(0.3)) this.#trespass(world.pick([...forbidden, ...permitted]), 'nobody');
    else if (this.#session === undefined) this.#logIn();
    else if (world.chance(0.5)) this.#trespass(world.pick(forbidden), 'tenant');
    else this.#useRights(this.#session);
  }

  /** Returns the caller's credentials. The gateway ignores client certificates, including root's. */
  #headers(way: Way, who: 'nobody' | 'tenant'): CallerHeaders {
    if (who === 'tenant' && way === 'grpc' && this.#cluster.world.chance(0.3)) return { commonName: 'tenant' };
    return {
      token: who === 'tenant' ? this.#session?.token : undefined,
      commonName: way === 'http' ? 'root' : undefined,
    };
  }
  #send(
    way: Way,
    request: Request,
    headers: CallerHeaders,
    done: (answer: Answered | undefined, by?: Process) => void,
  ): void {
    const { world } = this.#cluster;
    this.#caller.tell(way, ...request, headers, (answer, process) => {
      const answered = answer.kind === 'answered' ? answer.value : undefined;
      if (JSON.stringify(answered?.fields ?? {}).includes(secretValue))
        world.fail('rights', `${headers.token ?? headers.commonName ?? 'nobody'} got the secret through ${request[0]}`);
      if (answered !== undefined) this[answered.code === 0 ? 'served' : 'refused']++;
      done(answered, process);
    });
  }

  #trespass(request: Request, who: 'nobody' | 'tenant'): void {
    const { world } = this.#cluster;
    const way = world.pick(['grpc', 'http'] as const);
    // A member that has not yet applied the auth change still serves local reads.
    const requested = this.#cluster.member(this.#caller.member)?.process;
    const isGuarded = requested?.server.state.auth.enabled === true || !request[0].startsWith('/v3/lease/');
    this.#send(way, request, this.#headers(way, who), (answer) => {
      if (answer?.code === 0 && isGuarded)
        world.fail('rights', `${who} may call ${request[0]} with ${JSON.stringify(request[1])}`);
      this.#later();
    });
  }
  #logIn(): void {
    const { world } = this.#cluster;
    const password = world.pick([this.#administrator.oldestPassword, this.#administrator.password]);
    const request = { name: 'tenant', password: `p${password}` };
    this.#send(world.pick(['grpc', 'http']), ['/v3/auth/authenticate', request], {}, (answer) => {
      if (answer?.code === 0) this.#session = { token: String(answer.fields.token), password };
      this.#later();
    });
  }
  /** Accesses the tenant's keys with its token, and then may idle until the token expires. */
  #useRights(session: Session): void {
    const { world } = this.#cluster;
    const { rights, turn, oldestPassword } = this.#administrator;
    const request = world.pick(permitted);
    this.#send(world.pick(['grpc', 'http']), request, { token: session.token }, (answer, process) => {
      if (answer?.code !== 0) this.#session = undefined;
      else if (rights === 'revoked' && turn === this.#administrator.turn)
        world.fail('rights', `the tenant can call ${request[0]}, although its permissions were revoked`);
      else if (session.password < oldestPassword)
        world.fail('token-ends', 'a token that was issued for a previous password is still valid');
      if (answer?.code === 0 && process !== undefined && world.chance(0.2)) this.#rest(session, process);
      else this.#later();
    });
  }
  #rest(session: Session, process: Process): void {
    const { world } = this.#cluster;
    const { lostMs } = process.running;
    world.after(tokenTtlMs * (1 + 2 * clockDrift), this.life, 'token rests', () => {
      if (this.#cluster.quiet) return;
      this.#send('grpc', ['/v3/kv/range', own], { token: session.token }, (answer, by) => {
        // The time during which the process was paused does not count.
        if (answer?.code === 0 && by === process && process.running.lostMs === lostMs)
          world.fail('token-ends', `a token that was unused for more than ${tokenTtlMs} ms is still valid`);
        this.#session = undefined;
        this.#later();
      });
    });
  }
}
