import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

export const repository = path.resolve(__dirname, '../..');
export const cli = path.join(repository, 'dist/coxswain/start.cjs');
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export class CommandError extends Error {
  override readonly name = 'CommandError';
}

export interface TemporaryCluster {
  readonly stateDirectory: string;
  /** The environment in which `coxswain` and kubectl find this cluster. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Runs a `coxswain` command for this cluster, with its output on the terminal. Returns the exit code. */
  tryRun(...args: readonly string[]): Promise<number>;
  /** The same, but throws CommandError if the command fails. */
  run(...args: readonly string[]): Promise<void>;
  /**
   * Runs a program on a node, and returns its exit code. If this process is interrupted meanwhile, the program and its
   * children get SIGTERM, and the cluster stays until they exit. A second interruption deletes the cluster at once.
   */
  runOnNode(node: string, command: readonly string[]): Promise<number>;
}

/** Waits for the end of its input, which comes even if the process that started it is killed. */
const cleanupScript = `cat > /dev/null
# An interrupted "create" holds the cluster's lock while it rolls back.
for attempt in 1 2 3 4 5 6; do "$0" "$1" delete --all && exec rm -rf "$XDG_STATE_HOME"; sleep 10; done
exit 1`;

/** Holds the ID of the process group of `runOnNode`, on the node. */
const groupFile = '/run/temporary-cluster.pid';

/**
 * Creates a cluster with the flags of `coxswain create`, calls `use`, and deletes the cluster however this process
 * ends. The user's clusters and kubeconfig are not touched.
 */
export async function withTemporaryCluster<T>(
  name: string,
  flags: readonly string[],
  use: (cluster: TemporaryCluster) => Promise<T>,
): Promise<T> {
  // Node disks need a real file system, and /tmp is often in memory.
  const home = mkdtempSync(path.join(process.env['TMPDIR'] === undefined ? '/var/tmp' : tmpdir(), `coxswain-${name}-`));
  const env = { ...process.env, XDG_STATE_HOME: home, KUBECONFIG: path.join(home, 'config'), COXSWAIN_CLUSTER: name };
  const cleanup = spawn('sh', ['-c', cleanupScript, process.execPath, cli], {
    env,
    detached: true,
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  const cleaned = once(cleanup, 'exit');
  const commands = new AbortController();
  const remove = async (): Promise<void> => {
    commands.abort();
    cleanup.stdin.end();
    const [code] = await cleaned;
    if (code !== 0) throw new CommandError(`failed to delete the cluster in ${home}`);
  };
  let busyNode: string | undefined;
  const interrupt = (): void => {
    if (busyNode === undefined) {
      for (const signal of signals) process.off(signal, interrupt);
      process.stderr.write('Interrupted; deleting the cluster\n');
      void remove().finally(() => process.exit(130));
      return;
    }
    process.stderr.write('Interrupted; waiting for the run to stop. Interrupt again to delete the cluster now.\n');
    // This rejects only after a second interruption.
    tryRun('shell', busyNode, '--', 'bash', '-c', `kill -TERM -- -$(cat ${groupFile})`).catch(() => undefined);
    busyNode = undefined;
  };
  for (const signal of signals) process.on(signal, interrupt);

  const tryRun = async (...args: readonly string[]): Promise<number> => {
    const child = spawn(process.execPath, [cli, ...args], {
      env,
      // Ctrl+C would end "coxswain shell" before the program on the node has stopped.
      detached: args[0] === 'shell',
      signal: commands.signal,
      stdio: ['ignore', 'inherit', 'inherit'],
    });
    const [code] = (await once(child, 'exit')) as [number | null];
    return code ?? 1;
  };
  const run = async (...args: readonly string[]): Promise<void> => {
    const code = await tryRun(...args);
    if (code !== 0) throw new CommandError(`"coxswain ${args[0]}" exited with code ${code}`);
  };
  const runOnNode = async (node: string, command: readonly string[]): Promise<number> => {
    const inOwnGroup = ['setsid', '--wait', 'sh', '-c', `echo $$ > ${groupFile} && exec "$@"`, 'sh'];
    busyNode = node;
    try {
      return await tryRun('shell', node, '--', ...inOwnGroup, ...command);
    } finally {
      busyNode = undefined;
    }
  };
  try {
    await run('create', name, '--driver=namespaces', ...flags);
    return await use({ stateDirectory: path.join(home, 'coxswain/clusters', name), env, tryRun, run, runOnNode });
  } finally {
    await remove();
  }
}
