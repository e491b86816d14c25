import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { notRunningError } from '../model/contracts/cluster-error.ts';
import { freezeCgroup, freezerOf, waitUntilPaused } from '../host/cgroups.ts';
import { childPids, processState, signalProcess } from '../host/proc.ts';
import { enclosingCgroup, sandboxCgroup, sandboxPid, type SandboxPaths } from '../host/sandbox-process.ts';

type Paths = Pick<SandboxPaths, 'root' | 'scripts'>;

/** Sends SIGSTOP to the descendants of a process, parents first. Returns whether all of them had stopped already. */
export function stopDescendants(pid: number, beforeStop: (pid: number) => void): boolean {
  let hadStopped = true;
  for (const child of childPids(pid)) {
    // A process that its pod has stopped is not reported, so it stays stopped.
    if (!['T', 't', 'Z', 'X', undefined].includes(processState(child))) {
      beforeStop(child);
      signalProcess(child, 'SIGSTOP');
      hadStopped = false;
    }
    if (!stopDescendants(child, beforeStop)) hadStopped = false;
  }
  return hadStopped;
}

/** Runs `work` while all processes of a sandbox are paused. They resume even if this process is killed. */
export async function whilePaused<T>({ root, scripts }: Paths, work: () => Promise<T>): Promise<T> {
  const pid = sandboxPid(root);
  if (pid === undefined) throw notRunningError();
  const name = sandboxCgroup(root) ?? '';
  // A delegated cgroup is not at the top of the tree. In a container, /proc can show a prefix that /sys does not have.
  const cgroup = existsSync(freezerOf(name).controlFile) ? name : enclosingCgroup(`/proc/${pid}`, name);
  const freezer = cgroup === undefined ? undefined : freezerOf(cgroup);
  // It acts when its input closes, and runs in its own session, which Ctrl+C does not reach.
  const resumer = spawn(path.join(scripts, 'resume.sh'), freezer ? [freezer.controlFile, freezer.thawValue] : [], {
    detached: true,
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  await once(resumer, 'spawn');
  const exited = once(resumer, 'exit');
  try {
    // A process stops when it next leaves the kernel, and may have forked by then.
    const stopAll = (): boolean => stopDescendants(pid, (stopped) => resumer.stdin.write(`${stopped}\n`));
    if (cgroup === undefined) await waitUntilPaused("the cluster's processes", stopAll, 1);
    else await freezeCgroup(cgroup);
    return await work();
  } finally {
    resumer.stdin.end();
    await exited;
  }
}
