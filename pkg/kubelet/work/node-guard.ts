import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { PodCgroups } from '../cgroups/pod-cgroups.ts';
import type { KubeletSettings } from '../settings/config.ts';
import { EvictionManager } from '../eviction/eviction-manager.ts';
import type { PressureWatch } from '../eviction/pressure-watch.ts';
import { PodMeter } from '../observed/pod-meter.ts';
import type { ImageCollector } from '../images/image-collector.ts';
import type { HostUsage } from '../host/host-info.ts';
import { podUid } from '../contracts/labels.ts';
import { runningContainers } from '../pod/runtime-state.ts';
import type { PodWorkers } from './pod-workers.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { PodEvents } from '../contracts/events.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import { ShutdownManager, type ShutdownState, type ShutdownWatch } from '../shutdown/shutdown-manager.ts';

export interface NodeGuardDeps extends ServiceDependencies {
  readonly settings: KubeletSettings;
  readonly usage: HostUsage;
  readonly shutdowns: ShutdownWatch;
  readonly shutdownState: ShutdownState;
  readonly pressures: PressureWatch;
  readonly nodeName: string;
  readonly rootDir: string;
  readonly cri: ContainerRuntime;
  readonly events: PodEvents;
  readonly cache: RuntimeCache;
  readonly cgroups: PodCgroups;
  readonly workers: PodWorkers;
  readonly images: Pick<ImageCollector, 'removeUnused'>;
  /** Called when a condition of the node changed. */
  readonly onChange: () => void;
  /** Called after a cancelled shutdown with the pods that were terminated for it. */
  readonly onShutdownCancelled: (uids: readonly string[]) => void;
}

/** Terminates pods under node pressure or at shutdown. New pods are rejected in `node-view.ts`. */
export class NodeGuard {
  readonly evictions: EvictionManager;
  readonly shutdown: ShutdownManager | undefined;
  constructor(deps: NodeGuardDeps) {
    const { settings, workers, images, cache, onChange } = deps;
    const hasEnded = (uid: string): boolean => workers.hasEnded(uid);
    this.evictions = new EvictionManager({
      ...deps,
      meter: new PodMeter({ ...deps, logsDir: settings.podLogsDir }),
      pods: () =>
        cache.listed ? workers.active().filter((pod) => runningContainers(cache.get(podUid(pod))).length > 0) : [],
      end: (uid, ending) => workers.end(uid, ending),
      hasEnded,
      reclaimDisk: async () => {
        // Until the runtime's containers are known, every image looks unused.
        if (!cache.listed) return;
        await workers.removeEnded();
        await images.removeUnused();
      },
      onPressure: onChange,
    });
    if (settings.shutdownSteps.length === 0) return;
    this.shutdown = new ShutdownManager({
      ...deps,
      steps: settings.shutdownSteps,
      hostInfo: deps.shutdowns,
      state: deps.shutdownState,
      pods: () => workers.active(),
      end: (uid, ending) => void workers.end(uid, ending),
      hasEnded,
      isReported: (uid) => workers.isReported(uid),
      onCancelled: deps.onShutdownCancelled,
    });
  }

  get services(): readonly Runnable[] {
    return this.shutdown === undefined ? [this.evictions] : [this.evictions, this.shutdown];
  }
}
