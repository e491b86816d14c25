/** Fails a start if a process that connects the cluster to its host has exited. */
import { statSync } from 'node:fs';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { sandboxFiles, sandboxLog } from '../../model/state/layout.ts';
import { poll } from '../../host/poll.ts';
import { readValue } from '../../host/proc.ts';
import type { SandboxNetwork } from './sandbox-network.ts';

const startMsMax = 60_000;
const pollMs = 20;
const shownLinesMax = 8;

/** deploy/node/restart.sh writes this line each time that its process exits. */
const exitLine = /^restart: .*\n?/m;

/** Returns the output of the last process in a log, without that of its earlier attempts. */
function lastOutput(log: string): string {
  const output =
    readValue(log)
      .split(exitLine)
      .findLast((text) => text.trim() !== '') ?? 'it printed nothing';
  return output.trim().split('\n').slice(-shownLinesMax).join('\n');
}

function hasExitedSince(log: string, sinceMs: number): boolean {
  const changedMs = statSync(log, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return changedMs >= sinceMs && exitLine.test(readValue(log).split('\n').at(-1) ?? '');
}

/** Waits until the processes serve. They were started after `sinceMs`, unless they were running already. */
export async function requireServices(
  root: string,
  network: Pick<SandboxNetwork, 'exitedProcesses'>,
  sinceMs: number,
): Promise<void> {
  const uplinkLog = sandboxLog(root, 'uplink');
  const isDecided = async (): Promise<boolean> => {
    const missing = await network.exitedProcesses();
    // The forwarder's port is open before it starts, while the uplink process opens its socket itself.
    if (missing.length === 0) return sandboxFiles.apiSocket.existsIn(root);
    return missing.join() !== 'the uplink process' || hasExitedSince(uplinkLog, sinceMs);
  };
  await poll(isDecided, startMsMax, pollMs);
  const [exited] = await network.exitedProcesses();
  if (exited === undefined) return;
  const log = exited === 'the port forwarder' ? sandboxLog(root, 'forward') : uplinkLog;
  throw new ClusterError(
    'boot-failed',
    `${exited} has exited: ${lastOutput(log)}`,
    `remove that cause, which is also in ${log}`,
  );
}
