import {
  Counter,
  Histogram,
  type CounterSeries,
  type HistogramSeries,
  type Instrument,
} from '../../base/metrics/instruments.ts';
import type { Registry } from '../../base/metrics/registry.ts';
import type { Exchange } from '../responses/exchange.ts';
import { isLongRunning, type RequestInfo } from '../contracts/request-info.ts';
import type { ServedResource } from '../resources/served-resource.ts';

// prettier-ignore
const seconds = [0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60];
/** The SLI duration histogram has no finer buckets. */
const promisedSecondsMin = 0.05;
const sizes = [1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9];
const place = ['group', 'version', 'resource', 'subresource', 'scope', 'component'];
/** Other methods are arbitrary client input, so they share one label. */
const methods: ReadonlySet<string> = new Set(['POST', 'PUT', 'PATCH', 'DELETE', 'CONNECT']);
/** Status codes with which the server sheds load. */
const terminations: ReadonlySet<number> = new Set([429, 504]);
/** Status codes for clients that may not use the API at all. */
const rejections: ReadonlySet<number> = new Set([401, 403]);
/** Non-resource paths that have their own series. */
const pages: ReadonlySet<string> = new Set(['/healthz', '/livez', '/readyz', '/api', '/apis']);
const streams: ReadonlySet<string> = new Set(['log', 'exec', 'portforward', 'attach', 'proxy']);

/** Returns the verb label: the HTTP method, except for APPLY, CONNECT, WATCH and LIST. */
function verbOf({ verb, method, subresource, resourceRequest }: RequestInfo, contentType: string | undefined): string {
  if (resourceRequest && streams.has(subresource)) return 'CONNECT';
  if (verb === 'watch') return 'WATCH';
  if (method === 'GET' || method === 'HEAD') return verb === 'list' ? 'LIST' : 'GET';
  if (method === 'PATCH' && contentType === 'application/apply-patch+yaml') return 'APPLY';
  return methods.has(method) ? method : 'other';
}

function dryRunOf({ query }: RequestInfo): string {
  const values = query.getAll('dryRun');
  if (values.length === 0) return '';
  return values.every((value) => value === 'All') ? 'All' : 'invalid';
}

/** Returns the scope label: resource, namespace or cluster. */
function scopeOf({ resourceRequest, parts, method, inNamespace }: RequestInfo): string {
  if (!resourceRequest) return '';
  if (parts.length > 1 || method === 'POST') return 'resource';
  return inNamespace ? 'namespace' : 'cluster';
}

/** The placeholder for requests that match no served resource. */
const nothingServed: Pick<ServedResource, 'group' | 'version' | 'resource' | 'deprecation'> = {
  group: '',
  version: '',
  resource: '',
};

function pageOf({ path }: RequestInfo): string {
  return pages.has(path) ? path : '';
}

/** The series shared by requests that differ only in their responses. */
interface Series {
  readonly labels: readonly string[];
  readonly answers: Map<number, CounterSeries>;
  readonly durations: HistogramSeries;
  /** Recorded only for reads. */
  readonly sizes: HistogramSeries | undefined;
  /** The labels of the deprecation metric; set only for a deprecated API. */
  readonly deprecated: readonly string[] | undefined;
}

