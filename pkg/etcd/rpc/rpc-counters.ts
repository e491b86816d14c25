import { status } from '@grpc/grpc-js';
import type { Clock } from '../../base/clock.ts';
import { Histogram, type HistogramSeries } from '../../base/metrics/instruments.ts';
import { PendingCalls } from './pending-calls.ts';

export interface RpcCount {
  readonly type: 'unary' | 'bidi_stream' | 'server_stream';
  readonly service: string;
  readonly method: string;
  started: number;
  received: number;
  sent: number;
  readonly handled: Map<status, number>;
  readonly seconds: HistogramSeries;
  readonly clock: Pick<Clock, 'monotonicMs'>;
}

const codeNames = new Map(
  Object.entries({
    OK: 'OK',
    CANCELLED: 'Canceled',
    UNKNOWN: 'Unknown',
    INVALID_ARGUMENT: 'InvalidArgument',
    DEADLINE_EXCEEDED: 'DeadlineExceeded',
    NOT_FOUND: 'NotFound',
    ALREADY_EXISTS: 'AlreadyExists',
    PERMISSION_DENIED: 'PermissionDenied',
    RESOURCE_EXHAUSTED: 'ResourceExhausted',
    FAILED_PRECONDITION: 'FailedPrecondition',
    ABORTED: 'Aborted',
    OUT_OF_RANGE: 'OutOfRange',
    UNIMPLEMENTED: 'Unimplemented',
    INTERNAL: 'Internal',
    UNAVAILABLE: 'Unavailable',
    DATA_LOSS: 'DataLoss',
    UNAUTHENTICATED: 'Unauthenticated',
  }),
);

export function codeName(code: status): string {
  return codeNames.get(status[code] ?? '') ?? 'Unknown';
}

const clientVersionsMax = 32;

/** Listeners for the durations of these operations, in seconds. */
export interface RpcDurations {
  onSnapshot: (seconds: number) => void;
  onHash: (seconds: number) => void;
  onHashRevision: (seconds: number) => void;
  onDefragment: (seconds: number) => void;
}

/** Calls of each method since the start, as grpc_server_* metrics show them, and bytes to and from clients. */
export class RpcCounters {
  readonly counts: RpcCount[] = [];
  /** Upstream exports this only with --metrics=extensive, but its slow-request alert always needs it. */
  readonly handling = new Histogram('grpc_server_handling_seconds', 'RPC latency in seconds.', [
    'grpc_type',
    'grpc_service',
    'grpc_method',
  ]);
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }
  /** Bytes of closed connections. */
  receivedBytes = 0;
  sentBytes = 0;
  /** Connections that are open. */
  readonly sockets = new Set<{
    readonly bytesRead: number;
    readonly bytesWritten: number;
    readonly writableLength: number;
  }>();
  /** Watch streams and watchers that are open. */
  watchStreams = 0;
  watchers = 0;
  eventsSent = 0;
  readonly durations: RpcDurations = {
    onSnapshot: () => undefined,
    onHash: () => undefined,
    onHashRevision: () => undefined,
    onDefragment: () => undefined,
  };
  readonly pendingCalls = new PendingCalls();
  /** Calls by type and by the API version that the client reports. */
  readonly clients = new Map<string, { readonly type: 'unary' | 'stream'; readonly version: string; calls: number }>();
  /** The results of each health check. */
  readonly checks = new Map<
    string,
    { readonly page: 'livez' | 'readyz'; readonly name: string; well: boolean; successes: number; failures: number }
  >();
  promotions = 0;
  failedPromotions = 0;
  healthSuccesses = 0;
  healthFailures = 0;

  /** `reported` is the API version in the client's metadata, if any. */
  countClient(type: 'unary' | 'stream', reported = 'unknown'): void {
    // Clients can send any text, so the number of different versions is limited.
    const version =
      this.clients.size < clientVersionsMax || this.clients.has(`${type} ${reported}`) ? reported : 'other';
    const known = this.clients.get(`${type} ${version}`);
    if (known === undefined) this.clients.set(`${type} ${version}`, { type, version, calls: 1 });
    else known.calls++;
  }

  countCheck(page: 'livez' | 'readyz', name: string, well: boolean): void {
    const check = this.checks.get(`${page}/${name}`) ?? { page, name, well, successes: 0, failures: 0 };
    check.well = well;
    if (well) check.successes++;
    else check.failures++;
    this.checks.set(`${page}/${name}`, check);
  }

  bytes(): { readonly received: number; readonly sent: number } {
    let received = this.receivedBytes;
    let sent = this.sentBytes;
    for (const socket of this.sockets) {
      received += socket.bytesRead;
      sent += socket.bytesWritten;
    }
    return { received, sent };
  }

  count(type: RpcCount['type'], service: string, method: string): RpcCount {
    const count: RpcCount = {
      ...{ type, service, method, started: 0, received: 0, sent: 0, handled: new Map() },
      ...{ seconds: this.handling.cell([type, service, method]), clock: this.#clock },
    };
    this.counts.push(count);
    return count;
  }
}

/** Counts the start of a call. Returns the start time, for `handled`. */
export function started(count: RpcCount): number {
  count.started++;
  return count.clock.monotonicMs();
}

export function handled(count: RpcCount, code: status, startedMs: number): void {
  count.seconds.observe((count.clock.monotonicMs() - startedMs) / 1000);
  count.handled.set(code, (count.handled.get(code) ?? 0) + 1);
}
