import type { Client, ClientDuplexStream } from '@grpc/grpc-js';
import { must } from '../../base/assert.ts';
import { atTime, type Clock, type Timer } from '../../base/clock.ts';
import type { LeaseKeepAliveRequest, LeaseKeepAliveResponse } from '../../generated/grpc/etcd.ts';
import { codec } from '../wire/codec.ts';
import { EtcdError } from '../wire/errors.ts';

const requestCodec = codec<LeaseKeepAliveRequest>('etcdserverpb.LeaseKeepAliveRequest');
const responseCodec = codec<LeaseKeepAliveResponse>('etcdserverpb.LeaseKeepAliveResponse');

/** The limit on pending renewals at one leader. More are rejected with tooManyRequests. */
const waitingMax = 5000;

interface Waiting {
  readonly resolve: (response: LeaseKeepAliveResponse) => void;
  readonly reject: (cause: Error) => void;
  readonly deadlineMs: number;
}

/**
 * A stream to the leader that all renewals on this member share, because opening a stream for each costs a hundred
 * times as much as the renewal. Responses arrive in the order of the requests.
 */
export class RenewalStream {
  readonly #clock: Clock;
  readonly #leaderTimeoutMs: number;
  readonly #call: ClientDuplexStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>;
  readonly #waiting: Waiting[] = [];
  #timer: Timer | undefined;
  #open = true;
  constructor(client: Client, clock: Clock, leaderTimeoutMs: number) {
    this.#clock = clock;
    this.#leaderTimeoutMs = leaderTimeoutMs;
    this.#call = client.makeBidiStreamRequest(
      '/etcdserverpb.Lease/LeaseKeepAlive',
      requestCodec.encode,
      responseCodec.decode,
    );
    this.#call.on('data', (response: LeaseKeepAliveResponse) => this.#onResponse(response));
    this.#call.on('error', (cause: Error) => this.#end(cause));
    this.#call.on('end', () => this.#end(new Error('the leader closed the stream')));
  }
  /** False when the stream has ended and a new one is needed. */
  get isOpen(): boolean {
    return this.#open;
  }

  /**
   * Sends a renewal. Rejects on timeout, or when the leader rejects this or an earlier renewal, which ends the stream.
   */
  renew(request: LeaseKeepAliveRequest): Promise<LeaseKeepAliveResponse> {
    if (!this.#open) return Promise.reject(new Error('the stream has ended'));
    if (this.#waiting.length >= waitingMax) return Promise.reject(new EtcdError('tooManyRequests'));
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject, deadlineMs: this.#clock.monotonicMs() + this.#leaderTimeoutMs });
      this.#timer ??= this.#clock.after(this.#leaderTimeoutMs, () => this.#checkDeadline());
      this.#call.write(request);
    });
  }
  close(): void {
    this.#end(new EtcdError('stopped'));
  }

  #onResponse(response: LeaseKeepAliveResponse): void {
    // Late responses may still arrive after the end; their callers have been rejected.
    if (!this.#open) return;
    must(this.#waiting.shift(), 'a response to a pending renewal').resolve(response);
  }
  /** Ends the stream when the oldest renewal, which has the earliest deadline, is overdue. */
  #checkDeadline(): void {
    this.#timer = undefined;
    const oldest = this.#waiting[0];
    if (oldest === undefined) return;
    if (oldest.deadlineMs <= this.#clock.monotonicMs())
      this.#end(new Error(`no response within ${this.#leaderTimeoutMs} ms`));
    else this.#timer = atTime(this.#clock, oldest.deadlineMs, () => this.#checkDeadline());
  }
  #end(cause: Error): void {
    if (!this.#open) return;
    this.#open = false;
    this.#timer?.cancel();
    this.#call.cancel();
    for (const waiting of this.#waiting.splice(0)) waiting.reject(cause);
  }
}
