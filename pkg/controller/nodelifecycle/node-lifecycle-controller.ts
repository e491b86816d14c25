import { sleep } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import type { ReconcileResult } from '../../base/workqueue.ts';
import { formatTime } from '../../api/meta/time.ts';
import { isPodReady } from '../../api/pod.ts';
import { hasCode, readOrUndefined } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf, type Persisted } from '../../client/resource.ts';
import { leases, nodes, pods } from '../../client/resources.ts';
import { tryAll, tryEach } from '../../client/try-each.ts';
import type { Lease } from '../../generated/types/coordination-v1.ts';
import type { Node, Pod } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { nodeEvictions } from '../instruments.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';
import {
  desiredTaints,
  evictionTaint,
  heartbeatMs,
  isEvicting,
  isSilent,
  outdatedBetaLabels,
  readiness,
  unknownConditions,
} from './node-health.ts';
import { nodeIndex, nodeIndexValues } from './pods-of-node.ts';
import { evictionRates, isOutage, ZoneLimiter, zoneInMetrics, zoneKey, type EvictionRates } from './zones.ts';

export interface NodeLifecycleOptions extends EvictionRates {
  readonly monitorPeriodMs: number;
  readonly graceMs: number;
  /** Grace period for a node that has not reported its status yet. */
  readonly startupGraceMs: number;
}

const rateRecheckMs = 5_000;
const leaseNamespace = 'kube-node-lease';

/**
 * Detects nodes whose kubelet stopped sending heartbeats, updates their conditions and taints, and marks their pods as
 * not ready.
 */
