import { uptime } from 'node:os';
import path from 'node:path';
import type { Clock } from '../base/clock.ts';
import type { ContainerStats } from '../cri/client/messages.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import type { CgroupDetails } from './cgroups/cgroup-details.ts';
import type { PodCgroups } from './cgroups/pod-cgroups.ts';
import type { Pressures } from './host/pressure.ts';
import { type DiskAmount, diskAmount } from './observed/pod-meter.ts';
import type { Kubelet } from './kubelet.ts';
import { swapCapacityBytes } from './host/host-info.ts';
import type { NetworkCounters } from './host/network-counters.ts';
import {
  containerNameLabel,
  podName,
  podNameLabel,
  podNamespace,
  podNamespaceLabel,
  podUid,
  podUidLabel,
} from './contracts/labels.ts';
import { isRunning, readySandbox } from './pod/runtime-state.ts';
import { containerAmounts } from './pod/resources.ts';
import { podLogDirectory } from './pod/sandbox-config.ts';
import { type ClaimUsage, measureClaim, measureContents, VolumeUsage } from './volumes/volume-usage.ts';
import type { ContainerHoldings, PodSandbox } from './server/container-metrics.ts';
import {
  statsOfRunning,
  type NodeUsage,
  type PodUsage,
  type StorageUsage,
  type SummaryInputs,
  type SystemUsage,
  type UsageInputs,
} from './server/stats-summary.ts';

