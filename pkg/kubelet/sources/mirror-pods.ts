import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import { type ReconcileResult, WorkQueue } from '../../base/workqueue.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { hasCode, ignoreCodes } from '../../client/client-error.ts';
import type { NewObject } from '../../client/resource.ts';
import { pods } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import {
  configHashAnnotation,
  configMirrorAnnotation,
  isMirrorOf,
  podName,
  podNamespace,
} from '../contracts/labels.ts';

/** The interval at which a terminating static pod is checked. */
const endingCheckMs = 1000;

export interface MirrorView {
  /** Returns the static pod with this key, unless it is being removed. */
  staticPod(key: string): Pod | undefined;
  /** Returns the API's pod with this key from the informer. */
  apiPod(key: string): Pod | undefined;
  /** Whether the static pod of this mirror still runs, though its manifest may be gone or changed. */
  isRunning(mirror: Pod): boolean;
  /** Whether all manifests were read: mirrors without one can be deleted then. */
  complete(): boolean;
  nodeUid(): string;
  readonly nodeName: string;
}

function manifestHash({ metadata }: Pod): string {
  return metadata.annotations?.[configHashAnnotation] ?? '';
}

/** Returns the mirror pod that represents a static pod in the API. */
export function mirrorOf(pod: Pod, node: { readonly name: string; readonly uid: string }): NewObject<Pod> {
  const { uid: _uid, resourceVersion: _version, ...metadata } = pod.metadata;
  const { status: _status, ...rest } = pod;
  return {
    ...rest,
    metadata: {
      ...metadata,
      annotations: { ...metadata.annotations, [configMirrorAnnotation]: manifestHash(pod) },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: node.name, uid: node.uid, controller: true }],
    },
  };
}

/** Maintains one mirror pod in the API for each static pod and deletes all others. */
export class MirrorPods implements Runnable {
  readonly name = 'mirror pods';
  readonly #client: ApiClient;
  readonly #view: MirrorView;
  readonly #queue: WorkQueue;
  /** The manifest hashes of the static pods whose mirror pod could not be created, by key. */
  readonly #failed = new Map<string, string>();
  constructor(client: ApiClient, view: MirrorView, deps: ServiceDependencies) {
    this.#client = client;
    this.#view = view;
    this.#queue = new WorkQueue({
      name: 'mirror pods',
      clock: deps.clock,
      logger: deps.logger,
      workers: 5,
      // Upstream tries again with each periodic sync of the static pod.
      backoff: { baseMs: 100, factor: 2, maxMs: 60_000, jitter: 0 },
    });
  }

  /** Call this when a static pod or mirror pod with this key is added, changed or removed. */
  check(key: string): void {
    this.#queue.add(key);
  }

  /** Like `check`, for the periodic scan of the manifests, which must not shorten a back-off. */
  checkManifest(key: string): void {
    const wanted = this.#view.staticPod(key);
    if (wanted === undefined || this.#failed.get(key) !== manifestHash(wanted)) this.check(key);
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#queue.run(async (key) => this.#reconcile(key), signal);
  }

  async #reconcile(key: string): Promise<ReconcileResult> {
    const wanted = this.#view.staticPod(key);
    this.#failed.delete(key);
    if (wanted === undefined && !this.#view.complete()) return {};
    const mirror = this.#view.apiPod(key);
    if (mirror !== undefined) {
      if (mirror.metadata.deletionTimestamp === undefined) {
        if (wanted !== undefined && isMirrorOf(mirror, wanted)) return {};
        // Keep the mirror pod until its containers have stopped, so that the scheduler still counts it.
        if (this.#view.isRunning(mirror)) return { requeueAfterMs: endingCheckMs };
      }
      await this.#delete(mirror);
    }
    const uid = this.#view.nodeUid();
    if (wanted === undefined || uid === '') return {};
    await this.#client.create(pods, mirrorOf(wanted, { name: this.#view.nodeName, uid })).catch((err: unknown) => {
      if (hasCode(err, 'alreadyExists')) return;
      this.#failed.set(key, manifestHash(wanted));
      throw err;
    });
    return {};
  }

  async #delete(mirror: Pod): Promise<void> {
    await this.#client
      .delete(
        pods,
        { namespace: podNamespace(mirror), name: podName(mirror) },
        { gracePeriodSeconds: 0, preconditions: { uid: mirror.metadata.uid } },
      )
      .catch(ignoreCodes('notFound', 'conflict'));
  }
}
