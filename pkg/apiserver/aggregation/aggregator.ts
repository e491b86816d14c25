import { sleep, type Timer } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { backoffMs } from '../../base/backoff.ts';
import { sameJson } from '../../base/same-json.ts';
import { aborted, linkSignal } from '../../base/signals.ts';
import { onRollback } from '../../base/rollbacks.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import type { ServiceReference } from '../contracts/service-reference.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { withOwnedStatus, type WriterTarget } from '../objects/managed-fields.ts';
import { wholeBody } from '../outgoing/whole-body.ts';
import { ObjectMirror } from '../storage/object-mirror.ts';
import { StorageError } from '../storage/storage.ts';
import {
  localAvailability,
  onDemandAvailability,
  registrationOf,
  withAvailability,
  type Availability,
  type Registration,
} from './api-service.ts';
import { aggregatorUser, checkAvailability, recordAvailability } from './availability.ts';
import type { RemoteVersion } from './merge.ts';
import { OnDemandServers } from './on-demand-servers.ts';
import { remoteHeaders, type RemoteServers } from './remote-server.ts';

const group = 'apiregistration.k8s.io';
/** Interval between checks of an available server; an unavailable one is checked sooner, with backoff. */
const recheckMs = 30_000;
const retry = { baseMs: 250, factor: 2, maxMs: 5_000, jitter: 0 };
const callMs = 5_000;
/** A request waits this long for its server to start, which is less than the request's own deadline. */
const startMs = 55_000;
const startCheckMs = 200;
const documentMs = 15_000;
/** Documents of remote servers are kept in memory, so their size is limited. */
const documentBytesMax = 16 * 1024 * 1024;

export interface AggregatorDeps extends ServerDeps {
  readonly table: WriterTarget['server']['table'];
}

interface Watched {
  timer: Timer | undefined;
  failures: number;
  checking: boolean;
  again: boolean;
  resources?: JsonObject;
  stale: boolean;
}

/**
 * Watches APIServices, keeps their Available condition up to date, and caches the discovery documents of remote ones.
 * Without remote APIServices it only watches the list.
 */
export class Aggregator implements Runnable {
  readonly name = 'aggregation';
  /** Must run together with this service. */
  readonly mirror: ObjectMirror;
  readonly servers: RemoteServers;
  readonly #deps: AggregatorDeps;
  readonly #onDemand: OnDemandServers;
  readonly #registrations = new Map<string, Registration>();
  readonly #watched = new Map<string, Watched>();
  readonly #stop = new AbortController();
  #running = false;
  #revision = 0;
  constructor(servers: RemoteServers, deps: AggregatorDeps) {
    this.servers = servers;
    this.#deps = deps;
    this.#onDemand = new OnDemandServers(deps.storage);
    this.mirror = new ObjectMirror(
      deps.storage,
      storedAt(group, 'apiservices'),
      (current, previous) => {
        const name = (current ?? previous)?.key.name ?? '';
        const before = this.#registrations.get(name);
        const next = current === undefined ? undefined : registrationOf(current.object);
        if (before?.onDemand === true && !sameJson(before.service, next?.service)) this.#startReplaced(before);
        if (current === undefined || next === undefined) this.#forget(name);
        else {
          this.#registrations.set(name, next);
          // An update of the condition alone comes from this server and needs no new check.
          if (before === undefined || !isSameRegistration(before, next) || current.object['status'] === undefined)
            this.#check(name);
        }
        this.#revision++;
      },
      deps,
    );
  }

  /** Increases whenever the discovery information of a remote server changes. */
  get revision(): number {
    return this.#revision;
  }

  /** Returns the registration of a version that another server handles. */
  remote(groupName: string, version: string): Registration | undefined {
    const registration = this.#registrations.get(`${version}.${groupName}`);
    return registration?.service === undefined ? undefined : registration;
  }

