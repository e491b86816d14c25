import path from 'node:path';
import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import { aborted } from '../../base/signals.ts';
import type { LinuxResources } from '../../cri/client/messages.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import type { PodRejection } from '../pod/admission.ts';
import type { DeviceProvider, Place } from '../pod/device-provider.ts';
import { podUid } from '../contracts/labels.ts';
import { isRunning } from '../pod/runtime-state.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import { KeyedMutex } from '../contracts/keyed-mutex.ts';
import { alignedNodes, type AlignmentRules, alignmentRules } from '../pinning/alignment.ts';
import { type CpuList, cpuList, formatCpuList, without } from '../pinning/cpu-list.ts';
import { readCpuState, writeCpuState } from '../pinning/cpu-state.ts';
import { hintsFor } from '../pinning/hints.ts';
import type { NumaNode } from '../pinning/numa-nodes.ts';
import type { PinningSettings } from '../pinning/pinning-settings.ts';
import { MemoryPool, type MemoryBlock } from '../pinning/memory-pool.ts';
import { allocatableMemory } from '../pinning/memory-reservation.ts';
import { continues, machineState, readMemoryState, writeMemoryState } from '../pinning/memory-state.ts';
import { placementRejection } from '../pinning/placement-error.ts';
import type { LogicalCpu } from '../pinning/cpu.ts';
import { CpuPool, reservedCpuSet } from '../pinning/cpu-pool.ts';

export interface PodPlacementDeps extends ServiceDependencies {
  readonly rootDir: string;
  readonly settings: PinningSettings;
  /** The CPU that is reserved for the system and the kubelet. */
  readonly reservedMilli: number;
  /** The memory that pods cannot use. */
  readonly keptMemoryBytes: number;
  readonly cpus: () => readonly LogicalCpu[];
  readonly numaNodes: () => readonly NumaNode[];
  readonly devices: Pick<DeviceProvider, 'admit' | 'release' | 'demands'>;
  readonly cri: Pick<ContainerRuntime, 'updateContainerResources'>;
  readonly cache: Pick<RuntimeCache, 'all'>;
  /** The UIDs of pods that have not terminated, or undefined until all pods of the node are known. */
  readonly activePods: () => ReadonlySet<string> | undefined;
}

/**
 * Assigns exclusive CPUs, memory and devices to containers. They are kept until the pod terminates, across kubelet
 * restarts.
 */
export class PodPlacement implements Runnable {
  readonly name = 'CPU manager';
  readonly #deps: PodPlacementDeps;
  readonly #file: string;
  readonly #memoryFile: string;
  readonly #turns = new KeyedMutex();
  /** If undefined, all containers run on all CPUs. */
  #pool: CpuPool | undefined;
  /** If undefined, all containers use memory from all NUMA nodes. */
  #memory: MemoryPool | undefined;
  #numaNodes: readonly NumaNode[] = [];
  #rules: AlignmentRules = { policy: 'none', topology: [] };
  /** The cpusets that this kubelet has applied, by container ID. */
  readonly #applied = new Map<string, string>();
  constructor(deps: PodPlacementDeps) {
    this.#deps = deps;
    this.#file = path.join(deps.rootDir, 'cpu_manager_state');
    this.#memoryFile = path.join(deps.rootDir, 'memory_manager_state');
  }

