/** The measurements of one round. */
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { deleteApp, deployApp, kubectl, waitForApp } from './app.ts';
import type { Contender } from './contender.ts';
import type { MeasuredCluster } from './measured-cluster.ts';
import { startedTasks } from './meter.ts';
import { type Figures, print, printPrograms, printRequests } from './report.ts';

export interface Round {
  /** The flags for a new cluster. */
  readonly flags: readonly string[];
  /** Only the first round prints details, and measures the idle cluster. */
  readonly isFirst: boolean;
  readonly measuresIdle: boolean;
}

const secondsSince = (startMs: number): number => (performance.now() - startMs) / 1000;

async function measureIdle({ meter }: Contender, client: ApiClient): Promise<Figures> {
  await deleteApp(client);
  print('Waiting for a minute and a half, while the cluster is idle.');
  // The Gateway API is installed, and compilation and garbage collection end, within the first minute.
  await delay(60_000);
  const secondsBefore = meter.cpuSeconds();
  const startMs = performance.now();
  await delay(30_000);
  const percent = (100 * (meter.cpuSeconds() - secondsBefore)) / secondsSince(startMs);
  const programs = meter.programs();
  printPrograms(programs);
  const megabytes = programs.reduce((sum, { pssMb }) => sum + pssMb, 0);
  return { 'idle: memory of everything, MB': megabytes, 'idle: CPU, % of one core': percent };
}

/** Creates a cluster, and runs the application in it. `whileAppRuns` is called after the startup has been measured. */
export async function measureCreation(
  cluster: Contender,
  { flags, isFirst, measuresIdle }: Round,
  whileAppRuns?: () => Promise<void>,
): Promise<Figures> {
  const tasksBefore = startedTasks();
  const startMs = performance.now();
  const client = await cluster.create(flags);
  try {
    const returnSeconds = secondsSince(startMs);
    await deployApp(client);
    await waitForApp(client, cluster.kubeconfig);
    const figures = {
      'command returns, s': returnSeconds,
      'app responds, s': secondsSince(startMs),
      'CPU time, s': cluster.meter.cpuSeconds(),
      'processes and threads started': startedTasks() - tasksBefore,
    };
    if (isFirst) printPrograms(cluster.meter.programs());
    // Reading the metrics makes the API server sample its event loop for minutes, which an idle cluster would show.
    if (isFirst && !measuresIdle) printRequests(await kubectl(cluster.kubeconfig, 'get', '--raw=/metrics'));
    await whileAppRuns?.();
    return isFirst && measuresIdle ? { ...figures, ...(await measureIdle(cluster, client)) } : figures;
  } finally {
    client.close();
  }
}

/** Also saves the cluster with its application, and restores it with `restoreFlags`. */
export async function measureCreationAndRestore(
  cluster: MeasuredCluster,
  round: Round,
  restoreFlags: readonly string[],
): Promise<Figures> {
  const file = path.join(cluster.directory, 'bench.tar');
  const figures = await measureCreation(cluster, round, () => cluster.save(file));
  await cluster.delete();
  const startMs = performance.now();
  const client = await cluster.create([`--from=${file}`, ...restoreFlags]);
  await waitForApp(client, cluster.kubeconfig).finally(() => client.close());
  return {
    ...figures,
    'restore: app responds, s': secondsSince(startMs),
    'restore: CPU time, s': cluster.meter.cpuSeconds(),
  };
}

/** Measures from the archives to ready nodes. */
export async function measureInstallation(cluster: MeasuredCluster, flags: readonly string[]): Promise<Figures> {
  const startMs = performance.now();
  const megabytes = await cluster.install();
  const installed = secondsSince(startMs);
  (await cluster.create(flags)).close();
  return {
    'archives, MB': megabytes,
    'npm returns, s': installed,
    'nodes are ready, s': secondsSince(startMs),
    'disk space, MB': await cluster.diskSpace(),
  };
}
