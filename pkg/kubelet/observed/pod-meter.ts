import path from 'node:path';
import { measureTree } from '../../base/files/file-tree.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { PodCgroups } from '../cgroups/pod-cgroups.ts';
import { containerNameLabel, podUid, podUidLabel } from '../contracts/labels.ts';
import { podLogDirectory } from '../pod/sandbox-config.ts';
import { diskVolumes } from '../pod/storage-limits.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';

export interface DiskAmount {
  readonly bytes: number;
  readonly inodes: number;
}

export interface StorageUse {
  /** Volumes on the node's disk by name, plus `/etc/hosts`, which is not a valid volume name. */
  readonly volumes: ReadonlyMap<string, DiskAmount>;
  /** By container name. */
  readonly logs: ReadonlyMap<string, DiskAmount>;
  /** The writable layers, by container name. */
  readonly layers: ReadonlyMap<string, DiskAmount>;
}

export interface PodMeterDeps {
  readonly cri: Pick<ContainerRuntime, 'listContainerStats'>;
  readonly cgroups: Pick<PodCgroups, 'usage' | 'processCount'>;
  readonly rootDir: string;
  readonly logsDir: string;
}

export const noDisk: DiskAmount = { bytes: 0, inodes: 0 };

export function addDisk(...amounts: readonly (DiskAmount | undefined)[]): DiskAmount {
  return amounts.reduce<DiskAmount>(
    (sum, amount) => ({ bytes: sum.bytes + (amount?.bytes ?? 0), inodes: sum.inodes + (amount?.inodes ?? 0) }),
    noDisk,
  );
}

/** Measures the resource usage of running pods. Nothing is cached. */
export class PodMeter {
  readonly #deps: PodMeterDeps;
  constructor(deps: PodMeterDeps) {
    this.#deps = deps;
  }

  /** Rejects if the pod has no cgroup. */
  async memoryBytes(pod: Pod): Promise<number> {
    return (await this.#deps.cgroups.usage(pod)).workingSetBytes;
  }
  /** Returns the memory of the pod's containers by name. */
  async containerMemory(pod: Pod): Promise<ReadonlyMap<string, number>> {
    const stats = await this.#deps.cri.listContainerStats({ [podUidLabel]: podUid(pod) });
    return new Map(
      stats.flatMap(({ labels, workingSetBytes }) =>
        workingSetBytes === undefined ? [] : [[labels[containerNameLabel] ?? '', workingSetBytes]],
      ),
    );
  }
  async processCount(pod: Pod): Promise<number> {
    return this.#deps.cgroups.processCount(pod);
  }

  /** Reads every file of the pod's volumes and logs. */
  async storage(pod: Pod): Promise<StorageUse> {
    const { cri, rootDir, logsDir } = this.#deps;
    const uid = podUid(pod);
    const volumes = new Map<string, DiskAmount>();
    for (const { name } of diskVolumes(pod))
      volumes.set(name, await diskAmount(path.join(rootDir, 'pods', uid, 'volumes', 'kubernetes.io~empty-dir', name)));
    // Containers write to the file, which is on the node's disk and in no layer.
    const hosts = await diskAmount(path.join(rootDir, 'pods', uid, 'etc-hosts'));
    if (hosts.inodes > 0) volumes.set('/etc/hosts', hosts);
    const [logs, layers] = [new Map<string, DiskAmount>(), new Map<string, DiskAmount>()];
    for (const row of await cri.listContainerStats({ [podUidLabel]: uid })) {
      const name = row.labels[containerNameLabel] ?? '';
      const layer = { bytes: row.writableLayerBytes ?? 0, inodes: row.writableLayerInodes ?? 0 };
      layers.set(name, addDisk(layers.get(name), layer));
      if (!logs.has(name)) logs.set(name, await diskAmount(path.join(logsDir, podLogDirectory(pod), name)));
    }
    return { volumes, logs, layers };
  }
}

/** Returns the disk usage of a directory tree. Does not follow links, and ignores files that disappear. */
export async function diskAmount(directory: string): Promise<DiskAmount> {
  return measureTree(directory);
}
