import path from 'node:path';
import { fnv1a32 } from '../../api/hash.ts';
import type { PodAllocations } from './pod-allocations.ts';
import type { PodAmounts } from '../pod/allocated-resources.ts';
import { writeStateFile } from '../contracts/state-file.ts';

/** Resource amounts by pod UID. */
export type AmountsOfPods = ReadonlyMap<string, PodAmounts>;

/**
 * Encodes allocations in upstream's checkpoint format. The checksum is FNV over the text as Go prints it:
 *
 *   {"data": "{\"entries\":{\"UID\":{\"ContainerResources\":{\"c\":{\"limits\": ...}}}}}", "checksum": 1178570812}
 */
export function podsCheckpoint(pods: AmountsOfPods): { readonly data: string; readonly checksum: number } {
  const data = podsText(pods);
  return { data, checksum: fnv1a32(`(string)${data}`) };
}

function podsText(pods: AmountsOfPods): string {
  const entries = [...pods].map(([uid, { pod, containers }]) => [
    uid,
    { ContainerResources: containers, ...(pod === undefined ? {} : { PodLevelResources: pod }) },
  ]);
  return JSON.stringify(entries.length === 0 ? {} : { entries: Object.fromEntries(entries) as unknown });
}

/**
 * Writes the two checkpoints in which the upstream kubelet looks for the resources of running pods. This kubelet never
 * reads them, since it keeps a record in each pod's directory. Without them, the upstream kubelet would restart
 * containers whose `resizePolicy` is RestartContainer.
 */
export class AllocationFiles {
  readonly #rootDir: string;
  readonly #allocations: Pick<PodAllocations, 'all'>;
  readonly #written = new Map<string, string>();
  constructor(rootDir: string, allocations: Pick<PodAllocations, 'all'>) {
    this.#rootDir = rootDir;
    this.#allocations = allocations;
  }

  /** Does nothing if nothing has changed. Calls must not overlap. */
  async write(): Promise<void> {
    const { granted, actuated } = this.#allocations.all();
    await this.#writeOne('allocated_pods_state', granted);
    await this.#writeOne('actuated_pods_state', actuated);
  }

  async #writeOne(name: string, pods: AmountsOfPods): Promise<void> {
    // Compare the text first, because the checksum is more expensive.
    const text = podsText(pods);
    if (this.#written.get(name) === text) return;
    await writeStateFile(path.join(this.#rootDir, name), podsCheckpoint(pods));
    this.#written.set(name, text);
  }
}
