import { pollDelayMs } from '../../base/backoff.ts';
import { type Clock, endsWithin, type Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { relistDuration, relistInterval } from '../contracts/instruments.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { ignoreCriCodes, isCriError } from '../../cri/client/cri-error.ts';
import type { Container, Sandbox, SandboxStatus } from '../../cri/client/messages.ts';
import { terminationMessage } from './termination-message.ts';
import {
  containerHashAnnotation,
  podNameLabel,
  podNamespaceLabel,
  podUidLabel,
  restartCountAnnotation,
} from '../contracts/labels.ts';
import { emptyRuntimeState, type PodRuntimeState, type RuntimeContainer } from '../pod/runtime-state.ts';
import type { ContainerMarks } from './container-marks.ts';

type Runtime = Pick<
  ContainerRuntime,
  'containerStatus' | 'listContainers' | 'listPodSandboxes' | 'podSandboxStatus' | 'version'
>;

const relistMs = 1000;
/** The relist interval while the runtime reports events, in case an event is lost. */
const relistWithEventsMs = 30_000;
/**
 * Delays of additional checks after our own actions, because a started container may exit immediately, and after an event,
 * which the runtime may report before it knows the new state itself.
 */
const soonMs: readonly number[] = [60, 250, 1000, 3000];
/** The node is unhealthy if there was no relist for this long. */
const staleMs = 180_000;
/** How long a relist waits for hanging pod inspections before it moves on. */
const inspectMsMax = 1_000;

interface Listing {
  readonly sandboxes: readonly Sandbox[];
  readonly containers: readonly Container[];
}

const nothing: Listing = { sandboxes: [], containers: [] };

/**
 * Caches the runtime state of each pod, like upstream's PLEG. It relists soon after each event. If the runtime reports
 * none, it relists after each start and every second. Changed pods are inspected and reported; statuses of unchanged
 * containers are reused. Runtime health depends only on the list calls: a pod that cannot be inspected keeps its last
 * state and is retried on each relist.
 */
export class RuntimeCache implements Runnable {
  readonly name = 'runtime cache';
  readonly #cri: Runtime;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #onChange: (uid: string) => void;
  #states = new Map<string, PodRuntimeState>();
  readonly #watchers = new Set<{ readonly uid: string; readonly listener: () => void }>();
  readonly #fingerprints = new Map<string, string>();
  /** List results for pods that have not been inspected since. */
  readonly #unread = new Map<string, Listing>();
  readonly #reading = new Map<string, Promise<void>>();
  /** The number of calls of `refresh` in progress, by pod UID. */
  readonly #refreshing = new Map<string, number>();
  /** The pods that were refreshed since the current relist, or their pending inspection, began. */
  readonly #refreshed = new Set<string>();
  /** The pods whose last inspection failed. */
  readonly #unreadable = new Set<string>();
  /** The last lists that were compared with the states, unless a state was fetched since. */
  #compared: Listing | undefined;
  #lastRelistMs: number;
  /** When the last listing began, successful or not. */
  #relistedMs: number | undefined;
  #everListed = false;
  #failing = false;
  #wake: (() => void) | undefined;
  #soon: number[] = [];
  #relistMs = relistMs;
  /** The runtime's own name. */
  #runtimeName: Promise<string> | undefined;
  /** Containers whose cached status is outdated although their state did not change. */
  readonly #changed = new Set<string>();
  /** The last instance of each container that was stopped in order to be replaced, by pod UID and container name. */
  readonly #replaced = new Map<string, Map<string, string>>();
  /** The persisted copy, for the next kubelet. */
  readonly #replacedOnDisk: Pick<ContainerMarks, 'add' | 'has'>;
  readonly #oomKilled: Pick<ContainerMarks, 'has'> | undefined;
  constructor(deps: {
    readonly cri: Runtime;
    readonly replaced: Pick<ContainerMarks, 'add' | 'has'>;
    /** Absent if the node has cgroups, with which the runtime reports the reason itself. */
    readonly oomKilled?: Pick<ContainerMarks, 'has'> | undefined;
    readonly clock: Clock;
    readonly logger: Logger;
    readonly onChange: (uid: string) => void;
  }) {
    this.#cri = deps.cri;
    this.#replacedOnDisk = deps.replaced;
    this.#oomKilled = deps.oomKilled;
    this.#clock = deps.clock;
    this.#logger = deps.logger;
    this.#onChange = deps.onChange;
    this.#lastRelistMs = deps.clock.monotonicMs();
  }

  /** Returns the cached state. */
  get(uid: string): PodRuntimeState {
    return this.#states.get(uid) ?? emptyRuntimeState(uid, '', '');
  }
  /** Calls the listener whenever the cached state of a pod is replaced. Returns a function that stops. */
  watch(uid: string, listener: () => void): () => void {
    const watcher = { uid, listener };
    this.#watchers.add(watcher);
    return () => void this.#watchers.delete(watcher);
  }
  all(): readonly PodRuntimeState[] {
    return [...this.#states.values()];
  }
  /** Whether the runtime was listed at least once. Before that, missing pods may still exist. */
  get listed(): boolean {
    return this.#everListed;
  }
  /** Returns the problem, or undefined if healthy. */
  health(): string | undefined {
    const ageMs = this.#clock.monotonicMs() - this.#lastRelistMs;
    return ageMs < staleMs
      ? undefined
      : `pleg was last seen active ${Math.round(ageMs / 1000)}s ago; threshold is ${staleMs / 60_000}m0s`;
  }
  /** Reports whether the last relist found no sandbox or container of this pod. */
  lacks(uid: string): boolean {
    return this.#everListed && !this.#states.has(uid) && !this.#unread.has(uid);
  }
  /** Whether the runtime had a sandbox of this pod when it was last listed. */
  hasSandbox(uid: string): boolean {
    return [this.#states.get(uid), this.#unread.get(uid)].some((each) => (each?.sandboxes.length ?? 0) > 0);
  }
  /** Returns the images of all containers, under both their spec and runtime names. */
  images(): readonly string[] {
    return [...this.#states.values(), ...this.#unread.values()].flatMap(({ containers }) =>
      containers.flatMap(({ image, imageRef }) => [image, imageRef]),
    );
  }
  /** Whether the last listing succeeded. */
  get reachable(): boolean {
    return this.#everListed && !this.#failing;
  }

  /** Triggers a check soon. */
  relistSoon(): void {
    this.#soon = [...soonMs];
    this.#wake?.();
  }

  /** Call after starting a container, which may exit immediately. A runtime with events reports that itself. */
  expectExit(): void {
    if (this.#relistMs !== relistWithEventsMs) this.relistSoon();
  }

  /** Sets whether the runtime reports container exit events. */
  relyOnEvents(has: boolean): void {
    this.#relistMs = has ? relistWithEventsMs : relistMs;
    if (!has) this.#wake?.();
  }

  /** Call after a resize: the container's status is fetched again with the next refresh. */
  inspectAgain(containerId: string): void {
    this.#changed.add(containerId);
  }

  /** Call before stopping a container that must start again. */
  async replace(uid: string, container: RuntimeContainer): Promise<void> {
    await this.#replacedOnDisk.add(uid, container);
    this.#markReplaced(uid, container);
    const state = this.#states.get(uid);
    if (state !== undefined) this.#states.set(uid, this.#withMarks(state));
  }

  #markReplaced(uid: string, { id, name }: Pick<Container, 'id' | 'name'>): void {
    this.#replaced.getOrInsertComputed(uid, () => new Map<string, string>()).set(name, id);
  }

  #withMarks(state: PodRuntimeState): PodRuntimeState {
    const replaced = this.#replaced.get(state.uid);
    if (replaced === undefined) return state;
    const containers = state.containers.map(
      (container): RuntimeContainer =>
        replaced.get(container.name) === container.id ? { ...container, isReplaced: true } : container,
    );
    return { ...state, containers };
  }

  /** Fetches the current state of the pod from the runtime and caches it. */
  async refresh(uid: string): Promise<PodRuntimeState> {
    const labels = { [podUidLabel]: uid };
    this.#refreshing.set(uid, (this.#refreshing.get(uid) ?? 0) + 1);
    try {
      const [sandboxes, containers] = await Promise.all([
        this.#cri.listPodSandboxes(labels),
        this.#cri.listContainers(labels),
      ]);
      const state = await this.#inspect(uid, { sandboxes, containers });
      this.#compared = undefined;
      this.#refreshed.add(uid);
      this.#unread.delete(uid);
      this.#unreadable.delete(uid);
      this.#keep(uid, { sandboxes, containers }, state);
      return this.#states.get(uid) ?? state;
    } finally {
      const others = (this.#refreshing.get(uid) ?? 1) - 1;
      if (others === 0) this.#refreshing.delete(uid);
      else this.#refreshing.set(uid, others);
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const startMs = this.#clock.monotonicMs();
      await this.relist();
      await this.#pause(this.#clock.monotonicMs() - startMs, signal);
    }
    await Promise.all(this.#reading.values());
  }

  async #pause(relistTookMs: number, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const restedAtMs = this.#clock.monotonicMs() + pollDelayMs(relistTookMs);
    await new Promise<void>((resolve) => {
      let timer: Timer | undefined;
      let atMs = Infinity;
      const done = (): void => {
        timer?.cancel();
        signal.removeEventListener('abort', done);
        this.#wake = undefined;
        resolve();
      };
      const arm = (): void => {
        timer?.cancel();
        const nowMs = this.#clock.monotonicMs();
        // A trigger can only move the relist earlier. Otherwise a stream of starting pods would postpone it.
        const everyMs = this.#unreadable.size > 0 ? relistMs : this.#relistMs;
        atMs = Math.min(atMs, Math.max(nowMs + Math.min(this.#soon.shift() ?? Infinity, everyMs), restedAtMs));
        timer = relaxed(this.#clock).after(atMs - nowMs, done);
      };
      arm();
      signal.addEventListener('abort', done, { once: true });
      this.#wake = arm;
    });
  }

  /** Lists everything and reports changed pods. Never rejects; an unreachable runtime is retried. */
  async relist(): Promise<void> {
    const startMs = this.#clock.monotonicMs();
    if (this.#relistedMs !== undefined) relistInterval.observeMs(startMs - this.#relistedMs);
    this.#relistedMs = startMs;
    for (const uid of this.#refreshed) {
      if (!this.#reading.has(uid)) this.#refreshed.delete(uid);
    }
    try {
      const [sandboxes, containers] = await Promise.all([this.#cri.listPodSandboxes(), this.#cri.listContainers()]);
      // The client returns identical arrays while nothing changes.
      const isSame = this.#compared?.sandboxes === sandboxes && this.#compared.containers === containers;
      if (!isSame || this.#unread.size > 0) {
        this.#compared = { sandboxes, containers };
        await this.#compare(sandboxes, containers);
      }
      this.#lastRelistMs = this.#clock.monotonicMs();
      relistDuration.observeMs(this.#lastRelistMs - startMs);
      if (this.#failing) this.#logger.info({}, 'container runtime is reachable again');
      this.#failing = false;
      this.#everListed = true;
    } catch (err) {
      if (!this.#failing) this.#logger.warn({ cause: errorMessage(err) }, 'container runtime is unreachable');
      this.#failing = true;
    }
  }

  async #compare(sandboxes: readonly Sandbox[], containers: readonly Container[]): Promise<void> {
    const byUid = new Map<string, { sandboxes: Sandbox[]; containers: Container[] }>();
    const of = (uid: string): { sandboxes: Sandbox[]; containers: Container[] } => {
      const found = byUid.get(uid) ?? { sandboxes: [], containers: [] };
      byUid.set(uid, found);
      return found;
    };
    for (const sandbox of sandboxes) if (sandbox.metadata.uid !== '') of(sandbox.metadata.uid).sandboxes.push(sandbox);
    for (const container of containers) {
      const uid = container.labels[podUidLabel];
      if (uid !== undefined) of(uid).containers.push(container);
    }
    const started: Promise<void>[] = [];
    for (const uid of new Set([...byUid.keys(), ...this.#states.keys(), ...this.#unread.keys()])) {
      const listing = byUid.get(uid) ?? nothing;
      if (!this.#unread.has(uid) && fingerprint(listing) === (this.#fingerprints.get(uid) ?? '')) continue;
      if (!this.#refreshed.has(uid)) this.#unread.set(uid, listing);
      if (this.#reading.has(uid) || this.#yieldsToRefresh(uid)) continue;
      const reading = this.#read(uid, listing);
      this.#reading.set(uid, reading);
      started.push(reading);
    }
    if (started.length > 0) await endsWithin(this.#clock, inspectMsMax, Promise.all(started));
  }

  /**
   * Whether a refresh of the pod has overlapped the relist. Either result can be the older one, and a status must never
   * go back in time. So the relist drops its result, and the pod's worker and the next relist look again.
   */
  #yieldsToRefresh(uid: string): boolean {
    if (!this.#refreshing.has(uid) && !this.#refreshed.has(uid)) return false;
    this.#compared = undefined;
    this.#onChange(uid);
    return true;
  }

  /** Never rejects. */
  async #read(uid: string, listing: Listing): Promise<void> {
    try {
      const state = await this.#inspect(uid, listing);
      this.#unreadable.delete(uid);
      if (this.#yieldsToRefresh(uid)) return;
      if (this.#unread.get(uid) === listing) this.#unread.delete(uid);
      this.#keep(uid, listing, state);
      this.#onChange(uid);
    } catch (err) {
      const { name, namespace } = namesOf(listing);
      const fields = { pod: `${namespace}/${name}`, uid, cause: errorMessage(err) };
      const isNew = !this.#unreadable.has(uid);
      this.#unreadable.add(uid);
      this.#logger[isNew ? 'warn' : 'debug'](fields, 'failed to inspect pod in the container runtime; retrying');
    } finally {
      this.#reading.delete(uid);
    }
  }

  #keep(uid: string, listing: Listing, state: PodRuntimeState): void {
    this.#fingerprints.set(uid, fingerprint(listing));
    if (state.sandboxes.length === 0 && state.containers.length === 0) {
      this.#states.delete(uid);
      this.#fingerprints.delete(uid);
      this.#replaced.delete(uid);
    } else this.#states.set(uid, this.#withMarks(state));
    for (const watcher of this.#watchers) {
      if (watcher.uid === uid) watcher.listener();
    }
  }

  async #inspect(uid: string, listing: Listing): Promise<PodRuntimeState> {
    const known = this.#states.get(uid);
    const newestFirst = <T extends { readonly createdAtNs: number }>(items: readonly T[]): T[] =>
      [...items].sort((a, b) => b.createdAtNs - a.createdAtNs);
    const sandboxes = await Promise.all(
      newestFirst(listing.sandboxes).map(async (sandbox) => {
        const old = known?.sandboxes.find(({ id }) => id === sandbox.id);
        return old !== undefined && old.state === sandbox.state && (old.ips.length > 0 || old.hostNetwork)
          ? old
          : this.#sandbox(sandbox);
      }),
    );
    const containers = await Promise.all(
      newestFirst(listing.containers).map(async (container) => {
        const old = known?.containers.find(({ id }) => id === container.id);
        const isOutdated = this.#changed.delete(container.id);
        if (old !== undefined && old.state === container.state && !isOutdated) return old;
        // A previous kubelet may have started the replacement.
        if (known === undefined && (await this.#replacedOnDisk.has(uid, container))) this.#markReplaced(uid, container);
        try {
          return await this.#container(uid, container);
        } catch (err) {
          // Keep the mark for the next attempt.
          if (isOutdated) this.#changed.add(container.id);
          throw err;
        }
      }),
    );
    return {
      uid,
      ...namesOf(listing),
      sandboxes: sandboxes.filter((found) => found !== undefined),
      containers: containers.filter((found) => found !== undefined),
    };
  }

  async #sandbox(sandbox: Sandbox): Promise<SandboxStatus | undefined> {
    return this.#cri.podSandboxStatus(sandbox.id).catch(ignoreCriCodes('notFound'));
  }

  #name(): Promise<string> {
    this.#runtimeName ??= this.#cri.version().then(
      ({ runtimeName }) => runtimeName,
      (err: unknown) => {
        this.#runtimeName = undefined;
        throw err;
      },
    );
    return this.#runtimeName;
  }

  async #container(uid: string, container: Container): Promise<RuntimeContainer | undefined> {
    try {
      const status = await this.#cri.containerStatus(container.id);
      const { annotations } = container;
      const message = status.state === 'CONTAINER_EXITED' ? await terminationMessage(status) : '';
      const isOomKilled = status.exitCode !== 0 && (await this.#oomKilled?.has(uid, container)) === true;
      return {
        ...status,
        ...(isOomKilled && { reason: 'OOMKilled' }),
        ...(message === '' ? {} : { message: status.message === '' ? message : `${status.message}: ${message}` }),
        sandboxId: container.sandboxId,
        reference: `${await this.#name()}://${container.id}`,
        hash: annotations[containerHashAnnotation] ?? '',
        restartCount: Number(annotations[restartCountAnnotation] ?? status.attempt),
      };
    } catch (err) {
      if (isCriError(err, 'notFound')) return undefined;
      throw err;
    }
  }
}

function namesOf({ sandboxes, containers }: Listing): { readonly name: string; readonly namespace: string } {
  const [sandbox, labels] = [sandboxes[0]?.metadata, containers[0]?.labels];
  return {
    name: sandbox?.name ?? labels?.[podNameLabel] ?? '',
    namespace: sandbox?.namespace ?? labels?.[podNamespaceLabel] ?? '',
  };
}

function fingerprint({ sandboxes, containers }: Listing): string {
  return [...sandboxes.map(({ id, state }) => `${id}${state}`), ...containers.map(({ id, state }) => `${id}${state}`)]
    .sort()
    .join();
}
