/** Pauses all processes of one node, as `docker pause` does: with the freezer, or without cgroups by SIGSTOP. */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { must } from '../../../base/assert.ts';
import { freezeCgroup, freezerOf, thawCgroup, waitUntilPaused } from '../../host/cgroups.ts';
import { childPids, signalProcess } from '../../host/proc.ts';
import { enclosingCgroup, hostPidOfNode, sandboxCgroup } from '../../host/sandbox-process.ts';
import { writeStateFile } from './boot.ts';
import { stopDescendants } from '../../saved/pause-sandbox.ts';

/** The PID 1 of the sandbox, and that of the node in the sandbox's PID namespace. */
type NodePids = readonly [sandbox: number, node: number];

/** The node's /run does not outlive a power-off. */
const markerOf = ([sandbox, node]: NodePids): string => `/proc/${sandbox}/root/proc/${node}/root/run/.paused`;

const initOf = (pids: NodePids): number => must(hostPidOfNode(pids), 'a running node has an init process');

/** Returns undefined for a cluster without cgroups. */
function cgroupOfNode(root: string, name: string, [sandbox]: NodePids): string | undefined {
  const own = sandboxCgroup(root) ?? '';
  // A delegated cgroup is not at the top of the tree.
  const parent = existsSync(freezerOf(own).controlFile) ? own : enclosingCgroup(`/proc/${sandbox}`, own);
  return parent === undefined ? undefined : `${parent}/${name}`;
}

/** Children come first, so that no parent sees a stopped child. */
function continueDescendants(pid: number): void {
  for (const child of childPids(pid)) {
    continueDescendants(child);
    signalProcess(child, 'SIGCONT');
  }
}

export const isNodePaused = (pids: NodePids): boolean => existsSync(markerOf(pids));

export async function pauseNode(root: string, name: string, pids: NodePids): Promise<void> {
  // Written first, so that an interrupted pause can be undone.
  await writeStateFile(markerOf(pids), '');
  const cgroup = cgroupOfNode(root, name, pids);
  if (cgroup !== undefined) return freezeCgroup(cgroup);
  const init = initOf(pids);
  await waitUntilPaused("the node's processes", () => stopDescendants(init, () => undefined), 1);
}

/** Does nothing unless the node is paused. */
export async function resumeNode(root: string, name: string, pids: NodePids): Promise<void> {
  if (!isNodePaused(pids)) return;
  const cgroup = cgroupOfNode(root, name, pids);
  if (cgroup === undefined) continueDescendants(initOf(pids));
  else thawCgroup(cgroup);
  await rm(markerOf(pids), { force: true });
}