  /** Must be called before pods are admitted. Rejects if this node cannot continue with these settings. */
  async load(): Promise<void> {
    const { settings, cpus, reservedMilli } = this.#deps;
    const { cpuPolicy, cpuOptions, reservedCpus } = settings;
    const topology = cpuPolicy === 'none' && reservedCpus.length === 0 ? [] : cpus();
    const online = cpuList(topology.map(({ id }) => id));
    if (without(reservedCpus, online).length > 0)
      throw new Error(
        `reserved-cpus: ${formatCpuList(reservedCpus)} is not a subset of online-cpus: ${formatCpuList(online)}`,
      );
    this.#rules = alignmentRules(settings.alignment, settings.alignmentOptions, this.#deps.numaNodes);
    const former = await readCpuState(this.#file, cpuPolicy);
    if (cpuPolicy === 'static') {
      const reserved = reservedCpuSet({ topology, options: cpuOptions }, reservedCpus, reservedMilli);
      this.#pool = new CpuPool({ topology, reserved, options: cpuOptions }, former);
    }
    await this.#loadMemory();
    await this.#save();
  }

  async #save(): Promise<void> {
    await this.#turns.take('file', async () =>
      writeCpuState(
        this.#file,
        this.#deps.settings.cpuPolicy,
        this.#pool?.assignments ?? { shared: [], exclusive: {} },
      ),
    );
    await this.#turns.take('file', async () =>
      writeMemoryState(
        this.#memoryFile,
        this.#deps.settings.memoryPolicy,
        machineState(this.#numaNodes, this.#memory?.nodes() ?? []),
        this.#memory?.assignments ?? {},
      ),
    );
  }

  async #loadMemory(): Promise<void> {
    const { settings, numaNodes, keptMemoryBytes } = this.#deps;
    const former = await readMemoryState(this.#memoryFile, settings.memoryPolicy);
    if (settings.memoryPolicy === 'None') return;
    this.#numaNodes = numaNodes();
    const allocatable = allocatableMemory(this.#numaNodes, settings.reservedMemory, keptMemoryBytes);
    this.#memory = new MemoryPool(allocatable, former?.entries);
    const expected = machineState(this.#numaNodes, this.#memory.nodes());
    if (former !== undefined && !continues(former, expected))
      throw new Error(
        `[memorymanager] the expected machine state is different from the real one: drain this node and delete ${this.#memoryFile}`,
      );
  }

  #release(isOver: (uid: string) => boolean): boolean {
    const released = [this.#pool, this.#memory].map((pool) => pool?.release(isOver) === true);
    return released.includes(true);
  }

  /**
   * Releases the resources of pods that terminated or were deleted while the kubelet was down. Returns whether anything
   * was released.
   */
  #releaseInactive(): boolean {
    const active = this.#deps.activePods();
    return active !== undefined && this.#release((uid) => !active.has(uid));
  }

  /** Assigns CPUs, memory and devices to a new pod, or returns why it is rejected. */
  async admit(pod: Pod): Promise<PodRejection | undefined> {
    const nodesFor = this.#alignment(pod);
    const isOwn = (uid: string): boolean => uid === podUid(pod);
    const before = [this.#pool?.assignments, this.#memory?.assignments];
    this.#releaseInactive();
    const rejection = await this.#deps.devices.admit(pod, (container) => {
      const nodes = nodesFor(container);
      this.#pool?.give(pod, container, nodes);
      this.#memory?.give(pod, container, nodes);
      return nodes;
    });
    if (rejection !== undefined) this.#release(isOwn);
    if (this.#pool?.assignments === before[0] && this.#memory?.assignments === before[1]) return rejection;
    try {
      await this.#changed();
      return rejection;
    } catch (err) {
      this.#release(isOwn);
      return rejection ?? placementRejection(err);
    }
  }

  /** Returns a function that chooses the NUMA nodes for each container in turn. */
  #alignment(pod: Pod): Place {
    const find = (container?: Container): readonly number[] | undefined => {
      const { topology } = this.#rules;
      const demands = [this.#pool?.demand(pod, container) ?? [], this.#deps.devices.demands(pod, container)].flat();
      const memory = this.#memory?.hints(pod, container);
      return alignedNodes([...demands.map((demand) => hintsFor(demand, topology)), memory], this.#rules);
    };
    if (this.#rules.policy === 'none') return () => undefined;
    if (!this.#deps.settings.alignPods) return find;
    let ofPod: { readonly nodes: readonly number[] | undefined } | undefined;
    return () => (ofPod ??= { nodes: find() }).nodes;
  }

  /** Call this when the pod has terminated. Rejects while a driver fails to unprepare. */
  async release(uid: string): Promise<void> {
    await this.#deps.devices.release(uid);
    if (this.#release((owner) => owner === uid)) await this.#changed();
  }

  /** Checkpoints the assignments before a container uses them, and moves other containers off its CPUs. */
  async #changed(): Promise<void> {
    await this.#save();
    void this.#update();
  }

  /** Returns the cpuset settings for starting the container. */
  resources(pod: Pod, container: Container): Pick<LinuxResources, 'cpuset_cpus' | 'cpuset_mems'> {
    const cpus = formatCpuList(this.#pool?.of(podUid(pod), container.name) ?? []);
    const nodes = cpuList(this.memoryOf(pod, container).flatMap(({ numaAffinity }) => numaAffinity));
    return {
      ...(cpus === '' ? {} : { cpuset_cpus: cpus }),
      ...(nodes.length === 0 ? {} : { cpuset_mems: nodes.join() }),
    };
  }
  /** Returns the container's pinned memory. */
  memoryOf(pod: Pod, container: Container): readonly MemoryBlock[] {
    return this.#memory?.blocks(podUid(pod), container.name) ?? [];
  }
  /** The memory that is available for pinning. */
  get allocatableMemory(): readonly MemoryBlock[] {
    const nodes = this.#memory?.nodes() ?? [];
    return nodes.map(({ id, allocatable: size }) => ({ numaAffinity: [id], type: 'memory', size }));
  }
  /** Returns the container's exclusive CPUs. */
  exclusiveCpus(pod: Pod, container: Container): CpuList {
    return this.#pool?.exclusive(podUid(pod), container.name) ?? [];
  }
  /** The CPUs that are available for exclusive assignment. */
  get allocatableCpus(): CpuList {
    return this.#pool?.allocatable ?? [];
  }

  async run(signal: AbortSignal): Promise<void> {
    if (this.#pool === undefined) return aborted(signal);
    while (!signal.aborted) {
      await sleep(this.#deps.clock, this.#deps.settings.reconcileMs, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      // If the write fails, the next change retries it.
      if (this.#releaseInactive())
        await this.#save().catch((err: unknown) =>
          this.#deps.logger.warn({ cause: errorMessage(err) }, 'failed to write the CPU manager checkpoint'),
        );
      await this.#update();
    }
  }
  /** Resolves when all pending writes and runtime calls have finished. */
  async settled(): Promise<void> {
    await this.#turns.take('containers', async () => Promise.resolve());
    await this.#turns.take('file', async () => Promise.resolve());
  }

  /** Applies cpusets to running containers. Never rejects; failures are retried after the interval. */
  async #update(): Promise<void> {
    await this.#turns.take('containers', async () => {
      const running = this.#deps.cache
        .all()
        .flatMap(({ uid, containers }) => containers.filter(isRunning).map(({ id, name }) => ({ uid, id, name })));
      const ids = new Set(running.map(({ id }) => id));
      for (const id of this.#applied.keys()) if (!ids.has(id)) this.#applied.delete(id);
      for (const { uid, id, name } of running) {
        const cpus = formatCpuList(this.#pool?.of(uid, name) ?? []);
        if (cpus === '' || this.#applied.get(id) === cpus) continue;
        try {
          await this.#deps.cri.updateContainerResources(id, { cpuset_cpus: cpus });
          this.#applied.set(id, cpus);
        } catch (err) {
          this.#deps.logger.debug(
            { container: name, cpus, cause: errorMessage(err) },
            'failed to update container cpuset',
          );
        }
      }
    });
  }
}
