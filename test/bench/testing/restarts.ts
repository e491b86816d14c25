/** Measures rollbacks that restart pods. Each time is that of the whole command. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { claimDirectoriesRoot } from '../../../pkg/api/claim-directories.ts';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { provideShopInputs, shopPaths } from '../../e2e/shop/shop-inputs.ts';
import { applyManifests } from '../../robustness/rollback/tested-cluster.ts';
import { MeasuredCluster } from '../startup/measured-cluster.ts';
import { medianOfRounds, report, timeOf } from './rollbacks.ts';
import { installShop, timeUpstreamReinstall } from './shop-release.ts';

const rounds = Number(process.env['BENCH_RUNS'] ?? 0) || 5;
/** Stands for a test. Work that a rollback leaves for later ends during this pause. */
const pauseMs = 1_000;

/** Runs the programs without the kubelet. */
const programsPod = `
apiVersion: v1
kind: Pod
metadata: {namespace: default, name: programs}
spec:
  hostAliases: [{ip: 127.0.0.1, hostnames: [postgres, redis]}]
  containers: [{name: shop, image: 'shop:test', command: [sleep, 1d], volumeMounts: [{name: data, mountPath: /data}]}]
  volumes: [{name: data, emptyDir: {}}]`;

/** The volume gets 200 directories of 1,000 files. */
const filesPod = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {namespace: default, name: files}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {namespace: default, name: files}
spec:
  containers: [{name: web, image: nginx, volumeMounts: [{name: files, mountPath: /files}]}]
  volumes: [{name: files, persistentVolumeClaim: {claimName: files}}]`;
const fillVolume =
  'for d in $(seq 200); do mkdir /files/$d; for f in $(seq 1000); do echo $f > /files/$d/$f; done; done';

async function withCluster<T>(flags: string, use: (cluster: MeasuredCluster, client: ApiClient) => Promise<T>) {
  const cluster = new MeasuredCluster('.', 'create', false);
  try {
    const client = await cluster.create(['--offline', ...flags.split(' '), `--api-port=${await freePort()}`]);
    return await use(cluster, client).finally(() => client.close());
  } finally {
    await cluster.close();
  }
}

function kubectl(cluster: MeasuredCluster, args: string, input = ''): Promise<string> {
  const command = cluster.command(['kubectl', `--kubeconfig=${cluster.kubeconfig}`, ...args.split(' ')]);
  return mustRun('env', command, { input });
}

async function timeRollbacks(cluster: MeasuredCluster, runTest?: () => Promise<unknown>): Promise<number> {
  await cluster.run(['checkpoint', 'bench']);
  return medianOfRounds(rounds, async () => {
    await delay(pauseMs);
    await runTest?.();
    return timeOf(() => cluster.run(['rollback', 'bench']));
  });
}

async function addNginx(cluster: MeasuredCluster, replicas = 1): Promise<void> {
  await kubectl(cluster, `create deployment web --image=nginx --replicas=${replicas}`);
  await kubectl(cluster, 'rollout status deployment/web');
}

async function timeShop(cluster: MeasuredCluster, client: ApiClient, ...values: string[]): Promise<number> {
  await provideShopInputs();
  await cluster.run(['load', path.resolve(shopPaths.image)], { COXSWAIN_CLUSTER: 'bench' });
  await installShop(cluster.kubeconfig, ...values);
  const orders = '/api/v1/namespaces/default/services/web:80/proxy/orders';
  return timeRollbacks(cluster, () => client.raw('POST', orders, { product: 'tea' }));
}

function measureNginx(): Promise<void> {
  return withCluster('--quick', async (cluster) => {
    await addNginx(cluster);
    report('rollback: nginx', `${await timeRollbacks(cluster)} ms`);
    const deletedMs = await timeRollbacks(cluster, () => kubectl(cluster, 'delete deployment web'));
    report("  after the README's test has deleted it", `${deletedMs} ms`);
  });
}

function measureDatabase(): Promise<void> {
  return withCluster('--quick', async (cluster, client) => {
    const rollbackMs = await timeShop(cluster, client, 'store.enabled=false', 'operator.enabled=false');
    await applyManifests(client, programsPod);
    await kubectl(cluster, 'wait pod/programs --for=condition=Ready');
    const script = readFileSync(path.join(import.meta.dirname, 'time-programs.py'), 'utf8');
    const timePrograms = async () => Number(await kubectl(cluster, 'exec -i programs -- python3 -', script));
    // The first start creates the database.
    await timePrograms();
    const programsMs = await medianOfRounds(rounds, timePrograms);
    report(
      'rollback: application, PostgreSQL and Redis',
      `${rollbackMs} ms, ${rollbackMs - programsMs} ms more than the programs`,
    );
  });
}

async function measureChart(): Promise<void> {
  const rollbackMs = await withCluster('--quick', timeShop);
  report('rollback: the whole chart', `${rollbackMs} ms`);
  if (process.env['BASELINE'] !== 'upstream') return;
  const upstreamMs = await timeUpstreamReinstall();
  const ratio = (rollbackMs / upstreamMs).toFixed(2);
  report(
    "  deleting and installing it on upstream's components",
    `${upstreamMs} ms; the rollback takes ${ratio} of it`,
  );
}

async function measureUndeclaredPort(): Promise<void> {
  const timeWith = (value: string) =>
    withCluster('--quick --fast-timers', (cluster, client) => timeShop(cluster, client, value));
  const declaredMs = await timeWith('postgres.containerPort=5432');
  const undeclaredMs = await timeWith('postgres.containerPort=null');
  const ratio = (undeclaredMs / declaredMs).toFixed(2);
  report("rollback: the chart without its database's port", `${undeclaredMs} ms over ${declaredMs} ms: ${ratio}`);
}

function measureFiles(): Promise<void> {
  return withCluster('--quick', async (cluster, client) => {
    await applyManifests(client, filesPod);
    await kubectl(cluster, 'wait pod/files --for=condition=Ready');
    const changeFile = () => kubectl(cluster, 'exec -i files -- sh', 'mkdir -p /files/1; echo changed > /files/1/1');
    const emptyMs = await timeRollbacks(cluster, changeFile);
    await kubectl(cluster, 'exec -i files -- sh', fillVolume);
    const fullMs = await timeRollbacks(cluster, changeFile);
    report(
      'rollback: nginx and 200,000 files, of which one has changed',
      `${fullMs - emptyMs} ms more than ${emptyMs} ms`,
    );
    const timeOnNode = (...command: string[]) =>
      medianOfRounds(rounds, () => timeOf(() => cluster.run(['shell', '--name=bench', '--', ...command])));
    const shellMs = await timeOnNode('true');
    const namesMs = await timeOnNode('find', claimDirectoriesRoot, '-name', 'none');
    const timesMs = await timeOnNode('find', claimDirectoriesRoot, '-cmin', '+1000');
    report('  find, by name and by time of change', `${namesMs - shellMs} ms and ${timesMs - shellMs} ms`);
  });
}

function measurePods(): Promise<void> {
  return withCluster('--quick', async (cluster) => {
    const cpuMsOf = async (work: () => Promise<unknown>) => {
      await delay(pauseMs);
      const secondsBefore = cluster.meter.cpuSeconds();
      await work();
      await delay(pauseMs);
      return 1000 * (cluster.meter.cpuSeconds() - secondsBefore);
    };
    const rollBack = () => cluster.run(['rollback', 'bench']);
    await cluster.run(['checkpoint', 'bench']);
    const creationMs = await medianOfRounds(Math.min(rounds, 3), async () => {
      await rollBack();
      return cpuMsOf(() => addNginx(cluster, 30));
    });
    await cluster.run(['checkpoint', 'bench']);
    const rollbackMs = await medianOfRounds(Math.min(rounds, 3), () => cpuMsOf(rollBack));
    const ratio = (rollbackMs / creationMs).toFixed(2);
    report('rollback: 30 pods', `${rollbackMs} ms of the node's CPU, ${ratio} of creating them`);
  });
}

