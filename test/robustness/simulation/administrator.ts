import { Caller, administrator } from './caller.ts';
import type { ClientEnvironment } from './environment.ts';
import type { Life } from './world.ts';

/** Encodes the bytes of a request or a response. */
export const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** A leased key outside the tenant's range. */
export const secretKey = base64('x');
export const secretLease = '4242';
export const secretValue = base64('secret');
const secretTtl = 3600;

const tenantKeys = { key: base64('t'), range_end: base64('u') };
type Step = readonly [path: string, request: object];
const grant: Step = ['/v3/auth/role/grant', { name: 'tenant', perm: { ...tenantKeys, permType: 'READWRITE' } }];
const revoke: Step = ['/v3/auth/role/revoke', { role: 'tenant', ...tenantKeys }];

const firstSteps: readonly Step[] = [
  ['/v3/auth/user/add', { name: 'root', options: { no_password: true } }],
  ['/v3/auth/user/grant', { user: 'root', role: 'root' }],
  ['/v3/auth/role/add', { name: 'tenant' }],
  grant,
  ['/v3/auth/user/add', { name: 'tenant', password: 'p0' }],
  ['/v3/auth/user/grant', { user: 'tenant', role: 'tenant' }],
  ['/v3/lease/grant', { ID: secretLease, TTL: secretTtl }],
  ['/v3/kv/put', { key: secretKey, value: secretValue, lease: secretLease }],
  ['/v3/auth/enable', {}],
];

/**
 * Creates a secret and a tenant with a few keys, enables auth, and then keeps changing the tenant's permissions and
 * password. A call with an unknown outcome is retried until it gets a response.
 */
export class Administrator {
  readonly #caller: Caller;
  readonly #cluster: ClientEnvironment;
  #steps = [...firstSteps];
  #changes = 0;
  /** Set once auth is enabled. */
  isGuarding = false;
  /** The tenant's permissions. They are 'changing' until a change is acknowledged, and `turn` counts the changes. */
  rights: 'granted' | 'revoked' | 'changing' = 'granted';
  turn = 0;
  /** Passwords before this one are not valid any more; `password` may not be valid yet. */
  oldestPassword = 0;
  password = 0;
  constructor(cluster: ClientEnvironment, number: number) {
    this.#cluster = cluster;
    this.#caller = new Caller(cluster, number);
    this.#later(100);
  }
  get life(): Life {
    return this.#caller.life;
  }

  #later(lowMs: number): void {
    const { world } = this.#cluster;
    world.after(world.between(lowMs, 3 * lowMs), this.life, 'administrator', () => this.#act());
  }
  #act(): void {
    if (this.#cluster.quiet) return;
    const step = this.#steps[0];
    if (step === undefined) {
      this.isGuarding = true;
      this.#change();
      return;
    }
    this.#send(step, () => {
      this.#steps.shift();
      this.#later(5);
    });
  }
  #change(): void {
    if (++this.#changes % 3 === 0) {
      this.password++;
      this.#send(['/v3/auth/user/changepw', { name: 'tenant', password: `p${this.password}` }], () => {
        this.oldestPassword = this.password;
        this.#later(600);
      });
      return;
    }
    const next = this.rights === 'granted' ? 'revoked' : 'granted';
    this.rights = 'changing';
    this.turn++;
    this.#send(next === 'granted' ? grant : revoke, () => {
      this.rights = next;
      this.#later(next === 'granted' ? 1000 : 200);
    });
  }
  #send(step: Step, done: () => void): void {
    const { world } = this.#cluster;
    this.#caller.tell('grpc', ...step, administrator(), (answer) => {
      // A retry may find that the first attempt succeeded.
      const isDone =
        answer.kind === 'answered' &&
        (answer.value.code === 0 || /already|not granted/.test(String(answer.value.fields.details)));
      if (isDone) done();
      else if (!this.#cluster.quiet)
        world.after(world.between(20, 200), this.life, 'administrator', () => this.#send(step, done));
    });
  }
}
