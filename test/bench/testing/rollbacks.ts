/** Measures the ways to a clean cluster between two tests. Each test adds a namespace with a second copy of the shop. */
import path from 'node:path';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { namespaces } from '../../../pkg/client/resources.ts';
import { sandboxOf } from '../../../pkg/cluster/model/state/layout.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { definitionManifest, shopManifests } from '../../robustness/rollback/shop.ts';
import { applyManifests, waitForDeployment, waitUntilTrue } from '../../robustness/rollback/tested-cluster.ts';
import { median } from '../../support/median.ts';
import { MeasuredCluster } from '../startup/measured-cluster.ts';
import { UpstreamCluster } from '../startup/upstream/upstream-cluster.ts';

const rounds = 5;
/** The series is measured at this rollback and at its end, each time as the median of this many. */
const seriesReference = 10;

export function report(title: string, text: string): void {
  process.stdout.write(`${title.padEnd(58)} ${text}\n`);
}

async function addShop(client: ApiClient, namespace: string): Promise<void> {
  await applyManifests(client, shopManifests(namespace, { graceSeconds: 1 }));
  await waitForDeployment(client, namespace, 'web');
}

export async function prepareForTests(client: ApiClient): Promise<void> {
  await applyManifests(client, definitionManifest('Widget'));
  await addShop(client, 'shop');
}

/** Runs one test, and returns the milliseconds of the clean-up. */
export async function timeCleanUp(client: ApiClient, cleanUp: () => Promise<unknown>): Promise<number> {
  await addShop(client, 'test');
  return timeOf(cleanUp);
}

export async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

export async function medianOfRounds(count: number, round: () => Promise<number>): Promise<number> {
  const times = [];
  for (let index = 0; index < count; index++) times.push(await round());
  return Math.round(median(times));
}

async function withPreparedCluster<T>(
  checkout: string,
  flags: readonly string[],
  use: (cluster: MeasuredCluster, client: ApiClient) => Promise<T>,
): Promise<T> {
  const cluster = new MeasuredCluster(checkout, 'create', false);
  let client;
  try {
    client = await cluster.create(['--offline', ...flags]);
    await prepareForTests(client);
    return await use(cluster, client);
  } finally {
    client?.close();
    await cluster.close();
  }
}

/** A reset returns to the file that the cluster was created from. */
async function timeReset(cluster: MeasuredCluster): Promise<number> {
  const file = path.join(cluster.directory, 'prepared.tar');
  await cluster.save(file);
  await cluster.delete();
  const client = await cluster.create(['--offline', `--from=${file}`]);
  const reset = () => timeCleanUp(client, () => cluster.run(['reset', 'bench']));
  return medianOfRounds(3, reset).finally(() => client.close());
}

function timeRollback(cluster: MeasuredCluster, client: ApiClient): Promise<number> {
  return timeCleanUp(client, () => cluster.run(['rollback', 'bench']));
}

async function measureVolumes(cluster: MeasuredCluster, client: ApiClient, plainMs: number): Promise<void> {
  const fill = (megabytes: number) => {
    const script = `for n in $(seq ${megabytes}); do dd if=/dev/urandom of=/www/data/$n bs=1M count=1 2>&-; done`;
    return cluster.run(['kubectl', 'exec', '--namespace=shop', 'deployment/web', '--', 'sh', '-c', script]);
  };
  await fill(100);
  await cluster.run(['checkpoint', 'bench', '--restart-pods=false']);
  const changedMs = await medianOfRounds(rounds, () => fill(100).then(() => timeRollback(cluster, client)));
  report('  with a changed volume of 100 MB', `${changedMs - plainMs} ms more`);
  await fill(1024);
  await cluster.run(['checkpoint', 'bench', '--restart-pods=false']);
  const unchangedMs = await medianOfRounds(rounds, () => timeRollback(cluster, client));
  report('  with an unchanged volume of 1 GB', `${unchangedMs - plainMs} ms more`);
}

