/** Finds, pauses and inspects the processes of this node's pods, without the container runtime. */
import { readlinkSync } from 'node:fs';
import { attempt } from '../../../base/errors.ts';
import { containerProcesses } from '../../../kubelet/cgroups/process-groups.ts';
import { freezeCgroup, thawCgroup, waitUntilPaused } from '../../../cluster/host/cgroups.ts';
import { nodeCapabilities } from '../../../cluster/host/node-capabilities.ts';
import { allPids, isRunning, processState, readValue, signalProcess } from '../../../cluster/host/proc.ts';

export interface PodProcess {
  readonly pid: number;
  readonly podUid: string;
  /** The ID of its container or sandbox. */
  readonly containerId: string | undefined;
  /** The pod's cgroup, if the node has cgroups. */
  readonly cgroup?: string | undefined;
}

const podCgroupPattern = /(\/kubepods\/(?:burstable\/|besteffort\/)?pod([\w-]+))\/(\w+)/;

export function listPodProcesses(): readonly PodProcess[] {
  if (!nodeCapabilities().hasCgroups) {
    return containerProcesses().flatMap(({ id, podUid, pids }) =>
      pids.map((pid) => ({ pid, podUid, containerId: id })),
    );
  }
  return allPids().flatMap((pid) => {
    const [, cgroup, podUid, containerId] = podCgroupPattern.exec(readValue(`/proc/${pid}/cgroup`)) ?? [];
    return podUid !== undefined && isRunning(pid) ? [{ pid, podUid, containerId, cgroup }] : [];
  });
}

export function findPodProcesses(uids: readonly string[]): readonly PodProcess[] {
  return uids.length === 0 ? [] : listPodProcesses().filter(({ podUid }) => uids.includes(podUid));
}

/** Pauses pods. Before it pauses anything, it passes the function that resumes it to `onPause`. */
export async function pausePodProcesses(uids: readonly string[], onPause: (resume: () => void) => void): Promise<void> {
  const cgroups = new Set(findPodProcesses(uids).flatMap(({ cgroup }) => cgroup ?? []));
  for (const cgroup of cgroups) {
    onPause(() => attempt(() => thawCgroup(cgroup), 'ENOENT'));
    await freezeCgroup(cgroup);
  }
  if (cgroups.size > 0) return;
  // A process stops when it next leaves the kernel, and may have forked by then.
  const stopAll = (): boolean => {
    const active = findPodProcesses(uids).filter(({ pid }) => !['T', 't', 'Z', undefined].includes(processState(pid)));
    for (const { pid } of active) {
      onPause(() => signalProcess(pid, 'SIGCONT'));
      signalProcess(pid, 'SIGSTOP');
    }
    return active.length === 0;
  };
  await waitUntilPaused('the pods that have volumes', stopAll, 1);
}

/** Returns the inodes of the files that a process can change by writing to its memory. */
export function sharedMappings(pid: number): readonly string[] {
  const mappings = readValue(`/proc/${pid}/maps`).matchAll(/^\S+ .w.s \S+ \S+ (\d+)/gm);
  return [...mappings].flatMap(([, inode]) => inode ?? []);
}

/** Returns the TCP ports that are open in the network namespace of a process. A test connection would be visible. */
export function listeningTcpPorts(pid: number): readonly number[] {
  const sockets = ['tcp', 'tcp6'].map((table) => readValue(`/proc/${pid}/net/${table}`)).join('\n');
  // The columns are the number, the local address, the remote address and the state, in which 0A means listening.
  const listening = sockets.matchAll(/^ *\d+: \w+:(\w{4}) \S+ 0A /gm);
  return [...new Set([...listening].map(([, port]) => Number(`0x${port}`)))];
}

export function findProcessesNamed(name: string): readonly number[] {
  // The kernel keeps 15 characters of a name.
  return allPids().filter((pid) => readValue(`/proc/${pid}/comm`) === name.slice(0, 15));
}

/** Finds a component of this node, such as kube-apiserver. A pod can run one of its own, in its own network. */
export function findComponent(name: string): number | undefined {
  const network = (pid: number): string | undefined => attempt(() => readlinkSync(`/proc/${pid}/ns/net`));
  return findProcessesNamed(name).find((pid) => network(pid) === network(process.pid));
}
