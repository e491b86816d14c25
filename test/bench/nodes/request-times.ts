/** The API server's request latency histogram. It excludes watches and streams. */
const metric = /^apiserver_request_sli_duration_seconds_bucket\{(.*)\} (\S+)$/;

interface Bucket {
  readonly upTo: number;
  readonly count: number;
}
/** The cumulative buckets of each kind of request, such as "POST pods". */
export type RequestTimes = ReadonlyMap<string, readonly Bucket[]>;

export function readRequestTimes(page: string): RequestTimes {
  const found = new Map<string, Map<number, number>>();
  for (const line of page.split('\n')) {
    const [, labels = '', count] = metric.exec(line) ?? [];
    if (count === undefined) continue;
    const label = (name: string): string => new RegExp(`(?:^|,)${name}="([^"]*)"`).exec(labels)?.[1] ?? '';
    if (label('resource') === '' || ['WATCH', 'WATCHLIST', 'CONNECT'].includes(label('verb'))) continue;
    const kind = `${label('verb')} ${label('resource')}${label('subresource') === '' ? '' : `/${label('subresource')}`} (${label('scope')})`;
    const buckets = found.get(kind) ?? new Map<number, number>();
    const upTo = label('le') === '+Inf' ? Infinity : Number(label('le'));
    buckets.set(upTo, (buckets.get(upTo) ?? 0) + Number(count));
    found.set(kind, buckets);
  }
  return new Map(
    [...found].map(([kind, buckets]) => [
      kind,
      [...buckets].map(([upTo, count]) => ({ upTo, count })).sort((a, b) => a.upTo - b.upTo),
    ]),
  );
}

/** Returns the request kind with the highest p99 latency between two scrapes, estimated as Prometheus does. */
export function slowest(
  before: RequestTimes,
  after: RequestTimes,
): { readonly kind: string; readonly seconds: number } {
  let worst = { kind: 'none', seconds: 0 };
  for (const [kind, buckets] of after) {
    const earlier = new Map(before.get(kind)?.map(({ upTo, count }) => [upTo, count]));
    const seconds = percentile99(buckets.map(({ upTo, count }) => ({ upTo, count: count - (earlier.get(upTo) ?? 0) })));
    if (seconds > worst.seconds) worst = { kind, seconds };
  }
  return worst;
}

function percentile99(buckets: readonly Bucket[]): number {
  const rank = 0.99 * (buckets.at(-1)?.count ?? 0);
  let [from, below] = [0, 0];
  for (const { upTo, count } of buckets) {
    if (count >= rank && count > below)
      return upTo === Infinity ? from : from + ((upTo - from) * (rank - below)) / (count - below);
    [from, below] = [upTo, count];
  }
  return 0;
}
