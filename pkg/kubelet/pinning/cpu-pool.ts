import { qosClass } from '../../api/resources.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { podUid } from '../contracts/labels.ts';
import { milliCpu } from '../pod/resources.ts';
import { type Assignments, assertFits } from './assignments.ts';
import { commonCpus, type CpuList, cpuList, without } from './cpu-list.ts';
import type { CpuOptions } from './cpu-options.ts';
import type { Demand } from '../pod/device-provider.ts';
import { PlacementError } from './placement-error.ts';
import { leftByInit, mostAtOnce } from './pod-shares.ts';
import { type LogicalCpu, threadsPerCore } from './cpu.ts';
import { spreadCpus } from './spread-cpus.ts';
import { takeCpus } from './take-cpus.ts';

/** Whether the pod has pod-level resources. Such pods are not pinned. */
export function hasPodResources({ spec: { resources } }: Pod): boolean {
  return [resources?.requests, resources?.limits].some((list) => Object.keys(list ?? {}).length > 0);
}

/** Returns the number of exclusive CPUs, which is nonzero only for integer requests in Guaranteed pods. */
export function exclusiveCount(pod: Pod, container: Container): number {
  const milli = milliCpu(container.resources?.requests);
  return milli % 1000 === 0 && qosClass(pod) === 'Guaranteed' && !hasPodResources(pod) ? milli / 1000 : 0;
}

export interface PoolRules {
  readonly topology: readonly LogicalCpu[];
  /** CPUs reserved for the system, which are never assigned exclusively. */
  readonly reserved: CpuList;
  readonly options: CpuOptions;
}

/** Returns the CPUs to reserve: the configured ones, or enough to cover the reserved amount. */
export function reservedCpuSet(
  { topology, options }: Pick<PoolRules, 'topology' | 'options'>,
  given: CpuList,
  reservedMilli: number,
): CpuList {
  const all = cpuList(topology.map(({ id }) => id));
  const count = Math.ceil(reservedMilli / 1000);
  if (count === 0)
    throw new Error(
      '[cpumanager] the static policy requires systemreserved.cpu + kubereserved.cpu to be greater than zero',
    );
  if (given.length > 0) return given;
  if (count > all.length)
    throw new Error(`[cpumanager] unable to reserve the required amount of CPUs: ${count} of ${all.length}`);
  return choose({ topology, options }, all, count);
}

function choose(
  { topology, options }: Pick<PoolRules, 'topology' | 'options'>,
  available: CpuList,
  count: number,
): CpuList {
  return options.spreadNodes
    ? spreadCpus(topology, available, count, options.wholeCores ? threadsPerCore(topology) : 1)
    : takeCpus(topology, available, count, options);
}

/**
 * The host's CPUs, each of which is shared or exclusive to one container:
 *
 *   0 1 | 2 3 4 5 | 6 7      0 and 1 are reserved: always shared
 *   ----shared----  db       db requested 2 and got 6 and 7
 *
 * The CPUs of a completed init container are reused by later containers of the pod. Every method is atomic: if it
 * throws, nothing has changed.
 */
export class CpuPool {
  readonly rules: PoolRules;
  #assignments: Assignments;
  /** Throws if the checkpointed assignments do not match the host or the rules. */
  constructor(rules: PoolRules, former?: Assignments) {
    this.rules = rules;
    const { reserved, options } = rules;
    const all = cpuList(rules.topology.map(({ id }) => id));
    const usable = options.strictReservation ? without(all, reserved) : all;
    const isNew = former === undefined || (former.shared.length === 0 && Object.keys(former.exclusive).length === 0);
    this.#assignments = isNew ? { shared: usable, exclusive: {} } : former;
    if (!isNew) assertFits(former, { usable, reserved, strict: options.strictReservation });
  }

