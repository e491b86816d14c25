// A cgroup is charged for the files that its processes write to /dev/shm and to emptyDir volumes in memory.
import { readdirSync, statfsSync, statSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../base/errors.ts';
import { writtenBytes } from './process-memory.ts';

const tmpfsType = 0x01021994;

type Directories = Readonly<Record<'proc' | 'tasks' | 'sandboxes' | 'pods', string>>;

interface MeasuredContainer {
  readonly id: string;
  readonly podUid: string;
  /** Empty for a sandbox. */
  readonly name: string;
  readonly pids: readonly number[];
}

export interface MemoryFileUsage {
  /** The device numbers of the pod's file systems that hold any files. */
  readonly devices: ReadonlySet<number>;
  readonly totalBytes: number;
  /** By container ID. The rest of the total counts only for the pod. */
  readonly chargedBytes: ReadonlyMap<string, number>;
}

interface Sample extends MemoryFileUsage {
  /** By container ID. */
  readonly writtenBytes: ReadonlyMap<string, number>;
}

const emptySample: Sample = { devices: new Set(), totalBytes: 0, chargedBytes: new Map(), writtenBytes: new Map() };

export function sum(numbers: Iterable<number>): number {
  return [...numbers].reduce((total, number) => total + number, 0);
}

/** Returns undefined unless the directory is the mount point of a tmpfs that holds data. */
function measureTmpfs(directory: string): { readonly device: number; readonly bytes: number } | undefined {
  const { type, blocks, bfree, bsize } = statfsSync(directory);
  if (type !== tmpfsType || blocks === bfree) return undefined;
  const device = statSync(directory).dev;
  return device === statSync(path.dirname(directory)).dev ? undefined : { device, bytes: (blocks - bfree) * bsize };
}

/**
 * Only a cgroup records which container wrote a page. So a container is charged for as much of the files' growth as it
 * has written since the last sample, and as the other containers cannot have written.
 */
function chargesAfter(last: Sample, totalBytes: number, written: Sample['writtenBytes']): Sample['chargedBytes'] {
  const growthBytes = totalBytes - last.totalBytes;
  const recent = new Map(
    [...written].map(([id, bytes]) => [id, Math.max(0, bytes - (last.writtenBytes.get(id) ?? 0))]),
  );
  const recentTotal = sum(recent.values());
  const change = (ownBytes: number): number => {
    if (growthBytes < 0) return growthBytes;
    return Math.max(0, Math.min(ownBytes, growthBytes - (recentTotal - ownBytes)));
  };
  return new Map([...recent].map(([id, bytes]) => [id, Math.max(0, (last.chargedBytes.get(id) ?? 0) + change(bytes))]));
}

/** Measures the files that pods keep in memory, on a node without cgroups. */
export class MemoryFiles {
  readonly #paths: Directories;
  /** The containers that started before this kubelet. What they have written until now has no known time. */
  readonly #inherited: ReadonlySet<string>;
  /** By pod UID. */
  readonly #samples = new Map<string, Sample>();
  constructor(paths: Directories) {
    this.#paths = paths;
    this.#inherited = new Set(attempt(() => readdirSync(paths.tasks)));
  }

  /** `containers` are all running containers of the pod, with its sandbox. */
  measure(podUid: string, containers: readonly MeasuredContainer[]): MemoryFileUsage {
    const fileSystems = this.#directories(podUid, containers).flatMap(
      (directory) => attempt(() => measureTmpfs(directory), 'ENOENT') ?? [],
    );
    const totalBytes = sum(fileSystems.map(({ bytes }) => bytes));
    const written = new Map(
      containers.map(({ id, pids }) => [id, sum(pids.map((pid) => writtenBytes(this.#paths.proc, pid)))]),
    );
    const isInherited = containers.some(({ id }) => this.#inherited.has(id));
    const last = this.#samples.get(podUid) ?? { ...emptySample, totalBytes: isInherited ? totalBytes : 0 };
    const sample = {
      devices: new Set(fileSystems.map(({ device }) => device)),
      totalBytes,
      chargedBytes: chargesAfter(last, totalBytes, written),
      writtenBytes: written,
    };
    this.#samples.set(podUid, sample);
    return sample;
  }

  /** Forgets the pods that have none of these containers. */
  keepOnly(containers: readonly MeasuredContainer[]): void {
    const running = new Set(containers.map(({ podUid }) => podUid));
    for (const uid of this.#samples.keys()) {
      if (!running.has(uid)) this.#samples.delete(uid);
    }
  }

  #directories(podUid: string, containers: readonly MeasuredContainer[]): readonly string[] {
    const { sandboxes, pods } = this.#paths;
    const emptyDirs = path.join(pods, podUid, 'volumes', 'kubernetes.io~empty-dir');
    return [
      ...containers.filter(({ name }) => name === '').map(({ id }) => path.join(sandboxes, id, 'shm')),
      ...(attempt(() => readdirSync(emptyDirs), 'ENOENT') ?? []).map((name) => path.join(emptyDirs, name)),
    ];
  }
}
