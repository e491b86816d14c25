import { readFile } from 'node:fs/promises';
import { errorMessage } from '../../../base/errors.ts';
import type { BringUpOptions } from '../bootstrap.ts';
import { checkResult } from '../../host/run-command.ts';
import type { ClusterNode, CommandOptions } from '../../model/contracts/node.ts';
import { hostnameOfNode } from '../../model/contracts/topology.ts';
import { graceSecondsMax, parsePodReport } from '../../model/contracts/pod-report.ts';
import { withinTime } from './within-time.ts';

export interface StopWorkloadsOptions extends Pick<BringUpOptions, 'bundle' | 'clock' | 'progress'> {
  readonly print: (line: string) => void;
}

/** The time that a node needs besides the grace periods, as a share of the time that it may take to become ready. */
const overheadShare = 1 / 4;
const noticeAfterMs = 2_000;
const namesMax = 3;
/** The exit code for an unknown command. */
const usageExitCode = 2;
const copiedBundle = '/run/coxswain-stop-pods.cjs';

function summarize(pods: readonly string[]): string {
  const more = pods.length > namesMax ? ` and ${pods.length - namesMax} more` : '';
  return `${pods.toSorted().slice(0, namesMax).join(', ')}${more}`;
}

/** A stop also works on the nodes of other releases. Those that lack the command run a copy of this one's bundle. */
async function runOnNode(node: ClusterNode, bundle: string, options: CommandOptions): Promise<void> {
  const args = ['internal', 'stop-pods', ...(node.criSocket === undefined ? [] : [node.criSocket])];
  let result = await node.exec(['coxswain', ...args], options);
  if (result.code === usageExitCode) {
    await node.writeFile(copiedBundle, await readFile(bundle, 'utf8'));
    const nodeJs = ['env', 'PATH=/usr/lib/coxswain:/usr/local/bin:/usr/bin', 'node'];
    result = await node.exec([...nodeJs, copiedBundle, ...args], options);
  }
  checkResult(args, result);
}

/**
 * Stops the workloads of running nodes gracefully, and leaves the nodes without a kubelet. A node that fails or hangs
 * causes only a warning, because a broken cluster must still stop. `signal` aborts at the second Ctrl+C.
 */
export async function stopWorkloads(
  nodes: readonly ClusterNode[],
  { bundle, clock, progress, print }: StopWorkloadsOptions,
  signal?: AbortSignal,
): Promise<void> {
  const [waiting, killed, warnings] = [new Set<string>(), [] as string[], [] as string[]];
  await progress.phase('pods stopped', async (detail) => {
    const status = (): string => (waiting.size === 0 ? '' : `waiting for ${summarize([...waiting])}`);
    const onLine = (line: string): void => {
      const report = parsePodReport(line);
      if (report === undefined) return;
      if (report.state === 'stopping') waiting.add(report.pod);
      else waiting.delete(report.pod);
      if (report.state === 'killed') killed.push(report.pod);
      detail(status());
    };
    const notice = clock.after(noticeAfterMs, () => {
      const hint = signal === undefined ? '' : ' To power off now, press Ctrl+C twice.';
      progress.note(`Waiting up to ${graceSecondsMax.regular} s for pods to exit.${hint}`);
      detail(status());
    });
    const stop = (node: ClusterNode): Promise<unknown> => {
      const limitMs = 1000 * (graceSecondsMax.regular + graceSecondsMax.critical) + overheadShare * node.readyTimeoutMs;
      return withinTime(runOnNode(node, bundle, { onLine, detached: true }), { clock, limitMs, signal }).catch(
        (err: unknown) =>
          warnings.push(`cannot stop the pods of ${hostnameOfNode(node)} gracefully: ${errorMessage(err)}`),
      );
    };
    await Promise.all(nodes.map(stop));
    notice.cancel();
  });
  if (signal?.aborted === true) return;
  if (killed.length > 0) warnings.push(`killed pods that did not exit within their grace period: ${summarize(killed)}`);
  for (const warning of warnings) print(`Warning: ${warning}`);
}