class NodeLifecycleController implements Runnable {
  readonly name = 'node-lifecycle-controller';
  readonly #context: ControllerContext;
  readonly #options: NodeLifecycleOptions;
  readonly #nodes: Informer<Node>;
  readonly #pods: Informer<Pod>;
  readonly #leases: Informer<Lease>;
  readonly #events: EventRecorder;
  readonly #loop: ControllerLoop;
  /**
   * The time of each node's last heartbeat, by the monotonic clock of this process. Clocks of different hosts are never
   * compared.
   */
  readonly #lastHeartbeatMs = new Map<string, number>();
  readonly #lastReady = new Map<string, string | undefined>();
  readonly #limiter = new ZoneLimiter();
  constructor(context: ControllerContext, options: NodeLifecycleOptions) {
    this.#context = context;
    this.#options = options;
    this.#events = context.recorder('node-controller');
    this.#nodes = context.informers.informer(nodes);
    this.#pods = context.informers.informer(pods, { indexes: { [nodeIndex]: nodeIndexValues } });
    this.#leases = context.informers.informer(leases, { namespace: leaseNamespace });
    this.#loop = new ControllerLoop(context, {
      name: this.name,
      retryMaxMs: 60_000,
      waitFor: [this.#nodes, this.#pods, this.#leases],
      reconcile: (name, signal) => this.#reconcile(name, signal),
    });
    enqueueChanges(this.#nodes, this.#loop.queue, keyOf);
    this.#nodes.onChange(({ kind, object, previous }) => {
      if (kind === 'deleted') this.#forget(object);
      else if (previous === undefined || heartbeatMs(previous) !== heartbeatMs(object))
        this.#recordHeartbeat(object.metadata.name);
      if (kind === 'added')
        this.#recordNodeEvent(
          object,
          'Normal',
          'RegisteredNode',
          `Node ${object.metadata.name} event: Registered Node ${object.metadata.name} in Controller`,
        );
      if (kind === 'deleted')
        this.#recordNodeEvent(
          object,
          'Normal',
          'RemovingNode',
          `Node ${object.metadata.name} event: Removing Node ${object.metadata.name} from Controller`,
        );
    });
    this.#leases.onChange(({ kind, object, previous }) => {
      if (kind !== 'deleted' && object.spec.renewTime !== previous?.spec.renewTime)
        this.#recordHeartbeat(object.metadata.name);
    });
  }

  run(signal: AbortSignal): Promise<void> {
    return runServices([this.#loop, { name: 'node monitor', run: (inner) => this.#monitor(inner) }], signal);
  }

  #recordHeartbeat(name: string | undefined): void {
    this.#lastHeartbeatMs.set(name ?? '', this.#context.clock.monotonicMs());
  }

  #forget({ metadata: { name = '' } }: Persisted<Node>): void {
    this.#lastHeartbeatMs.delete(name);
    this.#lastReady.delete(name);
  }

  async #monitor(signal: AbortSignal): Promise<void> {
    const synced = [this.#nodes, this.#leases].map((informer) => informer.waitForSync({ signal }));
    await Promise.all(synced).catch(() => undefined);
    while (!signal.aborted) {
      const all = this.#nodes.list();
      if (isOutage(all)) for (const node of all.filter(isEvicting)) this.#loop.queue.add(keyOf(node));
      for (const node of all) {
        await this.#checkHeartbeat(node, signal).catch((err: unknown) => {
          if (!signal.aborted && !hasCode(err, 'conflict'))
            this.#context.logger.warn(
              { node: node.metadata.name, cause: errorMessage(err) },
              'failed to update node status',
            );
        });
      }
      await sleep(relaxed(this.#context.clock), this.#options.monitorPeriodMs, { signal }).catch(() => undefined);
    }
  }

  async #checkHeartbeat(node: Persisted<Node>, signal: AbortSignal): Promise<void> {
    const { name = '' } = node.metadata;
    const sinceHeartbeatMs = this.#context.clock.monotonicMs() - (this.#lastHeartbeatMs.get(name) ?? 0);
    const graceMs = readiness(node) === undefined ? this.#options.startupGraceMs : this.#options.graceMs;
    if (sinceHeartbeatMs <= graceMs) return;
    const conditions = unknownConditions(node, this.#context.clock.nowMs());
    if (conditions === undefined) return;
    if (this.#context.features.enabled('NodeControllerLeaseCircuitBreaker') && (await this.#isLeaseStale(name, signal)))
      return;
    await this.#context.client.update(
      nodes,
      { ...node, status: { ...node.status, conditions } },
      { subresource: 'status', signal },
    );
    this.#context.logger.warn(
      { node: name, sinceHeartbeatMs: Math.round(sinceHeartbeatMs) },
      'kubelet stopped sending heartbeats',
    );
  }

  /** Whether the API server has a newer Lease than the cache, so that the node may only seem to be down. */
  async #isLeaseStale(name: string, signal: AbortSignal): Promise<boolean> {
    const cached = this.#leases.get(`${leaseNamespace}/${name}`);
    const live = await readOrUndefined(
      this.#context.client.get(leases, { namespace: leaseNamespace, name }, { signal }),
    );
    return live !== undefined && live.metadata.resourceVersion !== cached?.metadata.resourceVersion;
  }

  async #reconcile(name: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    const node = this.#nodes.get(name);
    if (node === undefined) return undefined;
    const nowMs = this.#context.clock.nowMs();
    let waitMs: number | undefined;
    let evict = isEvicting(node) && !isOutage(this.#nodes.list());
    if (!evict && evictionTaint(node) !== undefined) {
      const turn = this.#limiter.take(
        zoneKey(node),
        evictionRates(this.#nodes.list(), this.#options).get(zoneKey(node)) ?? 0,
        this.#context.clock.monotonicMs(),
      );
      evict = turn === 0;
      if (turn !== 0) waitMs = turn ?? rateRecheckMs;
    }
    const taints = desiredTaints(node, evict, nowMs);
    await tryAll(
      async () => {
        if (taints !== (node.spec?.taints ?? [])) await this.#writeTaints(node, taints, signal);
        if (evict && !isEvicting(node)) nodeEvictions.add([zoneInMetrics(node)]);
      },
      () => this.#reportReadiness(node, signal),
      () => this.#writeBetaLabels(node, signal),
    );
    return waitMs === undefined ? undefined : { requeueAfterMs: waitMs };
  }

  /** A kubelet that reports its node as not ready still reports the readiness of its pods, so those are left alone. */
  async #reportReadiness(node: Persisted<Node>, signal: AbortSignal): Promise<void> {
    const { name } = node.metadata;
    const wasReady = this.#lastReady.get(name) === 'True';
    // Update this before any step that may be retried, so that the event is recorded once.
    this.#lastReady.set(name, readiness(node));
    if (!isSilent(node)) return;
    if (wasReady) {
      this.#recordNodeEvent(node, 'Normal', 'NodeNotReady', `Node ${name} status is now: NodeNotReady`);
    }
    await this.#markPods(name, signal);
  }

  async #writeBetaLabels(node: Persisted<Node>, signal: AbortSignal): Promise<void> {
    const labels = outdatedBetaLabels(node);
    if (Object.keys(labels).length === 0) return;
    const { name, uid } = node.metadata;
    await this.#context.client.patch(
      nodes,
      { name },
      { type: 'merge', body: { metadata: { uid, labels } } },
      { signal },
    );
  }

  async #writeTaints(
    node: Persisted<Node>,
    taints: NonNullable<Node['spec']['taints']>,
    signal: AbortSignal,
  ): Promise<void> {
    const { resourceVersion, name = '' } = node.metadata;
    await this.#context.client.patch(
      nodes,
      { name },
      { type: 'merge', body: { metadata: { resourceVersion }, spec: { taints: taints.length === 0 ? null : taints } } },
      { signal },
    );
  }

  /** Marks the pods of an unreachable node as not ready, so that services send them no traffic. */
  async #markPods(node: string, signal: AbortSignal): Promise<void> {
    const now = formatTime(this.#context.clock.nowMs());
    await tryEach(this.#pods.byIndex(nodeIndex, node).filter(isPodReady), async (pod) => {
      const conditions =
        pod.status.conditions?.map((condition) =>
          condition.type === 'Ready' ? { ...condition, status: 'False' as const, lastTransitionTime: now } : condition,
        ) ?? [];
      try {
        await this.#context.client.update(
          pods,
          { ...pod, status: { ...pod.status, conditions } },
          { subresource: 'status', signal },
        );
        this.#events.record(pod, { type: 'Warning', reason: 'NodeNotReady', message: 'Node is not ready' });
      } catch (err) {
        if (!hasCode(err, 'notFound')) throw err;
      }
    });
  }

  #recordNodeEvent(node: Persisted<Node>, type: 'Normal' | 'Warning', reason: string, message: string): void {
    this.#events.record(
      { kind: 'Node', apiVersion: 'v1', name: node.metadata.name, uid: node.metadata.uid },
      { type, reason, message },
    );
  }
}

export const nodeLifecycleController =
  (options: NodeLifecycleOptions): ControllerFactory =>
  (context) =>
    new NodeLifecycleController(context, options);
