import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { computeQosClass, qosClass } from '../api/resources.ts';
import { errorMessage } from '../base/errors.ts';
import type { JsonObject } from '../base/json.ts';
import { type Runnable, runServices } from '../base/lifecycle.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import { cgroupDriver } from './cgroups/cgroup-driver.ts';
import { podUid } from './contracts/labels.ts';
import { areAllPodsKnown, buildModules, type KubeletParts } from './kubelet-modules.ts';
import { cniWatch } from './node/cni-watch.ts';
import { RuntimeEvents } from './observed/runtime-events.ts';
import { podsApi } from './server/pods-api.ts';
import { StaticPods } from './sources/static-pods.ts';
import type { KubeletDeps } from './work/kubelet-deps.ts';

/**
 * The node agent. `kubelet-modules.ts` builds its modules, and this class starts and stops them.
 *
 *   sources (API informer, manifests) -> PodWorkers -> PodRuntime -> CRI
 *   RuntimeCache, Prober -> PodTriggers -> PodWorkers    PodWorkers -> StatusWriter -> API
 */
export class Kubelet implements Runnable {
  readonly name = 'kubelet';
  readonly deps: KubeletDeps;
  readonly parts: KubeletParts;
  constructor(deps: KubeletDeps) {
    this.deps = deps;
    this.parts = buildModules(deps);
  }

  /** Starts the pods of current manifests and terminates those of removed ones. */
  #setStaticPods(found: readonly Pod[], isComplete: boolean): void {
    const { manifests, workers, session } = this.parts;
    const before = manifests.all();
    manifests.set(found, isComplete);
    for (const uid of before.map(podUid)) if (manifests.withUid(uid) === undefined) workers.remove(uid);
    // A pod that is still terminating is added once it is gone.
    for (const pod of manifests.all()) if (!workers.has(podUid(pod))) workers.update(pod);
    session?.checkMirrors(before);
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#prepare(signal);
    signal.addEventListener('abort', () => this.#stopCalls(signal), { once: true });
    if (signal.aborted) this.#stopCalls(signal);
    try {
      await runServices(this.#services(), signal);
    } finally {
      await this.#finish();
    }
  }

  /** Loads the state that previous kubelets left on this node. Rejects if it is incompatible. */
  async #prepare(signal: AbortSignal): Promise<void> {
    const { settings, rootDir, mounter, logLinksDir } = this.deps;
    const { userNamespaces, csi, devices, placement, cgroups } = this.parts;
    const driver = await cgroupDriver(this.deps, settings.source['cgroupDriver'], { signal });
    // CSI drivers mount `plugins` as a hostPath of the type Directory.
    for (const name of ['pods', 'plugins']) await mkdir(path.join(rootDir, name), { recursive: true, mode: 0o750 });
    await userNamespaces.load();
    await mounter.share(rootDir);
    await csi.start();
    await devices.load();
    await placement.load();
    await mkdir(settings.podLogsDir, { recursive: true });
    await mkdir(logLinksDir, { recursive: true });
    await cgroups.start(driver);
  }

  /** Cancels calls to the runtime and drivers, so that the kubelet exits immediately. Pods keep running. */
  #stopCalls(signal: AbortSignal): void {
    const { cri, snapshots, runtimeEvents } = this.deps;
    this.parts.stopping.abort(signal.reason);
    cri.close();
    snapshots.close();
    runtimeEvents?.close();
    this.parts.devices.close();
    this.parts.csiDrivers.close();
  }

  /** Returns all services in start order. */
  #services(): readonly Runnable[] {
    const { runtimeEvents, clock } = this.deps;
    const { cache, agent, statuses, devices, placement, workers, housekeeping, guard, session } = this.parts;
    return [
      cache,
      ...(runtimeEvents === undefined ? [] : [new RuntimeEvents(runtimeEvents, cache, { clock })]),
      agent,
      cniWatch(clock, () => agent.cniChanged()),
      statuses,
      ...devices.services,
      devices.podResources(placement),
      placement,
      this.parts.csi,
      this.parts.volumes,
      workers,
      housekeeping,
      ...(this.parts.memoryLimiter === undefined ? [] : [this.parts.memoryLimiter]),
      ...guard.services,
      ...this.#podsApi(),
      ...this.#staticPods(),
      ...(session === undefined ? [] : [session]),
    ];
  }

  #podsApi(): readonly Runnable[] {
    if (!this.deps.settings.features.enabled('PodsAPI')) return [];
    return [podsApi({ ...this.deps, records: this.parts.records, isReady: () => areAllPodsKnown(this.parts) })];
  }

  #staticPods(): readonly Runnable[] {
    const { settings, identity, podDefaults, clock, logger } = this.deps;
    const defaults = (pod: JsonObject): JsonObject => podDefaults(pod, settings.features);
    const { staticPodPath: directory, fileCheckMs: checkMs } = settings;
    if (directory === '') return [];
    // No API server sets the QoS class of a static pod, and its rules depend on the version.
    const classified = (pod: Pod): Pod => {
      const own = computeQosClass(pod, settings.features);
      return own === qosClass(pod) ? pod : { ...pod, status: { ...pod.status, qosClass: own } };
    };
    const onPods = (found: readonly Pod[], isComplete: boolean): void =>
      this.#setStaticPods(found.map(classified), isComplete);
    return [new StaticPods({ directory, nodeName: identity.name, checkMs, defaults }, { clock, logger, onPods })];
  }

  /** Resolves when all state for the next kubelet is on disk. */
  async #finish(): Promise<void> {
    const { prober, boots, allocationFiles, placement, devices } = this.parts;
    prober.stop();
    boots.stop();
    // Otherwise the allocations of pods that have not synced yet would be missing.
    if (areAllPodsKnown(this.parts))
      await allocationFiles.write().catch((err: unknown) => {
        this.deps.logger.warn({ cause: errorMessage(err) }, 'failed to write the pod allocation checkpoint');
      });
    await placement.settled();
    await devices.settled();
  }
}