  /** Reports whether any version is handled by another server. */
  get hasRemote(): boolean {
    for (const { service } of this.#registrations.values()) if (service !== undefined) return true;
    return false;
  }

  get remoteVersions(): readonly RemoteVersion[] {
    return [...this.#registrations.values()]
      .filter(({ service, available, optional }) => service !== undefined && (available || optional !== true))
      .map(({ name, available, ...rest }) => {
        const watched = this.#watched.get(name);
        return {
          group: rest.group,
          version: rest.version,
          groupPriority: rest.groupPriority,
          versionPriority: rest.versionPriority,
          stale: !available || (watched?.stale ?? true),
          ...(watched?.resources === undefined ? {} : { resources: watched.resources }),
        };
      });
  }

  /** Returns the priority of a group. Groups without an APIService, such as that of APIServices itself, come first. */
  priorityOf(groupName: string): number {
    const own = [...this.#registrations.values()].filter((one) => one.group === groupName);
    return own.length === 0 ? Infinity : Math.max(...own.map(({ groupPriority }) => groupPriority));
  }

  /** Returns the discovery document of a version, if it is known. */
  resourcesOf({ name }: Registration): JsonObject | undefined {
    return this.#watched.get(name)?.resources;
  }

  /** Starts a server on demand. Returns its registration once it has responded, or as unavailable after a timeout. */
  async start(registration: Registration, signal: AbortSignal): Promise<Registration> {
    const { clock } = this.#deps;
    if (registration.service !== undefined) await this.#onDemand.start(registration.service);
    for (const deadlineMs = clock.monotonicMs() + startMs; clock.monotonicMs() < deadlineMs;) {
      const latest = this.#registrations.get(registration.name);
      if (latest === undefined) break;
      if (!latest.onDemand) return latest;
      if (this.#watched.get(latest.name)?.checking !== true) this.#check(latest.name);
      await sleep(clock, startCheckMs, { signal });
    }
    return { ...registration, available: false };
  }

  /** The built-in metrics server must run to take its API back when its replacement is uninstalled. */
  #startReplaced({ name, service }: Registration): void {
    if (service === undefined) return;
    this.#onDemand.start(service).catch((err: unknown) => {
      this.#deps.logger.warn({ apiService: name, cause: errorMessage(err) }, 'failed to start an aggregated server');
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    this.#running = true;
    for (const name of this.#registrations.keys()) this.#check(name);
    onRollback(() => this.#checkAgain(), signal);
    await aborted(signal);
    this.#running = false;
    this.#stop.abort(new Error('the server is shutting down'));
    for (const { timer } of this.#watched.values()) timer?.cancel();
    this.servers.close();
  }

  /** A rollback restores the Available condition of each APIService, whatever the last check has found. */
  #checkAgain(): void {
    for (const [name, watched] of this.#watched) {
      if (watched.failures === 0 && this.#registrations.get(name)?.available === true) continue;
      watched.failures = 0;
      this.#check(name);
    }
  }

  #forget(name: string): void {
    this.#registrations.delete(name);
    this.#watched.get(name)?.timer?.cancel();
    this.#watched.delete(name);
  }

  /** Level-triggered: however often it is called, it checks the state at that time. */
  #check(name: string): void {
    if (!this.#running) return;
    let watched = this.#watched.get(name);
    if (watched === undefined)
      this.#watched.set(
        name,
        (watched = { timer: undefined, failures: 0, checking: false, again: false, stale: true }),
      );
    if (watched.checking) {
      watched.again = true;
      return;
    }
    watched.checking = true;
    watched.timer?.cancel();
    void this.#look(name, watched).finally(() => {
      watched.checking = false;
      if (!this.#running || this.#watched.get(name) !== watched) return;
      if (watched.again) {
        watched.again = false;
        this.#check(name);
      } else if (this.#registrations.get(name)?.service !== undefined) {
        watched.timer = this.#deps.clock.after(
          watched.failures === 0 ? recheckMs : backoffMs(retry, watched.failures),
          () => this.#check(name),
        );
      }
    });
  }

  async #look(name: string, watched: Watched): Promise<void> {
    const registration = this.#registrations.get(name);
    if (registration === undefined) return;
    // About thirty versions are local at startup. Checking one needs no network request.
    if (registration.service === undefined && registration.markedLocal) {
      recordAvailability(registration, localAvailability);
      return;
    }
    const link = linkSignal(this.#stop.signal);
    const timer = this.#deps.clock.after(callMs, () => link.abort(new Error('timed out')));
    try {
      const { service } = registration;
      const checked = await checkAvailability(registration, this.servers, this.#deps, link.signal);
      const isUp = checked.status === 'True';
      const announced = isUp || service === undefined ? undefined : await this.#announcedBy(service);
      const found = announced === undefined ? checked : onDemandAvailability;
      recordAvailability(registration, found);
      if (announced !== undefined) this.#announce(registration, watched, announced);
      await this.#record(registration, found);
      if (service !== undefined && announced === undefined) {
        await this.#discover(registration, watched, isUp, link.signal);
        if (isUp) await this.#onDemand.settle(service);
      }
      watched.failures = found.status === 'True' ? 0 : watched.failures + 1;
    } catch (err) {
      watched.failures++;
      this.#deps.logger.debug(
        { apiService: name, cause: errorMessage(err) },
        'checking an APIService failed; will retry',
      );
    } finally {
      timer.cancel();
      link.unlink();
    }
  }

  /** Returns the resources of a server that has not responded yet, as long as it can still be expected to start. */
  async #announcedBy(service: ServiceReference): Promise<readonly JsonValue[] | undefined> {
    const resources = await this.#onDemand.resourcesOf(service);
    const isStuck = resources !== undefined && (await this.#onDemand.isStuck(service, this.#deps.clock.nowMs()));
    return isStuck ? undefined : resources;
  }

  async #record(checked: Registration, found: Availability): Promise<void> {
    const { name } = checked;
    try {
      await this.#deps.storage.update(storedAt(group, 'apiservices'), { namespace: '', name }, (current) => {
        if (current === undefined || !isSameRegistration(checked, registrationOf(current.object)))
          throw new StorageError('notFound', `APIService ${name} was deleted or now points to another server`);
        const next = withAvailability(
          current.object,
          found,
          `${new Date(this.#deps.clock.nowMs()).toISOString().slice(0, 19)}Z`,
        );
        return next === current.object ? next : withOwnedStatus(this.#deps, group, 'apiservices', next, current.object);
      });
    } catch (err) {
      if (!(err instanceof StorageError && err.code === 'notFound')) throw err;
    }
  }

