import {
  CHECKING_DISABLED,
  decode,
  DNSSEC_OK,
  encode,
  RECURSION_AVAILABLE,
  RECURSION_DESIRED,
  TRUNCATED_RESPONSE,
  type Answer,
  type Packet,
  type Question,
} from 'dns-packet';
import { Backoff } from '../../../base/backoff.ts';
import { sleep, type Clock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import { randomInt, type Random } from '../../../base/random.ts';
import type { ForwardOptions, Upstream } from '../corefile/forward-options.ts';
import { udpBytesMax } from '../codec/encode.ts';
import { failedReply, rcodes, type DnsRecord, type Query, type Rcode, type Reply, type Resolve } from '../message.ts';
import { isInZone } from '../names.ts';
import type { Plugin } from './plugin.ts';
import { UpstreamHealth } from './upstream-health.ts';

/**
 * Sends a message to a resolver and returns its answer: the first message with the same id and question. Rejects on a
 * timeout, when the address is unreachable, and when `signal` aborts.
 */
export type QueryUpstream = (
  upstream: Upstream,
  message: Buffer,
  transport: 'udp' | 'tcp',
  options: { readonly timeoutMs: number; readonly signal: AbortSignal },
) => Promise<Buffer>;

export interface ForwarderDependencies {
  readonly exchange: QueryUpstream;
  readonly clock: Clock;
  readonly random: Random;
  /** Aborts pending queries and health checks. */
  readonly signal: AbortSignal;
  readonly reportFailure: (query: Query, cause: string) => void;
}

/** Total time limit for all upstreams: clients retry after five seconds. */
const queryMs = 5000;
/** Applies without `max_concurrent`, where CoreDNS has no limit. Each query in flight holds a socket. */
const defaultConcurrentMax = 1000;
/**
 * The maximum interval between checks of an unresponsive upstream; on a host without a network, none ever responds.
 * Meanwhile, queries try it last.
 */
const checkEveryMsMax = 15_000;

/** Forwards queries to other resolvers, one after the other until one answers. */
export class Forwarder {
  readonly #options: ForwardOptions;
  readonly #deps: ForwarderDependencies;
  readonly #health: UpstreamHealth;
  #inFlight = 0;
  constructor(options: ForwardOptions, deps: ForwarderDependencies) {
    this.#options = options;
    this.#deps = deps;
    this.#health = new UpstreamHealth(options, deps.random);
  }

  readonly plugin: Plugin = (next) => (query) => {
    const { from, to, except } = this.#options;
    const concurrentMax = this.#options.concurrentMax || defaultConcurrentMax;
    const isOurs =
      from.some((zone) => isInZone(query.name, zone)) && !except.some((zone) => isInZone(query.name, zone));
    if (!isOurs) return next(query);
    if (this.#inFlight >= concurrentMax) {
      this.#deps.reportFailure(query, `more than ${concurrentMax} concurrent queries (max_concurrent)`);
      return failedReply('REFUSED');
    }
    if (to.length === 0) {
      this.#deps.reportFailure(query, 'this host has no name servers to forward to');
      return failedReply('SERVFAIL');
    }
    this.#inFlight++;
    return this.#request(query, next).finally(() => {
      this.#inFlight--;
    });
  };

  async #request(query: Query, next: Resolve): Promise<Reply> {
    const { clock, reportFailure } = this.#deps;
    const startMs = clock.monotonicMs();
    let cause = 'no upstream available';
    let reply: Reply | undefined;
    for (const upstream of this.#health.order()) {
      const timeoutMs = Math.min(this.#options.readTimeoutMs, startMs + queryMs - clock.monotonicMs());
      if (timeoutMs <= 0) break;
      try {
        reply = await this.#exchange(upstream, query, timeoutMs);
        this.#health.succeeded(upstream);
        if (!this.#options.failover.includes(reply.rcode)) break;
      } catch (err) {
        cause = `${upstream.address}:${upstream.port}: ${errorMessage(err)}`;
        if (this.#deps.signal.aborted) break;
        if (this.#health.failed(upstream) && this.#options.failsMax > 0) void this.#checkUntilHealthy(upstream);
      }
    }
    if (reply === undefined) {
      reportFailure(query, cause);
      return failedReply('SERVFAIL');
    }
    const isNoData = reply.rcode === 'NOERROR' && reply.answers.length === 0;
    const isPassedOn = this.#options.next.some((code) => code === reply.rcode || (code === 'NODATA' && isNoData));
    return isPassedOn ? next(query) : reply;
  }

  async #exchange(upstream: Upstream, query: Query, timeoutMs: number): Promise<Reply> {
    const { transport } = this.#options;
    const first = transport === 'force tcp' ? 'tcp' : transport === 'prefer udp' ? 'udp' : query.transport;
    const send = async (over: 'udp' | 'tcp'): Promise<Reply> =>
      replyOf(
        decode(
          await this.#deps.exchange(upstream, this.#message(query), over, { timeoutMs, signal: this.#deps.signal }),
        ),
      );
    const reply = await send(first);
    return reply.truncated === true && transport === 'prefer udp' && first === 'udp' ? send('tcp') : reply;
  }

  #message({
    question,
    recursionDesired,
    checkingDisabled,
    dnssecOk,
  }: Pick<Query, 'question' | 'recursionDesired' | 'checkingDisabled' | 'dnssecOk'>): Buffer {
    const option: Answer = {
      type: 'OPT',
      name: '.',
      udpPayloadSize: udpBytesMax,
      extendedRcode: 0,
      ednsVersion: 0,
      flags: dnssecOk ? DNSSEC_OK : 0,
      flag_do: dnssecOk,
      options: [],
    };
    return encode({
      type: 'query',
      id: randomInt(this.#deps.random, 0, 0x10000),
      flags: (recursionDesired ? RECURSION_DESIRED : 0) | (checkingDisabled ? CHECKING_DISABLED : 0),
      questions: [question as Question],
      additionals: [option],
    });
  }

  /** Queries the name servers of the root until the upstream answers; any answer counts. */
  async #checkUntilHealthy(upstream: Upstream): Promise<void> {
    const { clock, signal, exchange } = this.#deps;
    const check = {
      question: { name: '', type: 'NS', class: 'IN' },
      recursionDesired: true,
      checkingDisabled: false,
      dnssecOk: false,
    };
    const { checkEveryMs } = this.#options;
    const maxMs = Math.max(checkEveryMs, checkEveryMsMax);
    const backoff = new Backoff({ baseMs: checkEveryMs, factor: 2, maxMs, jitter: 0 });
    while (!signal.aborted) {
      try {
        await sleep(clock, backoff.nextMs(), { signal });
        await exchange(upstream, this.#message(check), 'udp', { timeoutMs: this.#options.readTimeoutMs, signal });
        this.#health.succeeded(upstream);
        return;
      } catch {
        this.#health.failed(upstream);
      }
    }
  }
}

const names = new Map<number, Rcode>(Object.entries(rcodes).map(([name, code]) => [code, name as Rcode]));

function replyOf(packet: Packet): Reply {
  const flags = packet.flags ?? 0;
  const plain = (records: readonly Answer[] | undefined): readonly DnsRecord[] =>
    (records ?? []).filter((record): record is DnsRecord => record.type !== 'OPT');
  return {
    rcode: names.get(flags & 15) ?? 'SERVFAIL',
    authoritative: false,
    recursionAvailable: (flags & RECURSION_AVAILABLE) !== 0,
    truncated: (flags & TRUNCATED_RESPONSE) !== 0,
    answers: plain(packet.answers),
    authorities: plain(packet.authorities),
    additionals: plain(packet.additionals),
  };
}
