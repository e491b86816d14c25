/**
 * Measures how long a cluster and an application in it take to start, both new and from a saved file, and what the idle
 * cluster uses. Needs root. CHECKOUT names another built checkout, which is measured in turn with this one.
 */
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage } from '../../../pkg/base/errors.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { deleteApp, deployApp, kubectl, waitForApp } from './app.ts';
import { createCommands, MeasuredCluster, type StartCommand } from './measured-cluster.ts';
import { type Figures, print, printFigures, printPrograms, printRequests } from './report.ts';

const { CHECKOUT, COMMAND = 'create', FLAGS = '', PORT, QUICK, ALL_IN_ONE, IDLE, BENCH_ROUNDS = '1' } = process.env;
const usesArchives = process.env['ARCHIVES'] === '1';
const hasEmptyCache = usesArchives || process.env['EMPTY_CACHE'] === '1';
/** The kind command of release 2.1.0 cannot restore a cluster. */
const isSaved = COMMAND !== 'kind';

const portFlags = PORT === undefined ? [] : [`--api-port=${PORT}`];
/** A saved file determines the cluster's type, so only a new cluster gets these. */
const typeFlags = [
  ...(ALL_IN_ONE === undefined ? [] : ['--all-in-one']),
  ...(QUICK === undefined ? [] : ['--quick', '--workers=2']),
  ...(FLAGS.match(/\S+/g) ?? []),
];

const secondsSince = (startMs: number): number => (performance.now() - startMs) / 1000;

async function measureIdle({ meter }: MeasuredCluster, client: ApiClient): Promise<Figures> {
  await deleteApp(client);
  print('Waiting for a minute and a half, while the cluster is idle.');
  // The Gateway API is installed, and compilation and garbage collection end, within the first minute.
  await delay(60_000);
  const [before, startMs] = [meter.cpuSeconds(), performance.now()];
  await delay(30_000);
  const percent = (100 * (meter.cpuSeconds() - before)) / secondsSince(startMs);
  const programs = meter.programs();
  printPrograms(programs);
  const megabytes = programs.reduce((sum, { pssMb }) => sum + pssMb, 0);
  return { 'idle: memory of everything, MB': megabytes, 'idle: CPU, % of one core': percent };
}

async function measureRestore(cluster: MeasuredCluster, file: string): Promise<Figures> {
  const startMs = performance.now();
  const client = await cluster.create([`--from=${file}`, ...portFlags]);
  await waitForApp(client, cluster.kubeconfig).finally(() => client.close());
  return { 'restore: app responds, s': secondsSince(startMs), 'restore: CPU time, s': cluster.meter.cpuSeconds() };
}

/** Measures from the archives to ready nodes. */
async function measureInstallation(cluster: MeasuredCluster): Promise<Figures> {
  const startMs = performance.now();
  const megabytes = await cluster.install();
  const installed = secondsSince(startMs);
  (await cluster.create([...typeFlags, ...portFlags])).close();
  return {
    'archives, MB': megabytes,
    'npm returns, s': installed,
    'nodes are ready, s': secondsSince(startMs),
    'disk space, MB': await cluster.diskSpace(),
  };
}

async function measureRound(cluster: MeasuredCluster, isFirst: boolean): Promise<Figures> {
  const file = path.join(cluster.directory, 'bench.tar');
  const startMs = performance.now();
  const client = await cluster.create([...typeFlags, ...portFlags]);
  let figures: Figures = { 'command returns, s': secondsSince(startMs) };
  try {
    await deployApp(client);
    await waitForApp(client, cluster.kubeconfig);
    figures = { ...figures, 'app responds, s': secondsSince(startMs), 'CPU time, s': cluster.meter.cpuSeconds() };
    if (isFirst) printPrograms(cluster.meter.programs());
    // Reading the metrics makes the API server sample its event loop for minutes, which an idle cluster would show.
    if (isFirst && IDLE === '0') printRequests(await kubectl(cluster.kubeconfig, 'get', '--raw=/metrics'));
    if (isSaved) await cluster.save(file);
    if (isFirst && IDLE !== '0') figures = { ...figures, ...(await measureIdle(cluster, client)) };
  } finally {
    client.close();
  }
  await cluster.delete();
  return isSaved ? { ...figures, ...(await measureRestore(cluster, file)) } : figures;
}

async function main(): Promise<void> {
  if (!(COMMAND in createCommands)) throw new Error('COMMAND must be "create", "kind" or "up"');
  const checkouts = ['.', ...(CHECKOUT === undefined ? [] : [CHECKOUT])];
  const results = new Map(checkouts.map((checkout): [string, Figures[]] => [checkout, []]));
  for (let round = 1; round <= Number(BENCH_ROUNDS); round++)
    for (const [checkout, rounds] of results) {
      print(`\nRound ${round} of ${checkout}`);
      const cluster = new MeasuredCluster(checkout, COMMAND as StartCommand, hasEmptyCache);
      try {
        if (!hasEmptyCache) await cluster.warmCache();
        rounds.push(await (usesArchives ? measureInstallation(cluster) : measureRound(cluster, round === 1)));
      } finally {
        await cluster.close();
      }
    }
  printFigures(results);
}

main().catch((err: unknown) => {
  process.stderr.write(`${errorMessage(err)}\n`);
  process.exit(1);
});
