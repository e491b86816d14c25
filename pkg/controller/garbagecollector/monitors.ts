import { backoffMs, type BackoffOptions } from '../../base/backoff.ts';
import { sleep, type Timer } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { linkSignal, type LinkedSignal } from '../../base/signals.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { discoverResources, type ListedResource } from '../../client/discovery.ts';
import { Informer, type InformerEvent } from '../../client/informer.ts';
import type { InformerSet } from '../../client/informer-set.ts';
import { apiVersionOf, type ApiObject, type Resource } from '../../client/resource.ts';

/** Events are excluded: they have no owners or dependents, and there are too many to keep in memory. */
const ignored = new Set(['/events', 'events.k8s.io/events']);
const discoveryPeriodMs = 30_000;
/** The wait is limited, because an aggregated API server may be down for a long time. */
const timeoutMs = 30_000;
/** The delays before discovery has been complete once. */
const startBackoff: BackoffOptions = { baseMs: 500, factor: 2, maxMs: discoveryPeriodMs, jitter: 0 };
/** The time that discovery takes to follow a CRD. */
const definitionDelayMs = 1000;

interface Monitor {
  readonly informer: Informer<ApiObject>;
  readonly startedMs: number;
  /** Absent for shared informers, which are run elsewhere. */
  readonly own?: { readonly link: LinkedSignal; readonly done: Promise<void> };
}

export interface MonitorSources {
  /** Used for reading only. */
  readonly client: ApiClient;
  /** Existing informers are reused; others are created and hold only metadata. */
  readonly shared: InformerSet;
  readonly deps: ClientDependencies;
}

/**
 * Watches every resource whose objects can be deleted, and follows discovery: resources appear and disappear with CRDs
 * and aggregated API servers.
 */
export class Monitors {
  readonly #sources: MonitorSources;
  readonly #onEvent: (event: InformerEvent<ApiObject>) => void;
  readonly #monitors = new Map<string, Monitor>();
  readonly #attached = new Set<string>();
  #kinds = new Map<string, Resource>();
  #complete = false;
  readonly #startedMs: number;
  /** Aborting it ends the wait for the next discovery. */
  #pause: LinkedSignal | undefined;
  #refreshTimer: Timer | undefined;
  constructor(sources: MonitorSources, onEvent: (event: InformerEvent<ApiObject>) => void) {
    this.#sources = sources;
    this.#onEvent = onEvent;
    this.#startedMs = sources.deps.clock.monotonicMs();
  }

  /** Returns the resource for the kind in an owner reference; undefined when the server does not serve that kind. */
  resourceOf(apiVersion: string, kind: string): Resource | undefined {
    return this.#kinds.get(`${apiVersion}/${kind}`);
  }

  /**
   * True when discovery listed all resources and every informer has its initial list. Before that, an owner that is not
   * in the graph may still exist, and an owner may have dependents that are not.
   */
  get synced(): boolean {
    return (
      this.#complete &&
      [...this.#monitors.values()].every(({ informer, startedMs }) => informer.synced || this.#isOverdue(startedMs))
    );
  }

  #isOverdue(startedMs: number): boolean {
    return this.#sources.deps.clock.monotonicMs() - startedMs > timeoutMs;
  }

  /** Call this when a CRD has changed, so that its objects are collected before the next period. */
  refreshSoon(): void {
    if (!this.#complete) return;
    this.#refreshTimer ??= this.#sources.deps.clock.after(definitionDelayMs, () => {
      this.#refreshTimer = undefined;
      this.#pause?.abort();
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#sources.deps;
    for (let attempt = 1; !signal.aborted; attempt++) {
      const pause = linkSignal(signal);
      this.#pause = pause;
      await this.#refresh(signal).catch((err: unknown) => {
        if (!signal.aborted) logger.warn({ cause: errorMessage(err) }, 'discovery failed');
      });
      const delayMs = this.#complete ? discoveryPeriodMs : backoffMs(startBackoff, attempt);
      await sleep(clock, delayMs, { signal: pause.signal }).catch(() => undefined);
      pause.unlink();
    }
    this.#refreshTimer?.cancel();
    await Promise.all(
      [...this.#monitors.values()].map(async ({ own }) => {
        own?.link.abort();
        await own?.done;
      }),
    );
  }

  async #refresh(signal: AbortSignal): Promise<void> {
    const { resources, failed } = await discoverResources(this.#sources.client, { signal });
    this.#kinds = new Map([
      ...[...this.#kinds].filter(([, { group, version }]) => failed.includes(apiVersionOf({ group, version }))),
      ...resources.map((resource) => [`${apiVersionOf(resource)}/${resource.kind}`, resource] as const),
    ]);
    const wanted = new Map(
      resources
        .filter(isMonitored)
        .map((resource) => [`${resource.group}/${resource.version}/${resource.plural}`, resource]),
    );
    for (const [id, resource] of wanted) if (!this.#monitors.has(id)) this.#start(id, resource, signal);
    for (const [id, monitor] of this.#monitors) {
      if (wanted.has(id) || monitor.own === undefined || failed.includes(apiVersionOf(monitor.informer.resource)))
        continue;
      this.#monitors.delete(id);
      monitor.own.link.abort();
      await monitor.own.done;
      // Keep its objects in the graph, because only the preferred version of the resource may have changed.
    }
    this.#complete ||= failed.length === 0 || this.#isOverdue(this.#startedMs);
  }

  #start(id: string, resource: ListedResource, signal: AbortSignal): void {
    const startedMs = this.#sources.deps.clock.monotonicMs();
    const shared = this.#sources.shared.find(resource);
    if (shared !== undefined) {
      this.#monitors.set(id, { informer: shared, startedMs });
      if (!this.#attached.has(id)) shared.onChange(this.#onEvent);
      this.#attached.add(id);
      return;
    }
    const { group, version, plural, kind, namespaced } = resource;
    const informer = new Informer<ApiObject>(
      this.#sources.client,
      { group, version, plural, kind, namespaced, metadataOnly: true },
      { transform: keepIdentity },
      this.#sources.deps,
    );
    informer.onChange(this.#onEvent);
    const link = linkSignal(signal);
    const done = informer.run(link.signal).finally(() => link.unlink());
    this.#monitors.set(id, { informer, startedMs, own: { link, done } });
  }
}

function isMonitored({ group, plural, verbs, preferred }: ListedResource): boolean {
  return (
    preferred && ['list', 'watch', 'delete'].every((verb) => verbs.includes(verb)) && !ignored.has(`${group}/${plural}`)
  );
}

function keepIdentity(object: ApiObject): ApiObject {
  const { name, namespace, uid, resourceVersion, ownerReferences, finalizers, deletionTimestamp } = object.metadata;
  const metadata = Object.fromEntries(
    Object.entries({ name, namespace, uid, resourceVersion, ownerReferences, finalizers, deletionTimestamp }).filter(
      ([, value]) => value !== undefined,
    ),
  );
  return { apiVersion: object.apiVersion, kind: object.kind, metadata };
}