/** Records the metrics of requests under upstream's names. */
export class RequestMetrics {
  readonly #requests = new Counter('apiserver_request_total', 'Requests by verb, resource and status code.', [
    'verb',
    'dry_run',
    ...place,
    'code',
  ]);
  readonly #terminations = new Counter(
    'apiserver_request_terminations_total',
    'Number of requests that the server terminated in self-defense.',
    ['verb', ...place, 'code'],
  );
  readonly #durations = new Histogram(
    'apiserver_request_duration_seconds',
    'Time from the start of a request to the end of its response, in seconds.',
    ['verb', 'dry_run', ...place],
    seconds,
  );
  readonly #sizes = new Histogram(
    'apiserver_response_sizes',
    'Response size in bytes, for reads.',
    ['verb', ...place],
    sizes,
  );
  readonly #longRunning = new Counter(
    'apiserver_longrunning_requests',
    'Open watches and streams.',
    ['verb', ...place],
    'gauge',
  );
  readonly #deprecated = new Counter(
    'apiserver_requested_deprecated_apis',
    '1 for each deprecated API that has been requested, with the release that removes it.',
    ['group', 'version', 'resource', 'subresource', 'removed_release'],
    'gauge',
  );
  /** A changed CRD becomes a new resource and starts with a new map. */
  readonly #series = new WeakMap<object, Map<string, Series>>();
  constructor(registry: Registry, peaks: () => { readonly reads: number; readonly writes: number }) {
    const inFlightMax: Instrument = {
      name: 'apiserver_current_inflight_requests',
      help: 'Maximum number of in-flight requests in the last second.',
      type: 'gauge',
      rows: () => {
        const { reads, writes } = peaks();
        return [
          { suffix: '', labels: { request_kind: 'readOnly' }, value: reads },
          { suffix: '', labels: { request_kind: 'mutating' }, value: writes },
        ];
      },
    };
    registry.register(
      ...[this.#requests, this.#terminations, this.#durations, promised(this.#durations)],
      ...[this.#sizes, this.#longRunning, this.#deprecated, inFlightMax],
    );
  }

  /**
   * Returns the function to call when the request has finished. Each served resource has its own series; a path that is
   * not served has none, or clients could fill the memory with them.
   */
  begin(exchange: Exchange, served: ServedResource | undefined): (status: number, nowMs: number) => void {
    const { info, headers } = exchange;
    const series = this.#seriesOf(info, headers['content-type'], served);
    const open = isLongRunning(info) ? this.#longRunning.cell(openLabels(series.labels, info)) : undefined;
    if (open !== undefined) open.value++;
    return (status, nowMs) => {
      if (open !== undefined) open.value--;
      this.#finish(series, exchange, status, nowMs);
    };
  }

  #finish(series: Series, { receivedMs, response }: Exchange, status: number, nowMs: number): void {
    (series.answers.get(status) ?? this.#firstResponse(series, status)).value++;
    series.durations.observe((nowMs - receivedMs) / 1000);
    series.sizes?.observe(response?.bodyBytes ?? 0);
    if (terminations.has(status)) this.#terminations.add([...withoutDryRun(series.labels), String(status)]);
    if (series.deprecated !== undefined && !rejections.has(status)) this.#deprecated.set(series.deprecated, 1);
  }
  #firstResponse({ labels, answers }: Series, status: number): CounterSeries {
    const cell = this.#requests.cell([...labels, String(status)]);
    answers.set(status, cell);
    return cell;
  }

  #seriesOf(info: RequestInfo, contentType: string | undefined, served: ServedResource | undefined): Series {
    const own = served === undefined ? pageOf(info) : info.subresource;
    const key = `${verbOf(info, contentType)} ${dryRunOf(info)} ${scopeOf(info)} ${own}`;
    return this.#series.get(served ?? nothingServed)?.get(key) ?? this.#begin(key, served);
  }

  #begin(key: string, served: ServedResource | undefined): Series {
    const { group, version, resource, deprecation } = served ?? nothingServed;
    const [verb = '', dryRun = '', scope = '', own = ''] = key.split(' ');
    const component = served === undefined && own.endsWith('z') ? '' : 'apiserver';
    const labels = [verb, dryRun, group, version, resource, own, served === undefined ? '' : scope, component];
    const made = {
      labels,
      answers: new Map<number, CounterSeries>(),
      durations: this.#durations.cell(labels),
      sizes: ['GET', 'LIST', 'WATCH'].includes(verb) ? this.#sizes.cell(withoutDryRun(labels)) : undefined,
      deprecated: deprecation === undefined ? undefined : [group, version, resource, own, deprecation.removedRelease],
    };
    const all = this.#series.get(served ?? nothingServed) ?? new Map<string, Series>();
    this.#series.set(served ?? nothingServed, all.set(key, made));
    return made;
  }
}

function withoutDryRun(labels: readonly string[]): readonly string[] {
  return [labels[0] as string, ...labels.slice(2)];
}

/** A watch that selects one object by field selector has resource scope. */
function openLabels(labels: readonly string[], { name, verb }: RequestInfo): readonly string[] {
  const own = [...withoutDryRun(labels)];
  if (name !== '' || verb === 'create') own[5] = 'resource';
  return own;
}

/** Records the SLI latency, which excludes dry runs. Unlike upstream, it includes time spent in webhooks and queues. */
function promised(durations: Histogram): Instrument {
  return {
    name: 'apiserver_request_sli_duration_seconds',
    help: durations.help,
    type: durations.type,
    histograms: () =>
      durations
        .histograms()
        .flatMap(({ labels: { dry_run: dryRun, ...labels }, buckets, ...rest }) =>
          dryRun === ''
            ? [{ ...rest, labels, buckets: buckets.filter(({ bound }) => bound >= promisedSecondsMin) }]
            : [],
        ),
    rows: () =>
      durations
        .rows()
        .flatMap(({ suffix, labels: { dry_run: dryRun, ...labels }, value }) =>
          dryRun === '' && !(Number(labels['le']) < promisedSecondsMin) ? [{ suffix, labels, value }] : [],
        ),
  };
}
