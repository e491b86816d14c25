import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ContainerProcesses, ProcessPaths } from '../cgroups/process-groups.ts';

export interface FakeProcess {
  /** The ID of its container. */
  readonly container: string;
  readonly anonymousKb: number;
  /** Its share of the anonymous memory. By default, it shares nothing. */
  readonly proportionalKb?: number;
  /** The PID of a parent whose address space it uses, as after vfork. */
  readonly borrowsFrom?: number;
  readonly ticks?: number;
}

/** The files of /proc and of containerd from which a kubelet without cgroups measures containers. */
export class FakeProcesses {
  readonly paths: ProcessPaths;
  constructor(directory: string) {
    this.paths = {
      proc: path.join(directory, 'proc'),
      tasks: path.join(directory, 'tasks'),
      sandboxes: path.join(directory, 'sandboxes'),
      pods: path.join(directory, 'pods'),
    };
    mkdirSync(this.paths.proc, { recursive: true });
    this.#setLastPid(1);
  }

  set(
    pid: number,
    { container, anonymousKb, proportionalKb = anonymousKb, borrowsFrom, ticks = 0 }: FakeProcess,
  ): void {
    this.remove(pid);
    const directory = path.join(this.paths.proc, String(pid));
    const write = (name: string, ...lines: readonly string[]): void =>
      writeFileSync(path.join(directory, name), `${lines.join('\n')}\n`);
    mkdirSync(path.join(directory, 'ns'), { recursive: true });
    symlinkSync(`mnt:[${container}]`, path.join(directory, 'ns/mnt'));
    write('stat', `${pid} (a) b) S 1 1 1 0 -1 0 7 0 0 0 ${ticks} ${ticks} 0 0 20 0 1`);
    write(
      'status',
      `PPid:\t${borrowsFrom ?? 0}`,
      'Threads:\t2',
      'VmSize:\t9000000 kB',
      `RssAnon:\t${anonymousKb} kB`,
      'RssFile:\t900000 kB',
      'RssShmem:\t0 kB',
    );
    write('smaps_rollup', `Pss_Anon:  ${proportionalKb} kB`, 'Pss_File:  900000 kB', 'Pss_Shmem:  0 kB');
    this.#setLastPid(pid);
  }

  remove(pid: number): void {
    rmSync(path.join(this.paths.proc, String(pid)), { recursive: true, force: true });
  }

  addContainer({ id, podUid, name }: Omit<ContainerProcesses, 'pids'>, firstPid: number): void {
    const directory = path.join(this.paths.tasks, id);
    const annotations = { 'io.kubernetes.cri.sandbox-uid': podUid, 'io.kubernetes.cri.container-name': name };
    mkdirSync(directory, { recursive: true });
    writeFileSync(path.join(directory, 'init.pid'), String(firstPid));
    writeFileSync(path.join(directory, 'config.json'), JSON.stringify({ annotations }));
  }

  #setLastPid(pid: number): void {
    writeFileSync(path.join(this.paths.proc, 'loadavg'), `0.00 0.00 0.00 1/9 ${pid}\n`);
  }
}
