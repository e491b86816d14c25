import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { TestCluster } from '../../support/test-cluster.ts';

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Holds the ID of the program's process group, on the node. */
const groupFile = '/run/conformance.pid';

/**
 * Runs a program on a node with its output on the terminal, and returns its exit code. If this process is interrupted
 * meanwhile, the program and its children get SIGTERM, so that they write their results. A second interruption ends
 * this process, which deletes the cluster.
 */
export async function runOnNode(cluster: TestCluster, node: string, command: readonly string[]): Promise<number> {
  const stopListening = (): void => {
    for (const signal of signals) process.off(signal, interrupt);
  };
  const interrupt = (): void => {
    stopListening();
    process.stderr.write('Interrupted; waiting for the run to stop. Interrupt again to delete the cluster now.\n');
    // This fails if the program has just exited.
    cluster.coxswain(['shell', node, '--', 'bash', '-c', `kill -TERM -- -$(cat ${groupFile})`]).catch(() => undefined);
  };
  for (const signal of signals) process.on(signal, interrupt);

  const inOwnGroup = ['setsid', '--wait', 'sh', '-c', `echo $$ > ${groupFile} && exec "$@"`, 'sh'];
  const [program, ...args] = cluster.command(['shell', node, '--', ...inOwnGroup, ...command]);
  // Otherwise Ctrl+C would end "coxswain shell" before the program on the node has stopped.
  const shell = spawn(program, args, { detached: true, stdio: ['ignore', 'inherit', 'inherit'] });
  const [code] = (await once(shell, 'exit').finally(stopListening)) as [number | null];
  return code ?? 1;
}
