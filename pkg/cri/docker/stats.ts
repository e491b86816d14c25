import type Docker from 'dockerode';
import type { Clock } from '../../base/clock.ts';
import type {
  ContainerStats,
  ContainerStatsFilter,
  NetworkInterfaceUsage,
  PodSandboxStats,
  PodSandboxStatsFilter,
  UInt64Value,
} from '../../generated/grpc/cri.ts';
import { readFile } from 'node:fs/promises';
import type { Containers } from './containers.ts';
import type { Listed, Listing } from './listing.ts';
import type { ContainerRecord, SandboxRecord } from './record.ts';
import { ifFound } from './runtime-error.ts';
import type { Sandboxes } from './sandboxes.ts';
import { nanoseconds } from './timestamps.ts';

/** Docker measures a writable layer by walking it, which is slow. */
const sizesAgeMsMax = 60_000;

interface EngineStats {
  readonly read: string;
  readonly cpu_stats: { readonly cpu_usage: { readonly total_usage: number } };
  readonly memory_stats: {
    readonly usage?: number;
    readonly limit?: number;
    readonly stats?: Readonly<Record<string, number>>;
  };
  readonly pids_stats?: { readonly current?: number };
}

const value = (number: number): UInt64Value => ({ value: Math.max(0, Math.round(number)) });

/** CPU, memory and disk usage, as Docker reads it from the cgroups. */
export class Stats {
  readonly #docker: Docker;
  readonly #clock: Clock;
  readonly #listing: Listing;
  readonly #sandboxes: Sandboxes;
  readonly #containers: Containers;
  #sizes: { readonly atMs: number; readonly bytes: Promise<ReadonlyMap<string, number>> } | undefined;
  constructor(deps: {
    readonly docker: Docker;
    readonly clock: Clock;
    readonly listing: Listing;
    readonly sandboxes: Sandboxes;
    readonly containers: Containers;
  }) {
    this.#docker = deps.docker;
    this.#clock = deps.clock;
    this.#listing = deps.listing;
    this.#sandboxes = deps.sandboxes;
    this.#containers = deps.containers;
  }

  async container(id: string): Promise<ContainerStats | undefined> {
    const [stats] = await this.#of([await this.#containers.get(id)]);
    return stats;
  }

  async containers(filter: ContainerStatsFilter | undefined): Promise<readonly ContainerStats[]> {
    const wanted = Object.entries(filter?.label_selector ?? {});
    const rows = (await this.#listing.containers()).filter(
      ({ id, state, record }) =>
        state === 'running' &&
        id.startsWith(filter?.id ?? '') &&
        record.sandboxId.startsWith(filter?.pod_sandbox_id ?? '') &&
        wanted.every(([name, text]) => record.labels[name] === text),
    );
    return this.#of(rows);
  }