/** Reads the resource usage of the node, its pods and their PVCs. Nothing is cached. */
export class KubeletUsage {
  readonly #kubelet: Kubelet;
  readonly #clock: Clock;
  readonly #claims: VolumeUsage;
  /** Separate from PVCs, whose storage server may be unreachable. */
  readonly #ownVolumes: VolumeUsage;
  /** Caches one container PID per pod, because the runtime's verbose status is large. */
  readonly #pids = new Map<string, number>();
  /** By pod UID. They are cached for the same reason. */
  #sandboxes: ReadonlyMap<string, PodSandbox> = new Map();
  constructor(kubelet: Kubelet, clock: Clock, volumePeriodMs: number) {
    this.#kubelet = kubelet;
    this.#clock = clock;
    this.#claims = new VolumeUsage(
      clock,
      volumePeriodMs,
      async (directory) => (await kubelet.parts.csi.usage(directory)) ?? measureClaim(directory),
    );
    this.#ownVolumes = new VolumeUsage(clock, volumePeriodMs, measureContents);
  }

  async now(): Promise<UsageInputs> {
    // Without cgroups, the runtime's statistics are those of the host.
    return this.#with(this.#kubelet.deps.settings.cgroupsPerQos ? this.#runtimeStats() : this.#cgroupStats());
  }
  /**
   * Returns container CPU and memory usage, without file system usage. metrics-server requests this every few seconds,
   * so it reads cgroups directly: the runtime would query one shim process per container.
   */
  async resources(): Promise<UsageInputs> {
    return this.#with(this.#cgroupStats());
  }
  async #with(containers: Promise<UsageInputs['stats']>): Promise<UsageInputs> {
    const [node, pods, stats, swap] = await Promise.all([this.#node(), this.#pods(), containers, this.#swap()]);
    return { node, pods, stats, swap };
  }

  async #runtimeStats(): Promise<readonly ContainerStats[]> {
    const {
      deps,
      parts: { cache },
    } = this.#kubelet;
    return statsOfRunning(await deps.cri.listContainerStats(), cache.all());
  }
  async #cgroupStats(): Promise<readonly ContainerStats[]> {
    const { workers, cache, cgroups } = this.#kubelet.parts;
    const rows: ContainerStats[] = [];
    for (const pod of workers.pods())
      for (const { id, name } of cache.get(podUid(pod)).containers.filter(isRunning)) {
        const used = await cgroups.usage(pod, id).catch(() => undefined);
        // The container has just exited, or the runtime keeps containers elsewhere, such as in VMs.
        if (used === undefined && this.#kubelet.deps.settings.cgroupsPerQos) return this.#runtimeStats();
        if (used === undefined) continue;
        rows.push({
          ...used,
          containerId: id,
          name,
          labels: {
            [podUidLabel]: podUid(pod),
            [podNamespaceLabel]: podNamespace(pod),
            [podNameLabel]: podName(pod),
            [containerNameLabel]: name,
          },
          timestampNs: this.#clock.nowMs() * 1e6,
          usageBytes: used.memoryBytes,
          writableLayerBytes: undefined,
          writableLayerInodes: undefined,
        });
      }
    return rows;
  }

  /** Returns the swap usage of the node, running pods and containers. Nothing is read on a host without swap. */
  async #swap(): Promise<UsageInputs['swap']> {
    const { deps, parts } = this.#kubelet;
    if (swapCapacityBytes(deps.hostInfo) === 0) return new Map();
    const node = await deps.cgroups.swap('/');
    return new Map([['node', node], ...(await this.#readCgroups((pod, id) => parts.cgroups.swap(pod, id)))]);
  }

  /** Returns detailed statistics of running pods and containers, by pod UID or container ID. */
  async details(): Promise<ReadonlyMap<string, CgroupDetails>> {
    const { deps, parts } = this.#kubelet;
    return this.#readCgroups(async (pod, id) => {
      const details = await parts.cgroups.details(pod, id);
      const devices = details.devices.map((each) => ({ ...each, device: deps.usage.deviceName(each.device) }));
      return { ...details, devices };
    });
  }

  /** Reads the cgroups of running pods and containers. The keys are pod UIDs and container IDs. */
  async #readCgroups<T>(read: (pod: Pod, containerId?: string) => Promise<T>): Promise<ReadonlyMap<string, T>> {
    const { workers, cache } = this.#kubelet.parts;
    const found = new Map<string, T>();
    for (const pod of workers.pods()) {
      const running = cache.get(podUid(pod)).containers.filter(isRunning);
      for (const id of running.length === 0 ? [] : [undefined, ...running.map((container) => container.id)]) {
        // The cgroup is gone if it has just terminated.
        const value = await read(pod, id).catch(() => undefined);
        if (value !== undefined) found.set(id ?? podUid(pod), value);
      }
    }
    return found;
  }

  /** Returns the limits and process statistics of running containers, by container ID. */
  async holdings(): Promise<ReadonlyMap<string, ContainerHoldings>> {
    const {
      deps,
      parts: { workers, cache, cgroups },
    } = this.#kubelet;
    const found = new Map<string, ContainerHoldings>();
    for (const pod of workers.pods())
      for (const { id } of cache.get(podUid(pod)).containers.filter(isRunning)) {
        const cgroup = await cgroups.container(pod, id).catch(() => undefined);
        if (cgroup === undefined) continue;
        const { limits, processes } = cgroup;
        found.set(id, { limits, processes: processes.length, ...(await deps.usage.openFiles(processes)) });
      }
    return found;
  }

  /** Returns the ready sandboxes, by pod UID. */
  async sandboxes(): Promise<ReadonlyMap<string, PodSandbox>> {
    const { deps, parts } = this.#kubelet;
    const sandboxes = new Map<string, PodSandbox>();
    for (const state of parts.cache.all()) {
      const id = readySandbox(state)?.id;
      if (id === undefined) continue;
      const known = this.#sandboxes.get(state.uid);
      // The call fails if the pod has just been removed.
      const image = known?.id === id ? known.image : await deps.cri.sandboxImage(id).catch(() => undefined);
      if (image !== undefined) sandboxes.set(state.uid, { id, image });
    }
    this.#sandboxes = sandboxes;
    return sandboxes;
  }

  /** Returns the data that only the stats summary needs. */
  async forSummary(): Promise<Omit<SummaryInputs, keyof UsageInputs>> {
    const { workers, volumes } = this.#kubelet.parts;
    const [claims, ownVolumes, storage, system, groups] = await Promise.all([
      this.claims(),
      this.#ownVolumes.of(workers.pods().flatMap((pod) => volumes.ownVolumes(pod))),
      this.#storage(),
      this.#system(),
      this.#groups(),
    ]);
    return { claims, ownVolumes, storage, system, ...groups };
  }

  /** Limits come from the allocation, so no files are read for them. */
  async #groups(): Promise<Pick<SummaryInputs, 'memoryLimits' | 'pressures' | 'processes'>> {
    const { workers, cache, cgroups } = this.#kubelet.parts;
    const [memoryLimits, pressures, processes] = [
      new Map<string, number>(),
      new Map<string, Pressures>(),
      new Map<string, number>(),
    ];
    for (const pod of workers.active()) {
      const uid = podUid(pod);
      const running = cache.get(uid).containers.filter(isRunning);
      if (running.length === 0) continue;
      processes.set(uid, await cgroups.processCount(pod));
      pressures.set(uid, await cgroups.pressures(pod));
      memoryLimits.set(uid, cgroups.limits(pod).memoryBytes);
      for (const { id, name } of running) {
        pressures.set(id, await cgroups.pressures(pod, id));
        const { initContainers = [], containers } = pod.spec;
        const resources = [...initContainers, ...containers].find((container) => container.name === name)?.resources;
        memoryLimits.set(id, containerAmounts(resources, pod.spec.resources).memoryLimitBytes);
      }
    }
    return { memoryLimits, pressures, processes };
  }

  /** Reads the size of every log. */
  async #storage(): Promise<StorageUsage> {
    const {
      deps,
      parts: { workers, cache },
    } = this.#kubelet;
    const { cri, usage, rootDir, settings } = deps;
    const [images] = await cri.imageFilesystems();
    const logs = new Map<string, DiskAmount>();
    for (const pod of workers.pods())
      for (const { id, name } of cache.get(podUid(pod)).containers.filter(isRunning))
        logs.set(id, await diskAmount(path.join(settings.podLogsDir, podLogDirectory(pod), name)));
    return {
      logs,
      logDisk: usage.diskUse(settings.podLogsDir),
      // If the runtime does not report an image file system, assume that it is the node's.
      imageDisk: usage.diskUse(images?.mountpoint ?? rootDir),
      images: { bytes: images?.usedBytes ?? 0, inodes: images?.inodesUsed ?? 0 },
    };
  }

  async #system(): Promise<readonly SystemUsage[]> {
    const {
      deps,
      parts: { cgroups },
    } = this.#kubelet;
    const names = deps.usage.systemCgroups();
    const read = async (
      name: SystemUsage['name'],
      from: Pick<PodCgroups, 'swap' | 'total' | 'pressures'>,
    ): Promise<readonly SystemUsage[]> => {
      try {
        const swap = swapCapacityBytes(deps.hostInfo) === 0 ? undefined : await from.swap();
        return [{ name, ...(await from.total()), swap, pressures: await from.pressures() }];
      } catch {
        // It has no cgroup of its own.
        return [];
      }
    };
    const command = async (name: 'kubelet' | 'runtime'): Promise<readonly SystemUsage[]> => {
      const group = names[name];
      if (group === undefined) return [];
      const { cgroups: tree } = deps;
      return read(name, {
        total: async () => tree.usage(group),
        swap: async () => tree.swap(group),
        pressures: async () => tree.pressures(group),
      });
    };
    const pods = await read('pods', cgroups);
    return [
      ...(await command('kubelet')),
      ...(await command('runtime')),
      ...pods.map((each) => ({ ...each, memoryLimitBytes: cgroups.memoryLimitBytes })),
    ];
  }

  async claims(): Promise<readonly ClaimUsage[]> {
    const { workers, volumes } = this.#kubelet.parts;
    return this.#claims.of(workers.pods().flatMap((pod) => volumes.mountedClaims(pod)));
  }

  async #node(): Promise<NodeUsage> {
    const { hostInfo, rootDir, identity, cgroups, usage, settings } = this.#kubelet.deps;
    const hugePages = settings.features.enabled('HugepageAwareEviction') ? hostInfo.hugePages : undefined;
    const { capacityBytes, availableBytes, inodes, freeInodes } = usage.diskUse(rootDir);
    const { cpuNs, memoryBytes: usageBytes, ...memory } = await cgroups.usage('/');
    const nowMs = this.#clock.nowMs();
    return {
      nodeName: identity.name,
      nowMs,
      startMs: nowMs - uptime() * 1000,
      cpuNs,
      memory: { totalBytes: hostInfo.memoryBytes, usageBytes, ...memory },
      hugePagesBytes: [...(hugePages?.values() ?? [])].reduce((sum, bytes) => sum + bytes, 0),
      disk: { capacityBytes, availableBytes, inodes, freeInodes },
      networks: usage.networkCounters('self'),
      pressures: usage.pressures(),
      processIds: usage.processIds(),
    };
  }

  async #pods(): Promise<readonly PodUsage[]> {
    const { workers, cache, cgroups } = this.#kubelet.parts;
    const running = workers.pods().filter((pod) => cache.get(podUid(pod)).containers.some(isRunning));
    const ids = new Set(running.map((pod) => this.#anyContainer(pod)));
    for (const id of this.#pids.keys()) if (!ids.has(id)) this.#pids.delete(id);
    const found = await Promise.all(
      running.map(async (pod) => {
        // The cgroup is gone if the pod has just terminated.
        const used = await cgroups.usage(pod).catch(() => undefined);
        const names = { uid: podUid(pod), namespace: podNamespace(pod), name: podName(pod), cgroup: cgroups.name(pod) };
        if (used === undefined) return [];
        return [{ ...used, ...names, startTime: pod.status.startTime, networks: await this.#networks(pod) }];
      }),
    );
    return found.flat();
  }

  #anyContainer(pod: Pod): string {
    return this.#kubelet.parts.cache.get(podUid(pod)).containers.find(isRunning)?.id ?? '';
  }

  /** All containers of a pod share its network. A hostNetwork pod has none of its own. */
  async #networks(pod: Pod): Promise<readonly NetworkCounters[]> {
    if (pod.spec.hostNetwork === true) return [];
    const { cri, usage } = this.#kubelet.deps;
    const id = this.#anyContainer(pod);
    const pid = this.#pids.get(id) ?? (await cri.containerPid(id).catch(() => undefined));
    if (pid === undefined) return [];
    this.#pids.set(id, pid);
    return usage.networkCounters(pid);
  }
}
