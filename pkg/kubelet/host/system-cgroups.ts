import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** The cgroups of the programs that run the pods. Absent if a program has none of its own. */
export interface SystemCgroupNames {
  readonly kubelet?: string;
  readonly runtime?: string;
}

/** Finds the cgroups of this process and of the runtime. */
export class SystemCgroups {
  readonly #runtimeName: string;
  readonly #procDir: string;
  #runtimePid: string | undefined;
  /** Runtimes name their socket after their program: unix:///run/containerd/containerd.sock. */
  constructor(runtimeEndpoint: string, procDir = '/proc') {
    this.#runtimeName = path.basename(runtimeEndpoint, '.sock');
    this.#procDir = procDir;
  }

  names(): SystemCgroupNames {
    // The whole of /proc is read once for each process of the runtime.
    if (this.#runtimePid === undefined || !this.#isRuntime(this.#runtimePid))
      this.#runtimePid = readdirSync(this.#procDir).find((entry) => /^\d+$/.test(entry) && this.#isRuntime(entry));
    const [kubelet, runtime] = [this.#cgroupOf('self'), this.#cgroupOf(this.#runtimePid)];
    return { ...(kubelet === undefined ? {} : { kubelet }), ...(runtime === undefined ? {} : { runtime }) };
  }

  /** The kernel keeps the first 15 characters of a program's name. */
  #isRuntime(pid: string): boolean {
    return this.#read(pid, 'comm').trim() === this.#runtimeName.slice(0, 15);
  }

  #cgroupOf(pid: string | undefined): string | undefined {
    const lines = pid === undefined ? [] : this.#read(pid, 'cgroup').trim().split('\n');
    const [line] = [/^\d+:(.*,)?memory(,.*)?:/, /^0::/].flatMap((kind) => lines.filter((each) => kind.test(each)));
    const name = line?.split(':').slice(2).join(':');
    return name === undefined || name === '/' || name.startsWith('/..') ? undefined : name;
  }

  /** A process that ends meanwhile has no name. */
  #read(pid: string, file: string): string {
    try {
      return readFileSync(path.join(this.#procDir, pid, file), 'utf8');
    } catch {
      return '';
    }
  }
}