  #announce({ group: name, version }: Registration, watched: Watched, resources: readonly JsonValue[]): void {
    const list = { kind: 'APIResourceList', apiVersion: 'v1', groupVersion: `${name}/${version}`, resources };
    if (watched.stale || !sameJson(watched.resources, list)) this.#revision++;
    watched.resources = list;
    watched.stale = false;
  }

  async #discover(
    registration: Registration,
    watched: Watched,
    available: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const before = JSON.stringify([watched.resources, watched.stale]);
    watched.stale = !available;
    if (available) {
      try {
        const list = await this.fetch(registration, `/apis/${registration.group}/${registration.version}`, signal);
        if (!Array.isArray(list['resources'])) throw new Error('the response is not an APIResourceList');
        watched.resources = list;
      } catch (err) {
        watched.stale = true;
        this.#deps.logger.debug(
          { apiService: registration.name, cause: errorMessage(err) },
          'discovery of an aggregated server failed',
        );
      }
    }
    if (before !== JSON.stringify([watched.resources, watched.stale])) this.#revision++;
  }

  /** Like `fetch`, with a time limit of its own: for a document that several clients wait for. */
  async fetchShared(registration: Registration, path: string): Promise<JsonObject> {
    const link = linkSignal(this.#stop.signal);
    const timer = this.#deps.clock.after(documentMs, () => link.abort(new Error('timed out')));
    try {
      return await this.fetch(registration, path, link.signal);
    } finally {
      timer.cancel();
      link.unlink();
    }
  }

  /**
   * Fetches a JSON document of a remote server with the identity of this server. Throws when the document does not
   * exist.
   */
  async fetch(registration: Registration, path: string, signal: AbortSignal): Promise<JsonObject> {
    const { service } = registration;
    if (service === undefined) throw new Error('the version is handled by this server');
    const response = await this.servers.send(registration, await this.servers.locate(service), {
      method: 'GET',
      path,
      headers: { ...remoteHeaders(aggregatorUser), accept: 'application/json' },
      signal,
    });
    const text = await wholeBody(
      response,
      documentBytesMax,
      () => new Error(`the document is larger than ${documentBytesMax} bytes`),
    );
    if (response.status !== 200) throw new Error(`${path} returned ${response.status}`);
    const parsed = JSON.parse(text) as JsonValue;
    if (!isJsonObject(parsed)) throw new Error(`${path} is not a JSON object`);
    return parsed;
  }
}

/** Reports whether only the availability differs. */
function isSameRegistration(one: Registration, other: Registration): boolean {
  const condition = { available: true, onDemand: false, markedLocal: true };
  return JSON.stringify({ ...one, ...condition }) === JSON.stringify({ ...other, ...condition });
}
