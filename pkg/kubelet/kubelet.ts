import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage } from '../base/errors.ts';
import { type Runnable, runServices } from '../base/lifecycle.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import { cgroupDriver } from './cgroups/cgroup-driver.ts';
import { podUid } from './contracts/labels.ts';
import { areAllPodsKnown, buildModules, type KubeletParts } from './kubelet-modules.ts';
import { RuntimeEvents } from './observed/runtime-events.ts';
import { StaticPods } from './sources/static-pods.ts';
import type { KubeletDeps } from './work/kubelet-deps.ts';

/**
 * The agent of one node. `kubelet-floors.ts` makes its parts; this class starts and stops them.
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

  /** Starts the pods of the present manifests, and ends those of removed ones. */
  #setStaticPods(found: readonly Pod[], isComplete: boolean): void {
    const { manifests, workers, session } = this.parts;
    const before = manifests.all();
    manifests.set(found, isComplete);
    for (const uid of before.map(podUid)) if (manifests.withUid(uid) === undefined) workers.remove(uid);
    // One that is still being removed is added when it is gone.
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

  /** Finds what earlier kubelets left on this node. Rejects if this one cannot continue with it. */
  async #prepare(signal: AbortSignal): Promise<void> {
    const { settings, rootDir, mounter, logLinksDir } = this.deps;
    const { userNamespaces, csi, devices, placement, cgroups } = this.parts;
    const driver = await cgroupDriver(this.deps, settings.source['cgroupDriver'], { signal });
    await mkdir(path.join(rootDir, 'pods'), { recursive: true, mode: 0o750 });
    await userNamespaces.load();
    await mounter.share(rootDir);
    await csi.start();
    await devices.load();
    await placement.load();
    await mkdir(settings.podLogsDir, { recursive: true });
    await mkdir(logLinksDir, { recursive: true });
    await cgroups.start(driver);
  }

  /** Ends what waits for the runtime or for a driver: the kubelet ends at once, its pods keep running. */
  #stopCalls(signal: AbortSignal): void {
    const { cri, snapshots, runtimeEvents } = this.deps;
    this.parts.stopping.abort(signal.reason);
    cri.close();
    snapshots.close();
    runtimeEvents?.close();
    this.parts.devices.close();
  }

  /** Returns all that runs, in the order in which it starts. */
  #services(): readonly Runnable[] {
    const { runtimeEvents, clock } = this.deps;
    const { cache, agent, statuses, devices, placement, workers, housekeeping, guard, session } = this.parts;
    return [
      cache,
      ...(runtimeEvents === undefined ? [] : [new RuntimeEvents(runtimeEvents, cache, { clock })]),
      agent,
      statuses,
      ...devices.services,
      devices.podResources(placement),
      placement,
      workers,
      housekeeping,
      ...guard.services,
      ...this.#staticPods(),
      ...(session === undefined ? [] : [session]),
    ];
  }

  #staticPods(): readonly Runnable[] {
    const { settings, identity, podDefaults: defaults, clock, logger } = this.deps;
    const { staticPodPath: folder, fileCheckMs: checkMs } = settings;
    if (folder === '') return [];
    const onPods = (found: readonly Pod[], isComplete: boolean): void => this.#setStaticPods(found, isComplete);
    return [new StaticPods({ folder, nodeName: identity.name, checkMs, defaults }, { clock, logger, onPods })];
  }

  /** Resolves when everything that another kubelet needs is on the disk. */
  async #finish(): Promise<void> {
    const { prober, allocationFiles, placement, devices } = this.parts;
    prober.stop();
    // Those of pods that were not looked at yet would be missing.
    if (areAllPodsKnown(this.parts))
      await allocationFiles.write().catch((err: unknown) => {
        this.deps.logger.warn({ cause: errorMessage(err) }, 'cannot write the allocations of pods for another kubelet');
      });
    await placement.settled();
    await devices.settled();
  }
}
