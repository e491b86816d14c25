import type { InstrumentRow } from '../../../base/metrics/instruments.ts';
import type { Registry } from '../../../base/metrics/registry.ts';
import type { Rcode, Reply } from '../message.ts';

const secondsOfBuckets = [
  0.00025, 0.0005, 0.001, 0.002, 0.004, 0.008, 0.016, 0.032, 0.064, 0.128, 0.256, 0.512, 1.024, 2.048, 4.096, 8.192,
] as const;

type Labels = Readonly<Record<string, string>>;

/** Counters for queries with the same labels. Plain numbers, because they are updated for every message. */
export class QueryMetrics {
  requests = 0;
  responses = 0;
  seconds = 0;
  readonly buckets = new Array<number>(secondsOfBuckets.length + 1).fill(0);
  readonly labels: Labels;
  readonly rcode: string;
  constructor(labels: Labels, rcode: string) {
    this.labels = labels;
    this.rcode = rcode;
  }

  answered(seconds: number): void {
    this.requests++;
    this.responses++;
    this.seconds += seconds;
    let bucket = 0;
    while (bucket < secondsOfBuckets.length && seconds > (secondsOfBuckets[bucket] ?? 0)) bucket++;
    this.buckets[bucket] = (this.buckets[bucket] ?? 0) + 1;
  }
}

/** Types with their own label value, as in upstream; the rest is "other". */
const namedTypes = new Set([
  'A',
  'AAAA',
  'CNAME',
  'DNSKEY',
  'DS',
  'MX',
  'NS',
  'NSEC',
  'NSEC3',
  'PTR',
  'RRSIG',
  'SOA',
  'SRV',
  'TXT',
]);

/** Provides the metrics of CoreDNS under the same names. */
export class DnsMetrics {
  readonly #rows = new Map<string, QueryMetrics>();
  readonly #counts = new Map<
    string,
    { readonly name: string; readonly help: string; readonly labels: Labels; value: number }
  >();
  constructor(registry: Registry) {
    this.#register(registry, 'coredns_dns_requests_total', 'Queries by zone, protocol and type.', 'counter', () =>
      this.#sums(
        ({ labels }) => labels,
        (row) => row.requests,
      ),
    );
    this.#register(registry, 'coredns_dns_responses_total', 'Answers by response code.', 'counter', () =>
      this.#sums(
        ({ labels, rcode }) => ({ server: labels['server'] ?? '', zone: labels['zone'] ?? '', rcode }),
        (row) => row.responses,
      ),
    );
    this.#register(
      registry,
      'coredns_dns_request_duration_seconds',
      'Seconds from a query to its answer.',
      'histogram',
      () => this.#durations(),
    );
    const counters: readonly (readonly [string, string])[] = [
      ['coredns_cache_hits_total', 'Answers from the cache.'],
      ['coredns_cache_misses_total', 'Queries that were not in the cache.'],
      ['coredns_forward_failures_total', 'Queries that no upstream answered.'],
      ['coredns_reload_failed_total', 'Failed reloads of the Corefile.'],
    ];
    for (const [name, help] of counters)
      this.#register(registry, name, help, 'counter', () =>
        [...this.#counts.values()]
          .filter((row) => row.name === name)
          .map(({ labels, value }) => ({ suffix: '', labels, value })),
      );
  }

  query(server: string, zone: string, transport: string, type: string, rcode: Rcode | Reply['rcode']): QueryMetrics {
    const shown = namedTypes.has(type) ? type : 'other';
    const key = `${server} ${zone} ${transport} ${shown} ${rcode}`;
    let row = this.#rows.get(key);
    if (row === undefined)
      this.#rows.set(key, (row = new QueryMetrics({ server, zone: `${zone}.`, proto: transport, type: shown }, rcode)));
    return row;
  }

  count(name: string, labels: Labels = {}): void {
    const key = `${name} ${Object.values(labels).join(' ')}`;
    const row = this.#counts.get(key) ?? { name, help: '', labels, value: 0 };
    row.value++;
    this.#counts.set(key, row);
  }

  #sums(labelsOf: (row: QueryMetrics) => Labels, valueOf: (row: QueryMetrics) => number): readonly InstrumentRow[] {
    const sums = new Map<string, { readonly suffix: ''; readonly labels: Labels; value: number }>();
    for (const row of this.#rows.values()) {
      const labels = labelsOf(row);
      const key = Object.values(labels).join(' ');
      const sum = sums.get(key) ?? { suffix: '', labels, value: 0 };
      sum.value += valueOf(row);
      sums.set(key, sum);
    }
    return [...sums.values()];
  }

  #durations(): readonly InstrumentRow[] {
    const zones = new Map<string, QueryMetrics[]>();
    for (const row of this.#rows.values())
      zones.set(`${row.labels['server']} ${row.labels['zone']}`, [
        ...(zones.get(`${row.labels['server']} ${row.labels['zone']}`) ?? []),
        row,
      ]);
    return [...zones.values()].flatMap((rows) => {
      const labels = { server: rows[0]?.labels['server'] ?? '', zone: rows[0]?.labels['zone'] ?? '' };
      const upTo = (bucket: number): number =>
        rows.reduce((sum, row) => sum + row.buckets.slice(0, bucket + 1).reduce((a, b) => a + b, 0), 0);
      const total = upTo(secondsOfBuckets.length);
      return [
        ...secondsOfBuckets.map((le, bucket) => ({
          labels: { ...labels, le: String(le) },
          value: upTo(bucket),
          suffix: '_bucket',
        })),
        { labels: { ...labels, le: '+Inf' }, value: total, suffix: '_bucket' },
        { labels, value: rows.reduce((sum, row) => sum + row.seconds, 0), suffix: '_sum' },
        { labels, value: total, suffix: '_count' },
      ];
    });
  }

  #register(
    registry: Registry,
    name: string,
    help: string,
    type: 'counter' | 'histogram',
    rows: () => readonly InstrumentRow[],
  ): void {
    registry.register({ name, help, type, rows });
  }
}