/** `resetCheckout` is the build whose `reset` the rollback is compared with. */
export async function compareWithReset(flags: readonly string[], resetCheckout: string): Promise<void> {
  const resetMs = await withPreparedCluster(resetCheckout, flags, timeReset);
  report(`${flags.join(' ')}: coxswain reset`, `${resetMs} ms`);
  await withPreparedCluster('.', flags, async (cluster, client) => {
    await cluster.run(['checkpoint', 'bench', '--restart-pods=false']);
    const rollbackMs = await medianOfRounds(2 * rounds, () => timeRollback(cluster, client));
    report('  coxswain rollback', `${rollbackMs} ms, ${(rollbackMs / resetMs).toFixed(2)} of the reset`);
    if (flags.includes('--quick')) await measureVolumes(cluster, client, rollbackMs);
  });
}

export function measureSeries(flags: readonly string[], count: number): Promise<void> {
  return withPreparedCluster('.', flags, async (cluster, client) => {
    await cluster.run(['checkpoint', 'bench']);
    const disks = sandboxOf(path.dirname(cluster.kubeconfig));
    const units = ['ms', 'ms of CPU with its test', 'MB of memory', 'MB of disk'];
    const times: number[] = [];
    const cpuTimes: number[] = [];
    const memories: number[] = [];
    const windows: (readonly number[])[] = [];
    for (let rollback = 1; rollback <= count; rollback++) {
      const cpuSeconds = cluster.meter.cpuSeconds();
      times.push(await timeRollback(cluster, client));
      cpuTimes.push(1000 * (cluster.meter.cpuSeconds() - cpuSeconds));
      memories.push(cluster.meter.programs().reduce((sum, { pssMb }) => sum + pssMb, 0));
      if (rollback !== seriesReference && rollback !== count) continue;
      const diskMb = Number.parseInt(await mustRun('du', ['-sxm', disks]));
      windows.push([...[times, cpuTimes, memories].map((values) => median(values.slice(-seriesReference))), diskMb]);
    }
    const [early = [], late = early] = windows;
    report(`${flags.join(' ')}: rollback ${count} over rollback ${seriesReference}`, '');
    for (const [index, unit] of units.entries()) {
      const before = early[index] ?? 0;
      const after = late[index] ?? 0;
      report(`  ${unit}`, `${after.toFixed(0)} over ${before.toFixed(0)}: ${(after / before).toFixed(2)}`);
    }
  });
}

/** This cluster has no provisioner, so each claim gets a volume that was created for it. */
export function staticVolume(namespace: string, name: string, claim = 'web'): string {
  return `
apiVersion: v1
kind: PersistentVolume
metadata: {name: ${name}}
spec:
  capacity: {storage: 2Gi}
  accessModes: [ReadWriteOnce]
  claimRef: {namespace: ${namespace}, name: ${claim}}
  hostPath: {path: /var/lib/${name}, type: DirectoryOrCreate}`;
}

export async function measureUpstreamDeletion(): Promise<void> {
  const cluster = await UpstreamCluster.prepare(0);
  try {
    const client = await cluster.create();
    await applyManifests(client, staticVolume('shop', 'prepared'));
    await prepareForTests(client);
    const deleteNamespace = async () => {
      await client.delete(namespaces, { name: 'test' });
      const query = { fieldSelector: 'metadata.name=test' };
      await waitUntilTrue(
        'the namespace is gone',
        async () => (await client.list(namespaces, query)).items.length === 0,
      );
    };
    let volumeCount = 0;
    const deletionMs = await medianOfRounds(3, async () => {
      await applyManifests(client, staticVolume('test', `volume-${volumeCount++}`));
      return timeCleanUp(client, deleteNamespace);
    });
    client.close();
    report("upstream's components: deleting the namespace", `${deletionMs} ms`);
  } finally {
    await cluster.close();
  }
}