  async #of(rows: readonly Listed<ContainerRecord>[]): Promise<readonly ContainerStats[]> {
    const sizes = await this.#layerSizes();
    const stats = await Promise.all(
      rows.map(async ({ id, record }): Promise<ContainerStats | undefined> => {
        const engine = await this.#read(id);
        if (engine === undefined) return undefined;
        const timestamp = nanoseconds(engine.read);
        const bytes = sizes.get(id);
        return {
          attributes: { id, metadata: record.metadata, labels: record.labels, annotations: record.annotations },
          cpu: { timestamp, usage_core_nano_seconds: value(engine.cpu_stats.cpu_usage.total_usage) },
          memory: { timestamp, ...memoryUsage(engine.memory_stats) },
          ...(bytes === undefined ? {} : { writable_layer: { timestamp, used_bytes: value(bytes) } }),
        };
      }),
    );
    return stats.filter((row) => row !== undefined);
  }

  /** Takes one sample. Without `one-shot`, Docker waits a second to take another. */
  async #read(id: string): Promise<EngineStats | undefined> {
    const stats = await ifFound(this.#docker.getContainer(id).stats({ stream: false, 'one-shot': true }));
    return stats as EngineStats | undefined;
  }

  #layerSizes(): Promise<ReadonlyMap<string, number>> {
    const nowMs = this.#clock.monotonicMs();
    if (this.#sizes === undefined || nowMs - this.#sizes.atMs > sizesAgeMsMax) {
      const bytes = this.#docker
        .listContainers({ size: true })
        .then((rows) => new Map(rows.map((row) => [row.Id, (row as { readonly SizeRw?: number }).SizeRw ?? 0])))
        .catch(() => new Map<string, number>());
      this.#sizes = { atMs: nowMs, bytes };
    }
    return this.#sizes.bytes;
  }

  async pod(id: string): Promise<PodSandboxStats> {
    return this.#pod(await this.#sandboxes.get(id));
  }

  async pods(filter: PodSandboxStatsFilter | undefined): Promise<readonly PodSandboxStats[]> {
    const wanted = Object.entries(filter?.label_selector ?? {});
    const rows = (await this.#listing.sandboxes()).filter(
      ({ id, state, record }) =>
        state === 'running' &&
        id.startsWith(filter?.id ?? '') &&
        wanted.every(([name, text]) => record.labels[name] === text),
    );
    return Promise.all(rows.map((row) => this.#pod(row)));
  }

  /** The sums of the pod's containers and its sandbox. */
  async #pod({ id, record }: Listed<SandboxRecord>): Promise<PodSandboxStats> {
    const [own, containers, interfaces] = await Promise.all([
      this.#read(id),
      this.containers({ pod_sandbox_id: id }),
      this.#interfaces(id),
    ]);
    const timestamp = nanoseconds(own?.read);
    const ownMemory = memoryUsage(own?.memory_stats ?? {});
    const sum = (first: number, pick: (row: ContainerStats) => UInt64Value | undefined): UInt64Value =>
      value(containers.reduce((total, row) => total + Number(pick(row)?.value ?? 0), first));
    return {
      attributes: { id, metadata: record.metadata, labels: record.labels, annotations: record.annotations },
      linux: {
        cpu: {
          timestamp,
          usage_core_nano_seconds: sum(
            own?.cpu_stats.cpu_usage.total_usage ?? 0,
            (row) => row.cpu?.usage_core_nano_seconds,
          ),
        },
        memory: {
          timestamp,
          working_set_bytes: sum(Number(ownMemory.working_set_bytes.value), (row) => row.memory?.working_set_bytes),
          usage_bytes: sum(Number(ownMemory.usage_bytes.value), (row) => row.memory?.usage_bytes),
          rss_bytes: sum(Number(ownMemory.rss_bytes.value), (row) => row.memory?.rss_bytes),
        },
        network: {
          timestamp,
          ...(interfaces[0] === undefined ? {} : { default_interface: interfaces[0] }),
          interfaces: interfaces.slice(1),
        },
        containers,
      },
    };
  }

  async #interfaces(sandboxId: string): Promise<readonly NetworkInterfaceUsage[]> {
    const namespace = await this.#sandboxes.namespace(sandboxId);
    if (namespace === '') return [];
    return readInterfaces(await readFile(namespace.replace('/ns/net', '/net/dev'), 'utf8').catch(() => ''));
  }
}

function memoryUsage({ usage = 0, limit = 0, stats = {} }: EngineStats['memory_stats']): {
  readonly working_set_bytes: UInt64Value;
  readonly available_bytes: UInt64Value;
  readonly usage_bytes: UInt64Value;
  readonly rss_bytes: UInt64Value;
  readonly page_faults: UInt64Value;
  readonly major_page_faults: UInt64Value;
} {
  // cgroup v1 reports hierarchical totals separately. In v2, all values are hierarchical.
  const pick = (...names: readonly string[]): number =>
    names.map((name) => stats[name]).find((number) => number !== undefined) ?? 0;
  const workingSet = usage - pick('total_inactive_file', 'inactive_file');
  // Without a limit, the kernel reports a very large number.
  const limited = limit > 0 && limit < 2 ** 50;
  return {
    working_set_bytes: value(workingSet),
    available_bytes: value(limited ? limit - workingSet : 0),
    usage_bytes: value(usage),
    rss_bytes: value(pick('total_rss', 'anon')),
    page_faults: value(pick('total_pgfault', 'pgfault')),
    major_page_faults: value(pick('total_pgmajfault', 'pgmajfault')),
  };
}

/** Reads /proc/PID/net/dev, eth0 first and without the loopback interface. */
export function readInterfaces(text: string): readonly NetworkInterfaceUsage[] {
  return text
    .split('\n')
    .slice(2)
    .map((line) => line.trim().split(/[:\s]+/))
    .filter(([name = '']) => name !== '' && name !== 'lo')
    .map(([name, ...counts]) => ({
      name,
      rx_bytes: value(Number(counts[0])),
      rx_errors: value(Number(counts[2])),
      tx_bytes: value(Number(counts[8])),
      tx_errors: value(Number(counts[10])),
    }))
    .sort((a, b) => Number(b.name === 'eth0') - Number(a.name === 'eth0'));
}