/** Returns a CRD of 30 kB. Ten of them share a group. */
function definition(index: number): object {
  const group = `group${Math.floor(index / 10)}.example.com`;
  const field = { type: 'string', description: 'word '.repeat(30) };
  const properties = Object.fromEntries(Array.from({ length: 150 }, (_, number) => [`field${number}`, field]));
  const schema = { openAPIV3Schema: { type: 'object', properties } };
  const names = { kind: `Kind${index}`, plural: `kind${index}s` };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${names.plural}.${group}` },
    spec: { group, names, scope: 'Namespaced', versions: [{ name: 'v1', served: true, storage: true, schema }] },
  };
}

async function measureDefinitions(): Promise<void> {
  for (const flag of ['--quick', '--workers=0']) {
    await withCluster(flag, async (cluster, client) => {
      await addNginx(cluster);
      const plainMs = await timeRollbacks(cluster);
      for (let index = 0; index < 100; index++) {
        await client.raw('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition(index));
      }
      await kubectl(cluster, 'wait crd/kind99s.group9.example.com --for=condition=Established');
      const extraMs = (await timeRollbacks(cluster)) - plainMs;
      report(`rollback: nginx and 100 CRDs, with ${flag}`, `${extraMs} ms more than ${plainMs} ms`);
    });
  }
}

const measurements = new Map([
  ['nginx', measureNginx],
  ['database', measureDatabase],
  ['chart', measureChart],
  ['port', measureUndeclaredPort],
  ['files', measureFiles],
  ['pods', measurePods],
  ['crds', measureDefinitions],
]);

export async function measureRestarts(names: readonly string[] = [...measurements.keys()]): Promise<void> {
  const unknown = names.find((name) => !measurements.has(name));
  if (unknown !== undefined) throw new Error(`ONLY has "${unknown}"; use ${[...measurements.keys()].join(', ')}`);
  for (const name of names) await measurements.get(name)?.();
}
