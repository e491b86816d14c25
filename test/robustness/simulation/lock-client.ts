import { administrator, Caller } from './caller.ts';
import type { Answered, Way } from './client-listeners.ts';
import { clockDrift, leaseTtlMin } from './member.ts';
import type { ClientEnvironment } from './environment.ts';
import type { Life, World } from './world.ts';

/** How long a client waits for its turn. */
const patienceMs = 5000;

/** Checks that a lock or an election has at most one owner at a time. */
export class LockChecks {
  readonly #world: World;
  readonly #owners = new Map<string, { readonly client: number; readonly untilMs: number }>();
  acquired = 0;
  constructor(world: World) {
    this.#world = world;
  }
  /** Records that a client acquired the lock. Its lease lasts at least until `untilMs`. */
  owns(lock: string, client: number, untilMs: number): void {
    const before = this.#owners.get(lock);
    if (before !== undefined && before.client !== client && before.untilMs > this.#world.now)
      this.#world.fail(
        'one-owner',
        `client ${client} owns the ${lock} of client ${before.client}, whose lease lives until ${before.untilMs.toFixed(0)}`,
      );
    this.acquired++;
    this.#owners.set(lock, { client, untilMs });
  }
  /** Records that the client starts to release the lock. */
  leaves(lock: string, client: number): void {
    if (this.#owners.get(lock)?.client === client) this.#owners.delete(lock);
  }
}

type Kind = 'lock' | 'election';

/** Repeatedly waits for a lock or an election with a lease of its own, owns it for a while, and gives it up or dies. */
export class LockClient {
  readonly #caller: Caller;
  readonly #cluster: ClientEnvironment;
  readonly #checks: LockChecks;
  /** With auth the gateway would need a token. */
  readonly #ways: readonly Way[];
  constructor(cluster: ClientEnvironment, number: number, checks: LockChecks, ways: readonly Way[]) {
    this.#cluster = cluster;
    this.#caller = new Caller(cluster, number);
    this.#checks = checks;
    this.#ways = ways;
    this.#later(1000);
  }
  get life(): Life {
    return this.#caller.life;
  }

  #later(maxMs: number): void {
    const { world } = this.#cluster;
    world.after(world.between(0, maxMs), this.life, 'lock client', () => this.#grant());
  }
  /** Makes a call and passes the response to `done`. Without a response, the client starts over. */
  #send(path: string, request: object, done: (fields: Answered['fields']) => void, timeoutMs?: number): void {
    const way = this.#cluster.world.pick(this.#ways);
    const decide = ({ kind, ...rest }: { readonly kind: string; readonly value?: Answered }): void => {
      if (kind === 'answered' && rest.value?.code === 0) done(rest.value.fields);
      else this.#later(1000);
    };
    this.#caller.tell(way, path, request, administrator(), decide, timeoutMs);
  }
  #grant(): void {
    if (this.#cluster.quiet) return;
    const { world } = this.#cluster;
    this.#send('/v3/lease/grant', { TTL: leaseTtlMin + world.int(0, 3) }, ({ ID: lease }) => {
      this.#enter(world.pick(['lock', 'election']), String(lease));
    });
  }
  #enter(kind: Kind, lease: string): void {
    const { world } = this.#cluster;
    const path = kind === 'lock' ? '/v3/lock/lock' : '/v3/election/campaign';
    const request = { name: Buffer.from(kind).toString('base64'), lease };
    const renew = (place: Answered['fields']): void => {
      const requestedAt = world.now;
      // The lease is alive, so it has been alive since the client joined the queue.
      this.#send('/v3/lease/keepalive', { ID: lease }, ({ TTL: ttl }) => {
        if (Number(ttl ?? 0) > 0)
          this.#checks.owns(kind, this.#caller.number, requestedAt + (Number(ttl) * 1000) / (1 + clockDrift));
        this.#own(kind, place);
      });
    };
    this.#send(path, request, renew, patienceMs);
  }
  #own(kind: Kind, place: Answered['fields']): void {
    const { world } = this.#cluster;
    world.after(world.between(0, 1500), this.life, 'owner', () => {
      // An owner that dies loses the lock when its lease expires.
      if (world.chance(0.3)) {
        this.#later(4000);
        return;
      }
      this.#checks.leaves(kind, this.#caller.number);
      const [path, request] =
        kind === 'lock' ? ['/v3/lock/unlock', { key: place.key }] : ['/v3/election/resign', { leader: place.leader }];
      this.#send(path as string, request as object, () => this.#later(500));
    });
  }
}
