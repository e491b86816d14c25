import { createInterface } from 'node:readline';
import { ClusterError } from '../../pkg/cluster/contracts/cluster-error.ts';
import type { NamedClusters } from '../../pkg/cluster/named/named-clusters.ts';
import type { Session } from './session.ts';

/** The end of the input counts as "no". */
async function ask(question: string): Promise<boolean> {
  process.stderr.write(`${question} [y/N] `);
  const lines = createInterface({ input: process.stdin, terminal: false });
  const answer = await new Promise<string>((resolve) => lines.once('line', resolve).once('close', () => resolve('')));
  lines.close();
  return /^y(es)?$/i.test(answer.trim());
}

/**
 * Call this before a command loses data in a cluster that the user has not named. If kubectl would reach another
 * cluster, it asks on a terminal. Elsewhere it only warns, because scripts rely on the selection.
 */
export async function confirmCluster(
  session: Session,
  clusters: NamedClusters,
  name: string,
  command: string,
): Promise<void> {
  const current = clusters.current();
  if (current === undefined || current.name === name || !clusters.names().includes(name)) return;
  const conflict = `${command} applies to the cluster "${name}", although the current context is ${current.context}`;
  if (!process.stdin.isTTY || !process.stderr.isTTY) return session.warn(conflict);
  if (await ask(`The command ${conflict}. Continue?`)) return;
  const fix = `select the cluster with --name=${current.name ?? 'NAME'}`;
  throw new ClusterError('command-failed', `canceled; the cluster "${name}" is unchanged`, fix);
}
