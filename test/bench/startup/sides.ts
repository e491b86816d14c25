/** Prepares the cluster of a checkout, for root or for an ordinary user. */
import { MeasuredCluster, type StartCommand } from './measured-cluster.ts';
import { RootlessCluster } from './rootless-cluster.ts';

const modes = ['root', 'rootless'] as const;
export type Mode = (typeof modes)[number];

export function selectedModes(): readonly Mode[] {
  return (process.env['MODES'] ?? 'root').split(/[ ,]+/).map((name) => {
    const mode = modes.find((known) => known === name);
    if (mode === undefined) throw new Error('MODES must list "root", "rootless" or both');
    return mode;
  });
}

/** Calls `use`, which creates the cluster, and deletes the cluster afterwards. */
export async function onNewCluster<T>(cluster: MeasuredCluster, use: () => Promise<T>): Promise<T> {
  const result = await use();
  await cluster.delete();
  return result;
}

/** Builds the nodes, and runs a first cluster, which prepares what a user's later ones share. The caller closes it. */
export async function prepareCluster(checkout: string, mode: Mode, command: StartCommand): Promise<MeasuredCluster> {
  const cluster =
    mode === 'root' ? new MeasuredCluster(checkout, command, false) : await RootlessCluster.open(checkout, command);
  try {
    await cluster.warmCache();
    await onNewCluster(cluster, async () => {
      const client = await cluster.create(command === 'kind' ? [] : ['--quick', '--workers=0', '--offline']);
      client.close();
    });
    return cluster;
  } catch (err) {
    await cluster.close();
    throw err;
  }
}
