import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { qosClass } from '../../../api/resources.ts';
import type { Snapshot } from '../../../embedded/control-plane.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { parseCgroupMounts } from '../../../kubelet/cgroups/cgroup-tree.ts';
import { podCgroupName } from '../../../kubelet/cgroups/pod-cgroups.ts';
import { containerProcesses, podUidOf } from '../../../kubelet/cgroups/process-groups.ts';
import { processesIn } from '../../host/cgroups.ts';
import { isRunning, signalProcess } from '../../host/proc.ts';
import { nodeCapabilities } from './node-capabilities.ts';

/** The processes of pods, found by their cgroups. */
export interface PodProcesses {
  /** Returns the pids in a pod's cgroup, or none if it does not exist. */
  list(group: string): readonly number[];
  /** Reports whether the cgroup exists. The kubelet removes it once none of the pod's containers can start. */
  exists(group: string): boolean;
  kill(pid: number): void;
  /** Reports whether a process is running. A zombie is not. */
  isRunning(pid: number): boolean;
}

/** Returns the cgroups of a snapshot's pods, by UID. */
export function podGroups(state: Snapshot): ReadonlyMap<string, string> {
  const pods = [...state.values()].find(({ resource }) => resource.name === 'pods');
  return new Map(
    [...(pods?.items.values() ?? [])].map(({ object }) => {
      const pod = object as Pod;
      const uid = pod.metadata.uid ?? '';
      return [uid, podCgroupName(qosClass(pod), uid)];
    }),
  );
}

function processesOfPod(group: string): readonly number[] {
  return containerProcesses().flatMap(({ podUid, pids }) => (podUid === podUidOf(group) ? pids : []));
}

const signals: Pick<PodProcesses, 'kill' | 'isRunning'> = {
  kill: (pid) => signalProcess(pid, 'SIGKILL'),
  isRunning: (pid) => isRunning(pid),
};

/** Reads a single cgroup hierarchy, because the runtime adds each process to all of them. */
export function systemPodProcesses(): PodProcesses {
  if (!nodeCapabilities().hasCgroups)
    return { ...signals, list: processesOfPod, exists: (group) => processesOfPod(group).length > 0 };
  const mounts = parseCgroupMounts(readFileSync('/proc/self/mountinfo', 'utf8'));
  const root = mounts.find(({ controllers }) => controllers.includes('memory')) ?? mounts[0];
  if (root === undefined) throw new Error('no cgroup file system is mounted');
  return {
    list: (group) => [...processesIn(path.join(root.path, group))],
    exists: (group) => existsSync(path.join(root.path, group)),
    ...signals,
  };
}
