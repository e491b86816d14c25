import { qosClass, type QosClass } from '../../api/resources.ts';
import type { Clock } from '../../base/clock.ts';
import { attempt } from '../../base/errors.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { cgroupWork } from '../contracts/instruments.ts';
import { podUid } from '../contracts/labels.ts';
import { type MemoryProtection, memoryProtection, type MemoryQosRules, podMemoryHighBytes } from '../pod/memory-qos.ts';
import {
  boundedQuotaUs,
  cpuPeriodUs,
  cpuQuotaUs,
  cpuShares,
  cpuSharesMin,
  hasPodQuota,
  podResources,
  type QuotaRules,
} from '../pod/resources.ts';
import type { CgroupTree, ContainerCgroup, ReadableLimits } from './cgroup-tree.ts';
import type { CgroupDetails } from './cgroup-details.ts';
import type { CgroupUsage } from './cgroup-usage.ts';
import type { Pressures } from '../host/pressure.ts';
import type { SwapUsage } from './swap-usage.ts';

export const sigkill = 9;

const parents: Readonly<Record<QosClass, string>> = {
  Guaranteed: '/kubepods',
  Burstable: '/kubepods/burstable',
  BestEffort: '/kubepods/besteffort',
};

export function podCgroupName(qos: QosClass, uid: string): string {
  return `${parents[qos]}/pod${uid}`;
}

export interface NodeAmounts {
  readonly cpuMilli: number;
  /** Excludes the eviction threshold, so that pods are evicted before the OOM killer runs. */
  readonly memoryBytes: number;
}

/**
 * The cgroup operations of the kubelet. `CgroupTree` implements them with the kernel, which requires root, and
 * `SystemdCgroups` with systemd.
 */
export type Cgroups = Pick<
  CgroupTree,
  | 'present'
  | 'version'
  | 'exists'
  | 'kernelName'
  | 'ensure'
  | 'set'
  | 'kept'
  | 'read'
  | 'usage'
  | 'limitsSwap'
  | 'swap'
  | 'details'
  | 'pressures'
  | 'container'
  | 'processes'
  | 'processCount'
  | 'remove'
  | 'children'
>;

/** The tree /kubepods/{burstable,besteffort}/podUID: limits for all pods together and for each pod. */
export class PodCgroups {
  #tree: Cgroups;
  readonly #clock: Clock;
  readonly #allocatable: NodeAmounts;
  readonly #limitMemory: boolean;
  readonly #quota: QuotaRules;
  readonly #pidsLimit: number;
  readonly #swap: boolean;
  #limitsSwap = false;
  readonly #burstableMilli = new Map<string, number>();
  /** Undefined if Memory QoS is not enforced. */
  readonly memoryQos: MemoryQosRules | undefined;
  readonly #resetsProtection: boolean;
  readonly #sendSignal: (pid: number, signal: number) => void;
  /** The Memory QoS settings that were written, by pod UID. */
  readonly #protections = new Map<string, MemoryProtection>();
  readonly #highBytes = new Map<string, number>();
  /** Serializes the writes of the totals, so that the last one wins. */
  #protecting: Promise<void> = Promise.resolve();
  constructor(
    tree: Cgroups,
    options: QuotaRules & {
      readonly allocatable: NodeAmounts;
      /** Whether to limit the total memory of all pods to node allocatable. */
      readonly limitMemory: boolean;
      readonly pidsLimit: number;
      /** Whether containers can have swap. */
      readonly swap: boolean;
      readonly memoryQos?: MemoryQosRules | undefined;
      /** Whether to remove the memory protection that an earlier kubelet may have set. */
      readonly resetsProtection?: boolean;
      readonly sendSignal: (pid: number, signal: number) => void;
    },
    clock: Clock,
  ) {
    this.#tree = tree;
    this.#clock = clock;
    this.#allocatable = options.allocatable;
    this.#limitMemory = options.limitMemory;
    this.#quota = options;
    this.#pidsLimit = options.pidsLimit;
    this.#swap = options.swap;
    this.memoryQos = options.memoryQos;
    this.#resetsProtection = options.resetsProtection ?? false;
    this.#sendSignal = options.sendSignal;
  }

