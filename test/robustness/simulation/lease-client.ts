import { leaseGrant } from '../../../pkg/etcd/rpc/lease-grant.ts';
import { keepAlive } from '../../../pkg/etcd/rpc/lease-keep-alive.ts';
import { leaseRevoke } from '../../../pkg/etcd/rpc/lease-revoke.ts';
import { put } from '../../../pkg/etcd/rpc/kv-put.ts';
import { administrator, Caller } from './caller.ts';
import type { ClientEnvironment } from './environment.ts';
import { leaseTtlMin } from './member.ts';
import type { Life } from './world.ts';

/** Repeatedly grants a lease, attaches keys to it, renews it for a while, and then revokes it or lets it expire. */
export class LeaseClient {
  readonly #caller: Caller;
  readonly #cluster: ClientEnvironment;
  #keys = 0;
  constructor(cluster: ClientEnvironment, number: number) {
    this.#cluster = cluster;
    this.#caller = new Caller(cluster, number);
    this.#later(100, 2000, () => this.#grant());
  }
  get life(): Life {
    return this.#caller.life;
  }

  #later(low: number, high: number, work: () => void): void {
    const { world } = this.#cluster;
    world.after(world.between(low, high), this.life, 'lease client', work);
  }
  #grant(): void {
    if (this.#cluster.quiet) return;
    const { world, leases } = this.#cluster;
    const requestedAt = world.now;
    const ttl = leaseTtlMin + world.int(-1, 3);
    this.#caller.call('grant', leaseGrant, { TTL: ttl }, (answer) => {
      if (answer.kind !== 'answered') {
        this.#later(50, 500, () => this.#grant());
        return;
      }
      const id = String(answer.value.ID);
      leases.granted(id, Number(answer.value.TTL ?? 0), requestedAt);
      this.#attach(id, world.int(0, 8), Number(answer.value.TTL ?? 0));
    });
  }
  #attach(id: string, renewals: number, ttl: number): void {
    const key = `l${this.#caller.number % 10}${this.#keys++ % 3}`;
    const request = { key: Buffer.from(key), value: Buffer.from(`${this.#caller.number}.${this.#keys}`), lease: id };
    this.#caller.call('put with lease', put, request, () => this.#keep(id, renewals, ttl));
  }
  #keep(id: string, renewals: number, ttl: number): void {
    const { world, leases } = this.#cluster;
    if (renewals === 0 || this.#cluster.quiet) {
      if (world.chance(0.3)) this.#revoke(id);
      else this.#later(ttl * 500, ttl * 2000, () => this.#grant());
      return;
    }
    this.#later(ttl * 200, ttl * 500, () => {
      const requestedAt = world.now;
      leases.requesting(id);
      this.#caller.send(
        'keep alive',
        (member) => keepAlive(member, { ID: id }, administrator),
        (answer) => {
          if (answer.kind === 'answered' && Number(answer.value.TTL ?? 0) === 0) {
            this.#later(10, 200, () => this.#grant());
            return;
          }
          if (answer.kind === 'answered') leases.renewed(id, Number(answer.value.TTL), requestedAt);
          this.#keep(id, renewals - 1, ttl);
        },
      );
    });
  }
  #revoke(id: string): void {
    this.#cluster.leases.revoking(id);
    this.#caller.call('revoke', leaseRevoke, { ID: id }, () => this.#later(50, 500, () => this.#grant()));
  }
}
