import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../base/errors.ts';

/** The cgroups of the kubelet and the runtime. Absent if the process has no cgroup of its own. */
export interface SystemCgroupNames {
  readonly kubelet?: string;
  readonly runtime?: string;
}

/** Finds the cgroups of this process and of the runtime. */
export class SystemCgroups {
  readonly #runtimeName: string;
  readonly #procDir: string;
  #runtimePid: string | undefined;
  /** A runtime's socket is named after its binary, as in unix:///run/containerd/containerd.sock. */
  constructor(runtimeEndpoint: string, procDir = '/proc') {
    this.#runtimeName = path.basename(runtimeEndpoint, '.sock');
    this.#procDir = procDir;
  }

  names(): SystemCgroupNames {
    // Scan /proc only when the runtime's PID has changed.
    if (this.#runtimePid === undefined || !this.#isRuntime(this.#runtimePid))
      this.#runtimePid = readdirSync(this.#procDir).find((entry) => /^\d+$/.test(entry) && this.#isRuntime(entry));
    const [kubelet, runtime] = [this.#cgroupOf('self'), this.#cgroupOf(this.#runtimePid)];
    return { ...(kubelet === undefined ? {} : { kubelet }), ...(runtime === undefined ? {} : { runtime }) };
  }

  /** The kernel truncates process names to 15 characters. */
  #isRuntime(pid: string): boolean {
    return this.#read(pid, 'comm').trim() === this.#runtimeName.slice(0, 15);
  }

  #cgroupOf(pid: string | undefined): string | undefined {
    const lines = pid === undefined ? [] : this.#read(pid, 'cgroup').trim().split('\n');
    const [line] = [/^\d+:(.*,)?memory(,.*)?:/, /^0::/].flatMap((kind) => lines.filter((each) => kind.test(each)));
    const name = line?.split(':').slice(2).join(':');
    return name === undefined || name === '/' || name.startsWith('/..') ? undefined : name;
  }

  /** A process that has exited has no name. */
  #read(pid: string, file: string): string {
    return attempt(() => readFileSync(path.join(this.#procDir, pid, file), 'utf8')) ?? '';
  }
}