  /** Creates the top-level QoS cgroups. `driver` replaces the initial cgroup driver from now on. */
  async start(driver = this.#tree): Promise<void> {
    this.#tree = driver;
    const { cpuLimitMilliMax } = this.#quota;
    await this.#tree.ensure('/kubepods', {
      ...(cpuLimitMilliMax !== undefined && { cpuPeriodUs, cpuQuotaUs: cpuQuotaUs(cpuLimitMilliMax) }),
      cpuShares: cpuShares(this.#allocatable.cpuMilli),
      memoryBytes: this.#limitMemory ? this.#allocatable.memoryBytes : 0,
      noSwap: !this.#swap,
    });
    this.#limitsSwap = this.#tree.limitsSwap('/kubepods');
    await this.#tree.ensure('/kubepods/burstable', { cpuShares: cpuSharesMin });
    await this.#tree.ensure('/kubepods/besteffort', { cpuShares: cpuSharesMin });
    if (this.#resetsProtection) await this.#protectParents();
  }

  /** The memory protection of all pods together. */
  get protection(): MemoryProtection {
    const sum = (name: keyof MemoryProtection): number =>
      [...this.#protections.values()].reduce((bytes, each) => bytes + each[name], 0);
    return { memoryMinBytes: sum('memoryMinBytes'), memoryLowBytes: sum('memoryLowBytes') };
  }

  /** The kernel protects a cgroup's memory only as far as all its ancestors are protected. */
  #protectParents(): Promise<void> {
    const write = async (): Promise<void> => {
      const { memoryMinBytes, memoryLowBytes } = this.protection;
      await this.#tree.ensure('/kubepods', { memoryMinBytes: memoryMinBytes + memoryLowBytes, memoryLowBytes });
      await this.#tree.ensure('/kubepods/burstable', { memoryLowBytes });
    };
    return (this.#protecting = this.#protecting.then(write, write));
  }

  async #protect(pod: Pod): Promise<void> {
    const wanted = memoryProtection(pod, podResources(pod).memoryBytes);
    const written = this.#protections.get(podUid(pod));
    if (wanted.memoryMinBytes === written?.memoryMinBytes && wanted.memoryLowBytes === written.memoryLowBytes) return;
    await this.#tree.ensure(this.#name(pod), wanted);
    this.#protections.set(podUid(pod), wanted);
    await this.#protectParents();
  }

  /** Sets the usage at which a pod with pod-level resources is throttled. Call it when its limit is in effect. */
  async throttle(pod: Pod): Promise<void> {
    const memoryHighBytes = this.memoryQos && podMemoryHighBytes(pod, this.memoryQos);
    if (memoryHighBytes === undefined || memoryHighBytes === this.#highBytes.get(podUid(pod))) return;
    await this.#tree.ensure(this.#name(pod), { memoryHighBytes });
    this.#highBytes.set(podUid(pod), memoryHighBytes);
  }

  /** Whether the kernel can limit the swap of containers; false before the start. */
  get limitsSwap(): boolean {
    return this.#limitsSwap;
  }

  #timed<T>(operation: string, work: () => Promise<T>): Promise<T> {
    return cgroupWork.time(this.#clock, () => [operation], work);
  }

  #name(pod: Pod): string {
    return podCgroupName(qosClass(pod), podUid(pod));
  }
  /** Returns the path of the pod's cgroup below the root. */
  name(pod: Pod): string {
    return this.#tree.kernelName(this.#name(pod));
  }

