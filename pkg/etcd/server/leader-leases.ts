import type { Client } from '@grpc/grpc-js';
import type {
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
} from '../../generated/grpc/etcd.ts';
import { LeaseError } from '../lease/lessor.ts';
import { keyBytes } from '../mvcc/types.ts';
import { codec } from '../wire/codec.ts';
import { callPeer, leaderTimeoutMs, type AtLeader, type UnaryMethod } from './leader-forwarding.ts';
import { EtcdError } from '../wire/errors.ts';
import type { EtcdServer } from './etcd-server.ts';
import { RenewalStream } from './renewal-stream.ts';
import { bigintOf } from './wire-values.ts';

const timeToLiveMethod: UnaryMethod<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> = {
  path: '/etcdserverpb.Lease/LeaseTimeToLive',
  request: codec('etcdserverpb.LeaseTimeToLiveRequest'),
  response: codec('etcdserverpb.LeaseTimeToLiveResponse'),
};

/**
 * Requests about the remaining time of leases, which only the leader knows. `local` is set for requests that another
 * member has forwarded to this one as the leader.
 */
export class LeaderLeases {
  readonly #server: EtcdServer;
  readonly #atLeader: AtLeader;
  readonly #streams = new Map<Client, RenewalStream>();
  constructor(server: EtcdServer, atLeader: AtLeader) {
    this.#server = server;
    this.#atLeader = atLeader;
  }

  /** Renews a lease. The response contains its ttl, or 0 when there is no such lease. Rejects with noLeader. */
  async keepAlive(request: LeaseKeepAliveRequest, local: boolean): Promise<LeaseKeepAliveResponse> {
    const here = (): Promise<LeaseKeepAliveResponse> => this.#renewHere(bigintOf(request.ID));
    return local ? this.#asLeader(here) : this.#atLeader.run(here, (client) => this.#streamOf(client).renew(request));
  }

  async timeToLive(request: LeaseTimeToLiveRequest, local: boolean): Promise<LeaseTimeToLiveResponse> {
    const here = (): Promise<LeaseTimeToLiveResponse> => this.#timeToLiveHere(request);
    return local
      ? this.#asLeader(here)
      : this.#atLeader.run(here, (client, deadline) => callPeer(client, timeToLiveMethod, request, deadline));
  }

  close(): void {
    for (const stream of this.#streams.values()) stream.close();
  }

  /** Returns the renewal stream of a connection to the leader, creating it if necessary. */
  #streamOf(client: Client): RenewalStream {
    const known = this.#streams.get(client);
    if (known?.isOpen === true) return known;
    for (const [other, stream] of this.#streams) if (!stream.isOpen) this.#streams.delete(other);
    const stream = new RenewalStream(client, this.#server.options.clock, leaderTimeoutMs);
    this.#streams.set(client, stream);
    return stream;
  }
  #asLeader<T>(here: () => Promise<T>): Promise<T> {
    return this.#server.isLeader ? here() : Promise.reject(new EtcdError('notLeader'));
  }

  /**
   * Responds only after a majority has confirmed this leader after the renewal. A leader that was replaced without
   * noticing would otherwise acknowledge a renewal that its successor does not know. A new leader restarts every lease,
   * so it never ends one earlier than was acknowledged here.
   */
  async #renewHere(id: bigint): Promise<LeaseKeepAliveResponse> {
    const { term } = this.#server.status;
    this.#renew(id);
    // The log has a checkpoint of the time left before the renewal, which a new leader would use.
    if ((this.#server.state.lessor.get(id)?.remainingTtl ?? 0) > 0)
      await this.#server.proposeAsLeader({ lease_checkpoint: { checkpoints: [{ ID: id.toString() }] } });
    await this.#server.linearize();
    if (!this.#server.isLeader || this.#server.status.term !== term) throw new EtcdError('leaderChanged');
    // The lease's grant, or a revocation proposed by an earlier leader, may have been applied in the meantime.
    const ttl = this.#renew(id);
    return { header: this.#server.header(), ID: id.toString(), ...(ttl > 0 ? { TTL: ttl } : {}) };
  }
  /** Returns the ttl, or 0 when the lease does not exist or has expired. */
  #renew(id: bigint): number {
    const { state, options } = this.#server;
    try {
      return state.lessor.renew(id, options.clock.monotonicMs());
    } catch (cause) {
      if (!(cause instanceof LeaseError)) throw cause;
      return 0;
    }
  }

  async #timeToLiveHere(request: LeaseTimeToLiveRequest): Promise<LeaseTimeToLiveResponse> {
    await this.#server.linearize();
    const { state, options } = this.#server;
    const id = bigintOf(request.ID);
    const lease = state.lessor.get(id);
    const header = this.#server.header();
    if (lease === undefined) return { header, ID: id.toString(), TTL: -1 };
    const keys = request.keys === true ? [...lease.keys].sort().map(keyBytes) : [];
    return {
      header,
      ID: id.toString(),
      TTL: state.lessor.remainingSeconds(id, options.clock.monotonicMs()) ?? 0,
      grantedTTL: lease.ttl,
      keys,
    };
  }
}
