import { sleep } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { hasCode } from '../../client/client-error.ts';
import { nodes } from '../../client/resources.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { Image, RuntimeHandler, RuntimeStatus, RuntimeVersion } from '../../cri/client/messages.ts';
import type { Node, NodeStatus } from '../../generated/types/core-v1.ts';
import type { NodeSettings } from './node-settings.ts';
import type { Pressure } from './node-pressure.ts';
import type { PodEvents } from '../contracts/events.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import { writeStatus } from '../contracts/status-patch.ts';
import type { Mounter } from '../volumes/mounts.ts';
import { type HostInfo, swapCapacityBytes } from '../host/host-info.ts';
import { hostIpsOf } from './external-cloud.ts';
import { nodeChanges } from './node-changes.ts';
import { reconcileHostLabels, nodeStatusPatch, registerNode, type NodeIdentity } from './node-registration.ts';
import { networkProblem, nodeStatus } from './node-status.ts';

/** Interval between checks while the node is not ready, so that readiness is detected quickly. */
const unreadyCheckMs = 250;
/** A node can stay without a network plugin for days. Upstream slows down after the same time. */
const lateChecks = { everyMs: 5000, afterMs: 120_000 };
/** A node that has just registered is usually about to become ready. Upstream checks it this often too. */
const firstChecks = { everyMs: 100, forMs: 10_000 };
/** The runtime reads a new CNI configuration at the same time as the kubelet learns of it, so one check is too few. */
const afterCniChangeMs: readonly number[] = [5, 15, 40];
const imagesEveryMs = 60_000;
const swappedVolumes =
  'The tmpfs noswap option is not supported. Memory-backed volumes (e.g. secrets, emptyDirs, etc.) might be swapped to disk and should no longer be considered secure.';
const unknownStatus: RuntimeStatus = { conditions: [], handlers: [] };

export interface NodeAgentDeps extends ServiceDependencies {
  readonly settings: NodeSettings;
  readonly hostInfo: HostInfo;
  readonly identity: NodeIdentity;
  readonly addresses: readonly string[];
  readonly cri: Pick<ContainerRuntime, 'listImages' | 'status' | 'version'>;
  readonly mounter: Pick<Mounter, 'keepsMemory'>;
  readonly cache: Pick<RuntimeCache, 'health'>;
  readonly events: Pick<PodEvents, 'node' | 'nodeUid'>;
  readonly pressure: () => Pressure;
  readonly isShuttingDown: () => boolean;
  /** Called when the readiness of the runtime or the pod network changed. */
  readonly onReadiness: () => void;
}

/** Monitors the runtime and keeps the Node object's status up to date. */
export class NodeAgent implements Runnable {
  readonly name = 'node status';
  readonly #deps: NodeAgentDeps;
  /** Undefined while the runtime is unreachable. */
  #runtime: RuntimeVersion | undefined;
  #runtimeStatus: RuntimeStatus = unknownStatus;
  #images: readonly Image[] = [];
  /** Undefined until the volumes are known. Until then, the Node keeps the previous kubelet's list. */
  #volumesInUse: readonly string[] | undefined;
  /** The list in the last status that was compared or sent. */
  #sentInUse: readonly string[] | undefined;
  /** Device plugin resources. */
  #devices: Pick<NodeStatus, 'capacity' | 'allocatable'> = {};
  /** When the images were last listed. -Infinity forces a list at the next check. */
  #imagesAtMs = -Infinity;
  #node: Node | undefined;
  /** The UID of the Node object that was deleted, until one exists again. */
  #deletedUid: string | undefined;
  #isCordoned = false;
  #client: ApiClient | undefined;
  /** When the status was last written. -Infinity forces a write at the next check. */
  #reportedAtMs = -Infinity;
  /** Version, conditions and health of the runtime, serialized for comparison. */
  #seen = '';
  /** Whether to report immediately instead of at the next regular time. */
  #changed = true;
  #comparedAtMs = -Infinity;
  #registeredAtMs = -Infinity;
  /** Since when the runtime has reported that the pod network is not ready. */
  #noNetworkSinceMs: number | undefined;
  /** The delays of the next checks, if they are earlier than usual. */
  #soonMs: number[] = [];
  #wake: (() => void) | undefined;
  constructor(deps: NodeAgentDeps) {
    this.#deps = deps;
  }