  /** Returns the limits for the pod's resources. */
  limits(pod: Pod): ReadableLimits {
    const amounts = podResources(pod);
    return this.#tree.kept({
      cpuShares: qosClass(pod) === 'BestEffort' ? cpuSharesMin : cpuShares(amounts.cpuMilli),
      cpuQuotaUs: hasPodQuota(pod, this.#quota) ? boundedQuotaUs(amounts.cpuLimitMilli ?? 0, this.#quota) : 0,
      memoryBytes: amounts.memoryLimitBytes ?? 0,
    });
  }

  /**
   * Creates the pod's cgroup with its limits, and returns its path below the root. An existing cgroup keeps its limits:
   * only a resize changes them, in a safe order.
   */
  async ensure(pod: Pod): Promise<string> {
    const name = this.#name(pod);
    if (!this.#tree.exists(name)) {
      const limits = { ...this.limits(pod), cpuPeriodUs, ...(this.#pidsLimit > 0 ? { pidsMax: this.#pidsLimit } : {}) };
      await this.#timed('create', () => this.#tree.ensure(name, limits));
      await this.throttle(pod);
    }
    if (this.memoryQos?.isTiered === true) await this.#protect(pod);
    if (qosClass(pod) === 'Burstable') await this.#setBurstable(podUid(pod), podResources(pod).cpuMilli);
    return this.#tree.kernelName(name);
  }

  /** Reads the limits from the kernel. */
  async read(pod: Pod): Promise<ReadableLimits> {
    return this.#tree.read(this.#name(pod));
  }
  /** Rejects if the kernel does not accept the limits. */
  async set(pod: Pod, limits: Partial<ReadableLimits>): Promise<void> {
    const whole = { ...limits, ...(limits.cpuQuotaUs === undefined ? {} : { cpuPeriodUs }) };
    await this.#timed('update', () => this.#tree.set(this.#name(pod), whole));
  }
  /** Rejects if the pod, or the container, has no cgroup. */
  async usage(pod: Pod, containerId?: string): Promise<CgroupUsage> {
    return this.#tree.usage(this.#name(pod), containerId);
  }

  /** Without a pod, returns the total for all pods. Rejects if the pod or container has no cgroup. */
  async swap(pod?: Pod, containerId?: string): Promise<SwapUsage> {
    return this.#tree.swap(pod === undefined ? '/kubepods' : this.#name(pod), containerId);
  }
  /** Without a pod, returns the total for all pods. */
  async pressures(pod?: Pod, containerId?: string): Promise<Pressures> {
    return this.#tree.pressures(pod === undefined ? '/kubepods' : this.#name(pod), containerId);
  }
  /** Rejects if the pod, or the container, has no cgroup. */
  async details(pod: Pod, containerId?: string): Promise<CgroupDetails> {
    return this.#tree.details(this.#name(pod), containerId);
  }

  async container(pod: Pod, id: string): Promise<ContainerCgroup | undefined> {
    return this.#tree.container(this.#name(pod), id);
  }

  /** Returns the total usage of all pods. */
  async total(): Promise<CgroupUsage> {
    return this.#tree.usage('/kubepods');
  }
  /** Returns the usage of the node's pods and its own services. */
  async nodeUsage(): Promise<CgroupUsage> {
    return this.#tree.usage('/');
  }
  /** The memory limit of all pods together, if they have one. */
  get memoryLimitBytes(): number | undefined {
    return this.#limitMemory ? this.#allocatable.memoryBytes : undefined;
  }
  /** Returns the memory available to all pods, or undefined if they have no common limit. */
  async memory(): Promise<{ readonly available: number; readonly capacity: number } | undefined> {
    if (!this.#limitMemory) return undefined;
    const [capacity, { workingSetBytes }] = [this.#allocatable.memoryBytes, await this.total()];
    return { available: Math.max(0, capacity - workingSetBytes), capacity };
  }
  /** Returns how many processes the pod has. */
  async processCount(pod: Pod): Promise<number> {
    return this.#tree.processCount(this.#name(pod));
  }

  async #setBurstable(uid: string, milli: number | undefined): Promise<void> {
    if (milli === undefined ? !this.#burstableMilli.delete(uid) : this.#burstableMilli.get(uid) === milli) return;
    if (milli !== undefined) this.#burstableMilli.set(uid, milli);
    const total = [...this.#burstableMilli.values()].reduce((sum, each) => sum + each, 0);
    await this.#tree.ensure('/kubepods/burstable', { cpuShares: cpuShares(total) });
  }

  /**
   * As upstream, this kills what the runtime has left. If the kubelet exits during a container's start, containerd
   * reports that container as exited, although its first process still waits.
   */
  async #destroy(name: string): Promise<boolean> {
    if (await this.#tree.remove(name)) return true;
    // A process outside of this PID namespace has the ID 0.
    const pids = (await this.#tree.processes(name)).filter((pid) => pid > 0);
    for (const pid of pids) attempt(() => this.#sendSignal(pid, sigkill), 'ESRCH');
    return false;
  }

  /** Removes the cgroup of a pod that has ended, in every QoS class. Returns false if processes have yet to exit. */
  async remove(uid: string): Promise<boolean> {
    let gone = true;
    for (const qos of Object.keys(parents) as QosClass[])
      gone = (await this.#timed('destroy', () => this.#destroy(podCgroupName(qos, uid)))) && gone;
    if (!gone) return false;
    await this.#setBurstable(uid, undefined);
    this.#highBytes.delete(uid);
    if (this.#protections.delete(uid)) await this.#protectParents();
    return true;
  }

  /** Returns the uids of pods that have a cgroup. */
  async uids(): Promise<readonly string[]> {
    const names = await Promise.all(Object.values(parents).map(async (parent) => this.#tree.children(parent)));
    return [
      ...new Set(
        names
          .flat()
          .filter((name) => name.startsWith('pod'))
          .map((name) => name.slice(3)),
      ),
    ];
  }
}
