import { Client, connectivityState, credentials } from '@grpc/grpc-js';
import { assert } from '../../base/assert.ts';
import { backoffMs } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/log.ts';
import { verifyingCredentials } from '../../pki/grpc-credentials.ts';
import { EtcdError } from './errors.ts';
import { MemberCalls, type TlsOptions } from './member-calls.ts';

const channelOptions = {
  'grpc.keepalive_time_ms': 10_000,
  // No pings on a connection without calls: etcd closes it because of too many pings.
  'grpc.keepalive_timeout_ms': 5_000,
  'grpc.keepalive_permit_without_calls': 0,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.min_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
  'grpc.max_receive_message_length': -1,
  'grpc.max_send_message_length': -1,
  'grpc-node.flow_control_window': 1024 * 1024,
  'grpc.use_local_subchannel_pool': 1,
} as const;

/** How long one member may take to accept a connection before another is tried. */
const connectTimeoutMs = 2_000;
const rest = { baseMs: 100, factor: 2, maxMs: 5_000, jitter: 0 } as const;

/** One member of the cluster, as a client sees it. */
export interface Endpoint {
  readonly url: string;
  /** For calls with one response. */
  readonly calls: MemberCalls;
  /** For watches. */
  readonly client: Client;
}

interface State extends Endpoint {
  failures: number;
  avoidUntilMs: number;
}

/**
 * The members of the cluster. One member is used until it fails, and is then skipped with exponential back-off. If all
 * are backing off, the one whose back-off ends first is used.
 */
export class Endpoints {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #states: readonly State[];
  #current = 0;
  constructor(
    urls: readonly string[],
    tls: TlsOptions | undefined,
    { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  ) {
    assert(urls.length > 0, 'an etcd client needs at least one endpoint');
    this.#clock = clock;
    this.#logger = logger;
    this.#states = urls.map((text) => {
      const url = urlOf(text);
      const port = endpointPort(text);
      const calls = new MemberCalls(url, port, tls, clock);
      return { url: text, calls, client: connect(url, port, tls), failures: 0, avoidUntilMs: 0 };
    });
  }
  get count(): number {
    return this.#states.length;
  }
  get all(): readonly Endpoint[] {
    return this.#states;
  }
  pick(): Endpoint {
    const nowMs = this.#clock.monotonicMs();
    for (let i = 0; i < this.#states.length; i++) {
      const index = (this.#current + i) % this.#states.length;
      if ((this.#states[index] as State).avoidUntilMs <= nowMs) {
        this.#current = index;
        return this.#states[index] as State;
      }
    }
    const [first] = [...this.#states].sort((a, b) => a.avoidUntilMs - b.avoidUntilMs);
    this.#current = this.#states.indexOf(first as State);
    return first as State;
  }
  /** Makes this member the current endpoint. */
  prefer(endpoint: Endpoint): void {
    this.#current = this.#states.indexOf(endpoint as State);
  }
  failed(endpoint: Endpoint, cause: string): void {
    const state = endpoint as State;
    state.failures++;
    state.avoidUntilMs = this.#clock.monotonicMs() + backoffMs(rest, state.failures);
    const fields = { endpoint: state.url, failures: state.failures, cause };
    if (state.failures === 3) this.#logger.warn(fields, 'etcd member keeps failing');
    else this.#logger.debug(fields, 'etcd member failed');
  }
  succeeded(endpoint: Endpoint): void {
    const state = endpoint as State;
    if (state.failures >= 3) this.#logger.info({ endpoint: state.url }, 'etcd member has recovered');
    state.failures = 0;
    state.avoidUntilMs = 0;
  }
  /** Resolves once the member is connected for watches; rejects with unavailable, never ambiguous, after `connectTimeoutMs`. */
  async ready(endpoint: Endpoint): Promise<void> {
    const channel = endpoint.client.getChannel();
    if (channel.getConnectivityState(true) === connectivityState.READY) return;
    await new Promise<void>((resolve, reject) => {
      const give = (): void => reject(new EtcdError('unavailable', `no connection to etcd at ${endpoint.url}`, false));
      const timer = this.#clock.after(connectTimeoutMs, () => {
        settled = true;
        give();
      });
      let settled = false;
      const check = (): void => {
        const state = channel.getConnectivityState(true);
        if (settled) return;
        if (
          state === connectivityState.READY ||
          state === connectivityState.TRANSIENT_FAILURE ||
          state === connectivityState.SHUTDOWN
        ) {
          settled = true;
          timer.cancel();
          if (state === connectivityState.READY) resolve();
          else give();
          return;
        }
        channel.watchConnectivityState(state, Infinity, check);
      };
      check();
    });
  }
  close(): void {
    for (const { calls, client } of this.#states) {
      calls.close();
      client.close();
    }
  }
}

/** Returns the port of an endpoint. The URL class drops 80 and 443. */
export function endpointPort(text: string): number {
  return Number(/:(\d+)\/?$/.exec(text)?.[1] ?? 2379);
}

export function urlOf(text: string): URL {
  const url = new URL(text.includes('://') ? text : `http://${text}`);
  if (url.protocol !== 'http:' && url.protocol !== 'https:')
    throw new EtcdError('invalid', `etcd endpoint "${text}": only http:// and https:// are known`, false);
  return url;
}

function connect(url: URL, port: number, tls: TlsOptions | undefined): Client {
  const { hostname } = url;
  const address = `${hostname}:${port}`;
  if (url.protocol === 'http:') return new Client(address, credentials.createInsecure(), channelOptions);
  const bare = hostname.replace(/^\[|\]$/g, '');
  return new Client(address, verifyingCredentials(bare, tls ?? {}), channelOptions);
}
