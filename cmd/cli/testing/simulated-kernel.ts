// Keeps /proc and the cgroups of a simulated host as launch.sh and the init scripts would leave them.
import path from 'node:path';
import type { SimulatedHost } from '../../../pkg/base/testing/simulated-host/simulated-host.ts';

export interface InitProcess {
  readonly pid: number;
  /** The name of the node, or "sandbox". */
  readonly name: string;
  /** The sandbox's directory. */
  readonly directory: string;
  readonly cgroup: string;
  readonly sandboxPid: number;
}

/** The process IDs follow from the names, because nodes boot in any order. */
const nodeNames = ['m-k8s', 'm2-k8s', 'm3-k8s', 'w1-k8s', 'w2-k8s'];

export class SimulatedKernel {
  readonly inits = new Map<number, InitProcess>();
  readonly #host: SimulatedHost;
  readonly #sandboxes: string[] = [];
  readonly #listeners = new Map<number | string, number>();

  constructor(host: SimulatedHost) {
    this.#host = host;
    const { files } = host;
    for (const kind of ['user', 'pid', 'net']) this.#linkNamespace('self', kind, 'host');
    files.write('/proc/self/mounts');
    files.write('/proc/self/status', 'CapEff: 1ffffffffff\n');
    files.write('/sys/fs/cgroup/cgroup.controllers', 'cpu memory pids');
    files.write('/sys/fs/cgroup/cgroup.procs');
    files.write('/dev/net/tun');
    host.onSignal = (pid, signal) => {
      host.record(`[${this.inits.get(pid)?.name ?? 'host'}] kill -${signal} ${pid}`);
      if (signal === 'SIGKILL' || signal === 'SIGTERM') this.kill(pid);
      else files.write(`/proc/${pid}/stat`, `${pid} (program) ${signal === 'SIGSTOP' ? 'T' : 'S'}`);
    };
  }

  #linkNamespace(pid: number | 'self', kind: string, name: string): void {
    this.#host.files.write(`/proc/namespaces/${name}`);
    this.#host.files.symlink(`/proc/namespaces/${name}`, `/proc/${pid}/ns/${kind}`);
  }

  addProcess(pid: number, argv: readonly string[], parent?: number): void {
    const { files } = this.#host;
    files.write(`/proc/${pid}/stat`, `${pid} (program) S`);
    files.write(`/proc/${pid}/comm`, path.basename(argv[0] ?? ''));
    files.write(`/proc/${pid}/cmdline`, argv.join('\0'));
    if (parent !== undefined) files.write(`/proc/${parent}/task/${pid}/children`, String(pid));
  }

  #addInit(init: InitProcess, script: readonly string[]): void {
    const { files } = this.#host;
    const { pid, cgroup, sandboxPid } = init;
    this.inits.set(pid, init);
    this.addProcess(pid - 1, ['unshare'], pid === sandboxPid ? undefined : sandboxPid);
    this.addProcess(pid, ['/usr/bin/tini-static', ...script], pid - 1);
    this.#linkNamespace(pid, 'user', files.uid === 0 ? 'host' : 'sandbox');
    files.write(`/proc/${pid}/uid_map`, files.uid === 0 ? '0 0 4294967295' : `0 ${files.uid} 1`);
    files.write(`/proc/${pid}/status`, pid === sandboxPid ? `NSpid: ${pid} 1` : `NSpid: ${pid} ${pid} 1`);
    if (!files.exists('/sys/fs/cgroup/cgroup.procs')) return;
    files.write(`/proc/${pid}/cgroup`, `0::/${cgroup}/init`);
    files.write(`/sys/fs/cgroup/${cgroup}/cgroup.freeze`, '0');
    files.write(`/sys/fs/cgroup/${cgroup}/cgroup.events`, 'frozen 1');
  }

  /** Takes the command line of launch.sh, and returns the ID of the launcher. */
  launch(argv: readonly string[], sandbox: InitProcess | undefined): number {
    const { files } = this.#host;
    const [, , name = '', , ...script] = argv.filter((word) => word !== '--delegated');
    const [, directory = ''] = script;
    if (sandbox === undefined) {
      if (!this.#sandboxes.includes(directory)) this.#sandboxes.push(directory);
      const pid = 5_000_001 + 100 * this.#sandboxes.indexOf(directory);
      this.#addInit({ pid, name: 'sandbox', directory, cgroup: name, sandboxPid: pid }, script);
      files.write(`/proc/${pid}/root/.host`);
      files.write(`/proc/${pid}/root/sys/fs/cgroup/cgroup.controllers`);
      files.symlink('/proc', `/proc/${pid}/root/proc`);
      files.write(`${directory}/ready`);
      return pid - 1;
    }
    const pid = sandbox.pid + 10 * (nodeNames.indexOf(name) + 1);
    this.#addInit({ ...sandbox, pid, name, cgroup: `${sandbox.cgroup}/${name}` }, script);
    this.addProcess(pid + 1, ['kubelet'], pid);
    // One directory of the disk stands for all of the node's mounts.
    const nodeRoot = `${directory}/nodes/${name}/srv`;
    files.remove(`${nodeRoot}/run`);
    // The simulated tar does not restore the links that enable units, so each boot enables them again.
    files.remove(`${nodeRoot}/etc/systemd`);
    for (const file of ['run/.ready', 'run/services/kubelet/pid', 'etc/hosts', 'etc/resolv.conf']) {
      files.write(`${nodeRoot}/${file}`);
    }
    files.symlink(nodeRoot, `/proc/${pid}/root`);
    return pid - 1;
  }

  /** Listens until the process is killed. */
  listen(
    pid: number,
    ...[address, server]: [number | string, Parameters<SimulatedHost['network']['serve']>[1]?]
  ): void {
    this.#listeners.set(address, pid);
    this.#host.network.serve(address, server);
  }

  kill(pid: number): void {
    const { files, network } = this.#host;
    const init = this.inits.get(pid);
    this.inits.delete(pid);
    for (const node of this.inits.values()) if (node.sandboxPid === pid) this.kill(node.pid);
    for (const [address, owner] of this.#listeners) if (owner === pid) network.stopServing(address);
    for (const exited of [pid - 1, pid, pid + 1]) files.remove(`/proc/${exited}`);
    if (init === undefined) return;
    // An empty cgroup stays until it is removed.
    for (const name of ['freeze', 'events']) files.remove(`/sys/fs/cgroup/${init.cgroup}/cgroup.${name}`);
  }
}
