import type { InstrumentRow } from '../../../base/metrics/instruments.ts';
import type { Registry } from '../../../base/metrics/registry.ts';
import type { Query, Rcode } from '../message.ts';

const secondsBounds = Array.from({ length: 16 }, (_, index) => 0.00025 * 2 ** index);
const bytesBounds = [0, 100, 200, 300, 400, 511, 1023, 2047, 4095, 8291, 16_000, 32_000, 48_000, 64_000];

type Labels = Readonly<Record<string, string>>;

/** A histogram of plain numbers, because it is updated for every message. */
class Buckets {
  count = 0;
  #sum = 0;
  readonly #bounds: readonly number[];
  readonly #counts: number[];
  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.#counts = new Array<number>(bounds.length + 1).fill(0);
  }

  observe(value: number): void {
    let bucket = 0;
    while (value > (this.#bounds[bucket] ?? Infinity)) bucket++;
    this.#counts[bucket] = (this.#counts[bucket] ?? 0) + 1;
    this.#sum += value;
    this.count++;
  }

  rows(labels: Labels): readonly InstrumentRow[] {
    let total = 0;
    return [
      ...this.#counts.map((count, bucket) => ({
        suffix: '_bucket',
        labels: { ...labels, le: String(this.#bounds[bucket] ?? '+Inf') },
        value: (total += count),
      })),
      { suffix: '_sum', labels, value: this.#sum },
      { suffix: '_count', labels, value: this.count },
    ];
  }
}

type QueryLabels = Readonly<Record<'server' | 'zone' | 'proto' | 'family' | 'type' | 'rcode', string>>;

/** The measurements of the queries that have the same labels and DNSSEC OK bit. */
export class QueryMetrics {
  readonly seconds = new Buckets(secondsBounds);
  readonly requestBytes = new Buckets(bytesBounds);
  readonly responseBytes = new Buckets(bytesBounds);
  readonly labels: QueryLabels;
  readonly dnssecOk: boolean;
  constructor(labels: QueryLabels, dnssecOk: boolean) {
    this.labels = labels;
    this.dnssecOk = dnssecOk;
  }

  answered(seconds: number, requestBytes: number, responseBytes: number): void {
    this.seconds.observe(seconds);
    this.requestBytes.observe(requestBytes);
    this.responseBytes.observe(responseBytes);
  }
}

/** Types with their own label value, as in upstream; the rest is "other". */
const namedTypes = new Set(
  'A AAAA ANY AXFR CNAME DNSKEY DS HTTPS IXFR MX NS NSEC NSEC3 PTR RRSIG SOA SRV TXT'.split(' '),
);

const counters = {
  coredns_cache_requests_total: 'Queries that were looked up in the cache.',
  coredns_cache_hits_total: 'Answers from the cache.',
  coredns_cache_misses_total: 'Queries that were not in the cache.',
  coredns_forward_failures_total: 'Queries that no upstream answered.',
  coredns_panics_total: 'Queries that caused an internal error.',
  coredns_reload_failed_total: 'Failed reloads of the Corefile.',
} as const;

/** The value of the label `family`: 1 for IPv4 and 2 for IPv6. */
export const familyOf = (client: string): string => (client.includes(':') && !client.includes('.') ? '2' : '1');

/** Adds up the rows that have the same suffix and labels. */
function summed(rows: Iterable<InstrumentRow>): readonly InstrumentRow[] {
  const sums = new Map<string, InstrumentRow>();
  for (const row of rows) {
    const key = JSON.stringify([row.suffix, row.labels]);
    sums.set(key, { ...row, value: row.value + (sums.get(key)?.value ?? 0) });
  }
  return [...sums.values()];
}

/** Provides the metrics of CoreDNS under the same names. */
export class DnsMetrics {
  readonly #queries = new Map<string, QueryMetrics>();
  readonly #counters = new Map<string, { readonly name: string; readonly labels: Labels; value: number }>();
  readonly #caches = new Set<{ readonly labels: Labels; readonly size: () => number }>();
  constructor(registry: Registry) {
    const register = (
      name: string,
      type: 'counter' | 'histogram',
      help: string,
      labelNames: readonly (keyof QueryLabels)[],
      valueOf: (query: QueryMetrics) => Buckets | number,
    ): void => {
      const rowsOf = (query: QueryMetrics): readonly InstrumentRow[] => {
        const { server, zone } = query.labels;
        const labels = {
          server,
          zone,
          ...Object.fromEntries(labelNames.map((key) => [key, query.labels[key]])),
          view: '',
        };
        const value = valueOf(query);
        return value instanceof Buckets ? value.rows(labels) : [{ suffix: '', labels, value }];
      };
      const rows = (): readonly InstrumentRow[] => summed([...this.#queries.values()].flatMap(rowsOf));
      registry.register({ name: `coredns_dns_${name}`, help, type, rows });
    };
    const count = ({ seconds }: QueryMetrics): number => seconds.count;
    register('requests_total', 'counter', 'Queries by zone, protocol and type.', ['proto', 'type', 'family'], count);
    register('do_requests_total', 'counter', 'Queries with the DO bit.', [], (row) => (row.dnssecOk ? count(row) : 0));
    register('responses_total', 'counter', 'Answers by response code.', ['rcode'], count);
    register('request_duration_seconds', 'histogram', 'Seconds from a query to its answer.', [], (row) => row.seconds);
    register('request_size_bytes', 'histogram', 'The size of queries.', ['proto'], (row) => row.requestBytes);
    register('response_size_bytes', 'histogram', 'The size of answers.', ['proto'], (row) => row.responseBytes);
    registry.register({
      name: 'coredns_cache_entries',
      help: 'Answers in the cache.',
      type: 'gauge',
      rows: () => summed([...this.#caches].map(({ labels, size }) => ({ suffix: '', labels, value: size() }))),
    });
    for (const [name, help] of Object.entries(counters)) {
      const rows = (): readonly InstrumentRow[] =>
        [...this.#counters.values()].flatMap((row) => (row.name === name ? { ...row, suffix: '' } : []));
      registry.register({ name, help, type: 'counter', rows });
    }
    this.counter('coredns_panics_total');
    this.counter('coredns_reload_failed_total');
  }

  query(server: string, zone: string, { transport, client, question, dnssecOk }: Query, rcode: Rcode): QueryMetrics {
    const type = namedTypes.has(question.type) ? question.type : 'other';
    const family = familyOf(client);
    const key = `${server} ${zone} ${transport} ${family} ${type} ${rcode} ${dnssecOk}`;
    return this.#queries.getOrInsertComputed(
      key,
      () => new QueryMetrics({ server, zone: `${zone}.`, proto: transport, family, type, rcode }, dnssecOk),
    );
  }

  /** Returns a series for the caller to increment. */
  counter(name: keyof typeof counters, labels: Labels = {}): { value: number } {
    const key = `${name} ${Object.values(labels).join(' ')}`;
    const row = this.#counters.get(key) ?? { name, labels, value: 0 };
    this.#counters.set(key, row);
    return row;
  }

  /** Reports the size of a cache until the signal aborts. */
  followCache(labels: Labels, size: () => number, signal: AbortSignal): void {
    const cache = { labels, size };
    this.#caches.add(cache);
    signal.addEventListener('abort', () => this.#caches.delete(cache), { once: true });
  }
}