  get assignments(): Assignments {
    return this.#assignments;
  }
  /** The CPUs that are available for exclusive assignment. */
  get allocatable(): CpuList {
    return without(cpuList(this.rules.topology.map(({ id }) => id)), this.rules.reserved);
  }
  get free(): CpuList {
    return without(this.#assignments.shared, this.rules.reserved);
  }
  exclusive(uid: string, container: string): CpuList | undefined {
    return this.#assignments.exclusive[uid]?.[container];
  }
  /** Returns the CPUs that the container runs on. */
  of(uid: string, container: string): CpuList {
    return this.exclusive(uid, container) ?? this.#assignments.shared;
  }

  #reusable(pod: Pod, container: Container): CpuList {
    return cpuList(leftByInit(pod, container, (name) => this.exclusive(podUid(pod), name) ?? []));
  }

  /** Returns the exclusive CPU demand of a container or the whole pod, or undefined if there is none. */
  demand(pod: Pod, container?: Container): Demand | undefined {
    const { topology } = this.rules;
    const count =
      container === undefined ? mostAtOnce(pod, (each) => exclusiveCount(pod, each)) : exclusiveCount(pod, container);
    if (count === 0) return undefined;
    const nodes = (cpus: CpuList): readonly (readonly number[])[] =>
      topology.filter(({ id }) => cpus.includes(id)).map(({ numaNode }) => [numaNode]);
    const own = this.#assignments.exclusive[podUid(pod)] ?? {};
    const held = cpuList(container === undefined ? Object.values(own).flat() : (own[container.name] ?? []));
    return {
      count,
      all: topology.map(({ numaNode }) => [numaNode]),
      free: nodes(held.length === 0 ? this.free : held),
      reusable: container === undefined || held.length > 0 ? [] : nodes(this.#reusable(pod, container)),
    };
  }

  /**
   * Assigns exclusive CPUs to a container, on these NUMA nodes if possible. Does nothing if it already has them or uses
   * the shared pool. Throws if too few are free.
   */
  give(pod: Pod, container: Container, numaNodes?: readonly number[]): void {
    const uid = podUid(pod);
    const count = exclusiveCount(pod, container);
    if (count === 0 || this.exclusive(uid, container.name) !== undefined) return;
    this.#assertWholeCores(count);
    const available = cpuList([...this.free, ...this.#reusable(pod, container)]);
    const near = this.rules.topology.filter(({ numaNode }) => numaNodes?.includes(numaNode)).map(({ id }) => id);
    const close = commonCpus(available, near);
    const first = choose(this.rules, close, Math.min(count, close.length));
    const own = cpuList([...first, ...choose(this.rules, without(available, first), count - first.length)]);
    const { shared, exclusive } = this.#assignments;
    this.#assignments = {
      shared: without(shared, own),
      exclusive: { ...exclusive, [uid]: { ...exclusive[uid], [container.name]: own } },
    };
  }

  /** With full-pcpus-only, the sibling threads of a reserved CPU cannot be assigned either. */
  #assertWholeCores(count: number): void {
    const { topology, reserved, options } = this.rules;
    if (!options.wholeCores) return;
    const threads = threadsPerCore(topology);
    if (count % threads !== 0)
      throw new PlacementError(
        'SMTAlignmentError',
        `SMT Alignment Error: requested ${count} cpus not multiple cpus per core = ${threads}`,
      );
    const cores = new Set(topology.filter(({ id }) => reserved.includes(id)).map(({ core }) => core));
    const kept = topology.filter(({ core }) => cores.has(core)).map(({ id }) => id);
    const free = without(this.free, kept).length;
    if (count > free)
      throw new PlacementError(
        'SMTAlignmentError',
        `SMT Alignment Error: not enough free physical CPUs: available physical CPUs = ${free}, requested CPUs = ${count}, CPUs per core = ${threads}`,
      );
  }

  /** Releases the CPUs of terminated pods. Returns whether anything was released. */
  release(isOver: (uid: string) => boolean): boolean {
    const { shared, exclusive } = this.#assignments;
    const over = Object.keys(exclusive).filter(isOver);
    if (over.length === 0) return false;
    const back = over.flatMap((uid) => Object.values(exclusive[uid] ?? {}).flat());
    this.#assignments = {
      shared: cpuList([...shared, ...back]),
      exclusive: Object.fromEntries(Object.entries(exclusive).filter(([uid]) => !over.includes(uid))),
    };
    return true;
  }
}
