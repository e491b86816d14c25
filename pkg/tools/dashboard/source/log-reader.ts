import { partsOf, type ObjectId } from '../../history/change.ts';
import { LogBuffer, type LogSource } from '../model/log-buffer.ts';
import { readPodLog, type LogTransport } from './pod-log.ts';
import type { TimestampedLine } from './log-line-parser.ts';

/** The number of existing lines to read from each container. */
export const tailMax = 2000;

/** The maximum number of workloads to follow. The least recently opened one is evicted. */
export const workloadsMax = 4;

/** The delay before a log is requested again, by its state. */
const retryMs = { ended: 4000, failed: 30_000, reading: Infinity } as const;

export interface WantedLog extends LogSource {
  readonly previous: boolean;
  readonly live: boolean;
}

interface Reading {
  readonly source: LogSource;
  state: 'reading' | 'ended' | 'failed';
  /** The time at which the stream ended or failed. */
  at: number;
  /** The timestamp of the last line. */
  last: number;
  problem: string;
}

interface Watched {
  readonly buffer: LogBuffer;
  readonly readings: Map<string, Reading>;
  readonly stop: AbortController;
}

export interface LogProblem {
  readonly source: LogSource;
  /** The server's error message. */
  readonly message: string;
}

/** Follows the logs of whole workloads, and keeps the lines of deleted pods. */
export class LogReader {
  readonly #transport: LogTransport;
  readonly #changed: () => void;
  readonly #now: () => number;
  /** Ordered from least to most recently opened. */
  readonly #watched = new Map<ObjectId, Watched>();

  constructor(transport: LogTransport, changed: () => void, now: () => number) {
    this.#transport = transport;
    this.#changed = changed;
    this.#now = now;
  }

  get workloads(): readonly ObjectId[] {
    return [...this.#watched.keys()];
  }

  /** Starts following a workload and returns its buffer. */
  open(workload: ObjectId): LogBuffer {
    const watched = this.#watched.get(workload) ?? {
      buffer: new LogBuffer(),
      readings: new Map(),
      stop: new AbortController(),
    };
    this.#watched.delete(workload);
    this.#watched.set(workload, watched);
    for (const [oldest, { stop }] of this.#watched) {
      if (this.#watched.size <= workloadsMax) break;
      stop.abort();
      this.#watched.delete(oldest);
    }
    return watched.buffer;
  }

  /** Returns undefined if the workload was never opened or has been evicted. */
  bufferOf(workload: ObjectId): LogBuffer | undefined {
    return this.#watched.get(workload)?.buffer;
  }

  /** Starts the streams that are missing. Call it periodically with the current containers. */
  follow(workload: ObjectId, wanted: readonly WantedLog[]): void {
    const watched = this.#watched.get(workload);
    if (watched === undefined) return;
    for (const log of wanted) {
      const known = watched.readings.get(log.id);
      const again = known?.state === 'failed' || (known?.state === 'ended' && log.live);
      if (known === undefined || (again && this.#now() - known.at >= retryMs[known.state]))
        void this.#read(watched, log, known);
    }
  }

  /** Returns the logs that currently cannot be read. */
  problems(workload: ObjectId): readonly LogProblem[] {
    return [...(this.#watched.get(workload)?.readings.values() ?? [])]
      .filter(({ problem }) => problem !== '')
      .map(({ source, problem }) => ({ source, message: problem }));
  }

  close(): void {
    for (const { stop } of this.#watched.values()) stop.abort();
    this.#watched.clear();
  }

  async #read({ buffer, readings, stop }: Watched, log: WantedLog, known: Reading | undefined): Promise<void> {
    const { id, pod, container } = log;
    const source = known?.source ?? { id, pod, container };
    const reading: Reading = { source, state: 'reading', at: 0, last: known?.last ?? 0, problem: known?.problem ?? '' };
    readings.set(id, reading);
    const { namespace, name } = partsOf(pod);
    const seenBefore = reading.last;
    const onLines = (lines: readonly TimestampedLine[]): void => {
      const fresh = lines.filter(({ at }) => at > seenBefore);
      if (fresh.length === 0) return;
      reading.last = fresh.at(-1)?.at ?? reading.last;
      reading.problem = '';
      buffer.add(fresh.map((line) => ({ ...line, source })));
      this.#changed();
    };
    const from = seenBefore === 0 ? { tail: tailMax } : { since: seenBefore };
    const request = { namespace, pod: name, container, previous: log.previous, follow: log.live, from };
    const failure = await readPodLog(this.#transport, request, onLines, stop.signal).then(
      () => undefined,
      (cause: unknown) => (cause instanceof Error ? cause.message : String(cause)),
    );
    reading.state = failure === undefined ? 'ended' : 'failed';
    reading.problem = failure ?? '';
    reading.at = this.#now();
    this.#changed();
  }
}