  get networkProblem(): string | undefined {
    return networkProblem(this.#runtimeStatus.conditions);
  }
  /** The runtime's handlers; empty if it reports nothing. */
  get handlers(): readonly RuntimeHandler[] {
    return this.#runtimeStatus.handlers;
  }
  get node(): Node | undefined {
    return this.#node;
  }
  /** The addresses that pods get as `status.hostIPs`. A cloud provider can choose others than the kubelet's. */
  get hostIps(): readonly string[] {
    const { identity, addresses } = this.#deps;
    const chosen = identity.externalCloud === undefined ? [] : hostIpsOf(this.#node?.status.addresses ?? []);
    return chosen.length > 0 ? chosen : addresses;
  }
  /** Empty while there is no Node object to own the Lease and the mirror pods. */
  get uid(): string {
    const uid = this.#node?.metadata.uid ?? '';
    return uid === this.#deletedUid ? '' : uid;
  }
  status(): NodeStatus {
    const { settings, hostInfo, identity, addresses, cache, clock } = this.#deps;
    const status = nodeStatus({
      settings,
      hostInfo,
      hostname: identity.hostname,
      addresses,
      externalCloud: identity.externalCloud,
      runtime: this.#runtime,
      runtimeStatus: this.#runtimeStatus,
      pleg: cache.health(),
      images: this.#images,
      volumesInUse: this.#volumesInUse,
      previous: this.#node?.status,
      nowMs: clock.nowMs(),
      pressure: this.#deps.pressure(),
      isShuttingDown: this.#deps.isShuttingDown(),
    });
    const devices = this.#devices;
    return {
      ...status,
      capacity: { ...status.capacity, ...devices.capacity },
      allocatable: { ...status.allocatable, ...devices.allocatable },
    };
  }
  /** Call when images changed, so that the next status includes them. */
  imagesChanged(): void {
    this.#imagesAtMs = -Infinity;
  }

  /** Call when the node's CNI configuration may have changed. */
  cniChanged(): void {
    if (this.networkProblem === undefined) return;
    this.#soonMs = [...afterCniChangeMs];
    this.#wake?.();
  }

  /** Reports the volumes that must stay attached. */
  volumesChanged(inUse: readonly string[]): void {
    this.#volumesInUse = inUse;
    this.reportSoon();
  }
  /** Whether the API server has the volume in the node's `status.volumesInUse`, and no write can be removing it. */
  reportsInUse(name: string): boolean {
    return this.#sentInUse?.includes(name) === true && this.#node?.status.volumesInUse?.includes(name) === true;
  }
  /** Reports how many devices the node has. */
  devicesChanged(amounts: Pick<NodeStatus, 'capacity' | 'allocatable'>): void {
    this.#devices = amounts;
    this.reportSoon();
  }
  /** Triggers an early status update. */
  reportSoon(): void {
    this.#changed = true;
    this.#wake?.();
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#checkRuntime();
      if (this.#client !== undefined && this.#node !== undefined && this.#isReportDue())
        await this.#report(this.#client, this.#node, signal);
      await this.#pause(this.#nextCheckMs(), signal);
    }
  }

  #nextCheckMs(): number {
    const { clock, settings } = this.#deps;
    const nowMs = clock.monotonicMs();
    // A change that arrived during the report could not interrupt the sleep.
    const isBehind = this.#changed && this.#client !== undefined;
    if (this.#ready && !isBehind) return settings.nodeStatusUpdateMs;
    const soonMs = this.#soonMs.shift();
    if (soonMs !== undefined) return soonMs;
    if (nowMs - this.#registeredAtMs < firstChecks.forMs) return firstChecks.everyMs;
    const isLate = nowMs - (this.#noNetworkSinceMs ?? nowMs) > lateChecks.afterMs;
    return isLate && !isBehind ? lateChecks.everyMs : unreadyCheckMs;
  }

  get #ready(): boolean {
    return this.#runtime !== undefined && this.networkProblem === undefined && this.#deps.cache.health() === undefined;
  }

  /** Reports after every check of a ready node. An unready node is checked more often than reported. */
  #isReportDue(): boolean {
    const nowMs = this.#deps.clock.monotonicMs();
    const { nodeStatusUpdateMs } = this.#deps.settings;
    if (!this.#ready && !this.#changed && nowMs - this.#comparedAtMs < nodeStatusUpdateMs) return false;
    this.#changed = false;
    this.#comparedAtMs = nowMs;
    return true;
  }

  async #pause(delayMs: number, signal: AbortSignal): Promise<void> {
    const woken = new AbortController();
    const onAbort = (): void => woken.abort(new Error('stopping'));
    signal.addEventListener('abort', onAbort, { once: true });
    this.#wake = () => woken.abort(new Error('woken'));
    if (!signal.aborted)
      await sleep(relaxed(this.#deps.clock), delayMs, { signal: woken.signal }).catch(() => undefined);
    this.#wake = undefined;
    signal.removeEventListener('abort', onAbort);
  }

  /** Registers the node and starts reporting its status. */
  async connect(client: ApiClient, signal: AbortSignal): Promise<Node> {
    if (this.#runtime === undefined) await this.#checkRuntime();
    const { clock, logger, identity, events, hostInfo, mounter } = this.#deps;
    this.#node = await registerNode(client, identity, () => this.status(), { clock, logger, signal });
    logger.info({ node: identity.name }, 'registered node');
    if (this.#deps.settings.features?.atLeast('1.37') === true) events.nodeUid ??= this.#node.metadata.uid;
    events.node(identity.name, 'Normal', 'Starting', 'Starting kubelet.');
    this.#notify(nodeChanges(undefined, this.status()));
    this.#reportSchedulable(this.#node);
    if (swapCapacityBytes(hostInfo) > 0 && !(await mounter.keepsMemory()))
      events.node(identity.name, 'Warning', 'PossibleMemoryBackedVolumesOnDisk', swappedVolumes);
    this.#client = client;
    this.#registeredAtMs = clock.monotonicMs();
    this.#changed = true;
    this.#reportedAtMs = -Infinity;
    this.#wake?.();
    return this.#node;
  }

  /** Updates the known state of the Node object. */
  observe(node: Node): void {
    this.#deletedUid = undefined;
    if (this.#node === undefined) return;
    this.#node = node;
    this.#reportSchedulable(node);
  }

  /** As upstream's does, the kubelet registers only when it starts, so a deleted node stays out of the cluster. */
  observeDeletion(node: Node): void {
    const { logger, identity } = this.#deps;
    this.#deletedUid = node.metadata.uid;
    logger.warn({ node: identity.name }, 'the Node object was deleted; restart the kubelet to register the node again');
  }

  #notify(reasons: readonly string[]): void {
    const { events, identity } = this.#deps;
    for (const reason of reasons)
      events.node(identity.name, 'Normal', reason, `Node ${identity.name} status is now: ${reason}`);
  }

  #reportSchedulable({ spec }: Node): void {
    const isCordoned = spec.unschedulable === true;
    if (isCordoned !== this.#isCordoned) this.#notify([isCordoned ? 'NodeNotSchedulable' : 'NodeSchedulable']);
    this.#isCordoned = isCordoned;
  }

  /** Reads the Node object again if the node is registered. Rejects if the API cannot be reached. */
  async refetch(): Promise<void> {
    if (this.#client !== undefined && this.#node !== undefined)
      this.#node = await this.#client.get(nodes, { name: this.#deps.identity.name }, { deadlineMs: 10_000 });
  }

  async #checkRuntime(): Promise<void> {
    const { cri, cache, clock, logger } = this.#deps;
    try {
      [this.#runtime, this.#runtimeStatus] = await Promise.all([cri.version(), cri.status()]);
      if (clock.monotonicMs() - this.#imagesAtMs >= imagesEveryMs) {
        this.#images = await cri.listImages();
        this.#imagesAtMs = clock.monotonicMs();
      }
    } catch (err) {
      logger.debug({ cause: errorMessage(err) }, 'failed to get container runtime status');
      this.#runtime = undefined;
      this.#runtimeStatus = unknownStatus;
    }
    const lacksNetwork = this.#runtime !== undefined && this.networkProblem !== undefined;
    this.#noNetworkSinceMs = lacksNetwork ? (this.#noNetworkSinceMs ?? clock.monotonicMs()) : undefined;
    // A message can differ at each check. The regular reports carry it.
    const conditions = this.#runtimeStatus.conditions.map(({ type, status }) => [type, status]);
    const seen = JSON.stringify([this.#runtime, { ...this.#runtimeStatus, conditions }, cache.health() === undefined]);
    if (seen === this.#seen) return;
    this.#seen = seen;
    this.#changed = true;
    this.#deps.onReadiness();
  }

  async #report(client: ApiClient, node: Node, signal: AbortSignal): Promise<void> {
    const { clock, settings, logger, identity } = this.#deps;
    const due = clock.monotonicMs() - this.#reportedAtMs >= settings.nodeStatusReportMs;
    let written = false;
    let reasons: readonly string[] = [];
    const patch = (current: Node): JsonObject | undefined => {
      this.#node = current;
      const status = this.status();
      this.#sentInUse = status.volumesInUse;
      const changes = nodeStatusPatch(current.status, status, due);
      written = changes !== undefined;
      reasons = nodeChanges(current.status, status);
      return changes;
    };
    try {
      const seen = await reconcileHostLabels(client, identity, node);
      this.#node = await writeStatus(client, { resource: nodes, seen, patch }, { signal, deadlineMs: 10_000 });
      if (written) this.#reportedAtMs = clock.monotonicMs();
      this.#notify(reasons);
    } catch (err) {
      if (signal.aborted) return;
      logger.debug({ cause: errorMessage(err) }, 'failed to update node status');
      // Someone may have created another Node object with this name.
      if (hasCode(err, 'notFound')) await this.refetch().catch(() => undefined);
    }
  }
}
