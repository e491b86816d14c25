// Java, Go, Node.js and many servers size themselves by the files in /sys/fs/cgroup. A container without a cgroup of
// its own would find the host's values there, so the kubelet covers these files with the container's values.
import {
  chmodSync,
  closeSync,
  existsSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import path from 'node:path';
import { attempt } from '../../base/errors.ts';
import type { LinuxResources, Mount } from '../../cri/client/messages.ts';
import type { Limited } from '../pod/resources.ts';

/** The same path on the node and in containers. */
export const cgroupMountPath = '/sys/fs/cgroup';

const controllersFile = 'cgroup.controllers';
// Each list has the files of both cgroup versions. The kernel has only some, and only those can be covered.
const memoryLimitFiles = ['memory.max', 'memory/memory.limit_in_bytes'];
const memoryUsageFiles = ['memory.current', 'memory/memory.usage_in_bytes'];
const memoryStatFiles = ['memory.stat', 'memory/memory.stat'];

/** Texts by path below the cgroup mount. For undefined, the container sees the node's text. */
type Texts = Readonly<Record<string, string | undefined>>;

export interface ContainerKey {
  readonly podUid: string;
  readonly name: string;
}

export interface LimitFilesOptions {
  readonly rootDir: string;
  readonly cgroupRoot: string;
  /** Whether the runtime gives each container a cgroup. */
  readonly hasCgroups: boolean;
}

function withText(files: readonly string[], text: string | undefined): Texts {
  return Object.fromEntries(files.map((file) => [file, text]));
}

function limitTexts(resources: LinuxResources): Texts {
  const { memory_limit_in_bytes: memoryBytes = 0, cpu_quota: quotaUs = 0, cpu_period: periodUs } = resources;
  const hasQuota = quotaUs > 0;
  return {
    ...withText(memoryLimitFiles, memoryBytes > 0 ? `${memoryBytes}\n` : undefined),
    'cpu.max': hasQuota ? `${quotaUs} ${periodUs}\n` : undefined,
    'cpu/cpu.cfs_quota_us': hasQuota ? `${quotaUs}\n` : undefined,
    'cpu/cpu.cfs_period_us': hasQuota ? `${periodUs}\n` : undefined,
  };
}

/** Writes in place, because a mount keeps its inode. A reader never finds the file empty. */
function overwrite(file: string, text: string): void {
  const descriptor = attempt(() => openSync(file, 'r+'), 'ENOENT');
  if (descriptor === undefined) return;
  try {
    ftruncateSync(descriptor, writeSync(descriptor, text));
  } finally {
    closeSync(descriptor);
  }
}

/** The files from which containers read their limits, on a node that lacks cgroups or their `cpu` controller. */
export class LimitFiles {
  readonly #options: LimitFilesOptions;
  /** The limits that the node ignores. It never enforces a limit that the container cannot read. */
  readonly unenforced: readonly Limited[];
  constructor(options: LimitFilesOptions) {
    this.#options = options;
    if (options.hasCgroups) this.unenforced = this.#controllersWithCpu() === undefined ? [] : ['cpu'];
    else this.unenforced = memoryLimitFiles.some((file) => this.#nodeHas(file)) ? ['cpu'] : ['cpu', 'memory'];
  }

  /** A node without cgroups of its own still has the host's version, which decides what Kubernetes supports. */
  get showsCgroupV1(): boolean {
    return this.#nodeHas('memory/memory.limit_in_bytes');
  }

  /** Writes the files of a new container, and returns their mounts. */
  create(container: ContainerKey, resources: LinuxResources, volumeMounts: readonly Mount[]): readonly Mount[] {
    const hidesCgroups = ({ container_path: target }: Mount): boolean =>
      path.resolve('/', target) === '/sys' || path.resolve('/', target).startsWith('/sys/fs');
    if (volumeMounts.some(hidesCgroups)) return [];
    const texts = Object.entries(this.#initialTexts(resources)).filter(([file]) => this.#nodeHas(file));
    return texts.map(([file, text]) => {
      const source = this.#source(container, file);
      mkdirSync(path.dirname(source), { recursive: true });
      writeFileSync(source, text ?? this.#nodeText(file) ?? '');
      chmodSync(source, 0o644);
      return { container_path: `${cgroupMountPath}/${file}`, host_path: source, readonly: true };
    });
  }

  /** Shows new limits to a running container. */
  resize(container: ContainerKey, resources: LinuxResources): void {
    this.#update(container, limitTexts(resources));
  }

  /** Programs subtract the usage from the limit, and with the host's usage they would find no free memory. */
  showUsage(container: ContainerKey, bytes: number): void {
    this.#update(container, this.#usageTexts(bytes));
  }

  #initialTexts(resources: LinuxResources): Texts {
    const hasMemoryLimit = (resources.memory_limit_in_bytes ?? 0) > 0;
    const controllers = hasMemoryLimit ? this.#controllersWithCpu() : undefined;
    return {
      ...(controllers !== undefined && { [controllersFile]: controllers }),
      ...(!this.#options.hasCgroups && { ...limitTexts(resources), ...(hasMemoryLimit && this.#usageTexts(0)) }),
    };
  }

  /** Returns undefined unless a cgroup v2 lacks `cpu`. Java 25 then ignores the memory controller too. */
  #controllersWithCpu(): string | undefined {
    const controllers = this.#nodeText(controllersFile);
    return controllers === undefined || /\bcpu\b/.test(controllers) ? undefined : `cpu ${controllers}`;
  }

  #usageTexts(bytes: number): Texts {
    const stat = memoryStatFiles.map((file) => this.#nodeText(file) ?? '').join('');
    const statLine = (line: string, name: string): string => {
      if (name.startsWith('hierarchical_')) return line;
      return `${name} ${/^(total_)?(rss|anon|active_anon)$/.test(name) ? bytes : 0}`;
    };
    return {
      ...withText(memoryUsageFiles, `${bytes}\n`),
      ...withText(memoryStatFiles, stat.replace(/^(\w+) \d+$/gm, statLine)),
    };
  }

  #update(container: ContainerKey, texts: Texts): void {
    for (const [file, text] of Object.entries(texts)) {
      if (this.#nodeHas(file)) overwrite(this.#source(container, file), text ?? this.#nodeText(file) ?? '');
    }
  }

  #source({ podUid, name }: ContainerKey, file: string): string {
    return path.join(this.#options.rootDir, 'pods', podUid, 'cgroup-files', name, path.basename(file));
  }

  #nodeHas(file: string): boolean {
    return existsSync(path.join(this.#options.cgroupRoot, file));
  }

  #nodeText(file: string): string | undefined {
    return this.#nodeHas(file) ? readFileSync(path.join(this.#options.cgroupRoot, file), 'utf8') : undefined;
  }
}
