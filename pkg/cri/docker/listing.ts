import type Docker from 'dockerode';
import type { ContainerInfo } from 'dockerode';
import { sleep, type Clock } from '../../base/clock.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { errorMessage } from '../../base/errors.ts';
import { readRecord, recordLabel, type ContainerRecord, type RuntimeRecord, type SandboxRecord } from './record.ts';
import { runtimeError } from './runtime-error.ts';

export type RunState = 'created' | 'running' | 'exited';

export interface Listed<Kind extends RuntimeRecord = RuntimeRecord> {
  readonly id: string;
  readonly state: RunState;
  /** The id of its image. */
  readonly imageId: string;
  readonly record: Kind;
}

export interface EngineEvent {
  readonly id: string;
  readonly action: string;
  readonly timeNs: string;
}

const actions = ['create', 'start', 'die', 'destroy', 'oom', 'pause', 'unpause', 'rename', 'update'];
const reconnectMs = 200;

/**
 * Caches all containers of this runtime, and lists them again only after the engine reports a change, because the
 * kubelet lists every second and usually nothing has happened. Nothing is cached while the event stream is down.
 */
export class Listing implements Runnable {
  readonly name = 'engine events';
  readonly #docker: Docker;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #listeners = new Set<(event: EngineEvent) => void>();
  /** Records never change while their container exists. */
  #records = new Map<string, RuntimeRecord>();
  #cached: Promise<readonly Listed[]> | undefined;
  #following = false;
  /** Called when the engine is reachable, at startup and after each interruption. */
  #onConnected: () => void = () => undefined;
  constructor(docker: Docker, deps: ServiceDependencies) {
    this.#docker = docker;
    this.#clock = deps.clock;
    this.#logger = deps.logger;
  }

  onConnected(listener: () => void): void {
    this.#onConnected = listener;
  }
  /** Returns a function that removes the listener. */
  subscribe(listener: (event: EngineEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Call this after every local change, before responding, because the engine's event may arrive later. */
  invalidate(): void {
    this.#cached = undefined;
  }

  all(): Promise<readonly Listed[]> {
    if (this.#cached !== undefined) return this.#cached;
    const listing = this.#list();
    this.#cached = listing;
    const forget = (): void => {
      if (this.#cached === listing) this.#cached = undefined;
    };
    listing.then(() => {
      if (!this.#following) forget();
    }, forget);
    return listing;
  }

  async sandboxes(): Promise<readonly Listed<SandboxRecord>[]> {
    return (await this.all()).filter((row): row is Listed<SandboxRecord> => row.record.kind === 'sandbox');
  }
  async containers(): Promise<readonly Listed<ContainerRecord>[]> {
    return (await this.all()).filter((row): row is Listed<ContainerRecord> => row.record.kind === 'container');
  }

  async #list(): Promise<readonly Listed[]> {
    let rows: readonly ContainerInfo[];
    try {
      rows = await this.#docker.listContainers({ all: true, filters: { label: [recordLabel] } });
    } catch (err) {
      throw runtimeError(err);
    }
    const records = new Map<string, RuntimeRecord>();
    const listed = rows.flatMap((row) => {
      const record = this.#records.get(row.Id) ?? readRecord(row.Labels);
      if (record === undefined || row.State === 'removing') return [];
      records.set(row.Id, record);
      return [{ id: row.Id, state: runState(row.State), imageId: row.ImageID, record }];
    });
    this.#records = records;
    return listed;
  }

  async run(signal: AbortSignal): Promise<void> {
    let quiet = false;
    while (!signal.aborted) {
      try {
        await this.#follow(signal, () => {
          quiet = false;
        });
      } catch (err) {
        if (!signal.aborted && !quiet)
          this.#logger.warn({ cause: errorMessage(err) }, 'cannot connect to Docker Engine');
        quiet = true;
      }
      this.#following = false;
      this.invalidate();
      if (!signal.aborted) await sleep(this.#clock, reconnectMs);
    }
  }

  async #follow(signal: AbortSignal, connected: () => void): Promise<void> {
    const stream = await this.#docker.getEvents({
      filters: { type: ['container'], event: actions, label: [recordLabel] },
      abortSignal: signal,
    } as Docker.GetEventsOptions);
    connected();
    this.#logger.info({}, 'watching Docker Engine events');
    this.#following = true;
    this.invalidate();
    this.#onConnected();
    let rest = '';
    stream.on('error', () => undefined);
    for await (const chunk of stream) {
      const lines = (rest + String(chunk)).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) if (line.trim() !== '') this.#take(line);
    }
  }

  #take(line: string): void {
    const event = JSON.parse(line) as {
      readonly Action?: string;
      readonly Actor?: { readonly ID?: string };
      readonly timeNano?: number;
    };
    // JSON.parse rounds the nanoseconds; their digits are exact in the text.
    const timeNs = /"timeNano":(\d+)/.exec(line)?.[1] ?? '0';
    this.invalidate();
    for (const listener of this.#listeners) listener({ id: event.Actor?.ID ?? '', action: event.Action ?? '', timeNs });
  }
}

function runState(state: string): RunState {
  if (state === 'created') return 'created';
  return state === 'exited' || state === 'dead' ? 'exited' : 'running';
}
