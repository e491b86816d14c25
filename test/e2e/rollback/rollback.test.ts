/** Rollbacks of built clusters. SEED selects the first random test, and SEEDS their number on each kind of cluster. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { removeTree } from '../../../pkg/base/files/file-tree.ts';
import { configMaps, namespaces } from '../../../pkg/client/resources.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { deletion, inWebPod } from '../../robustness/rollback/disturbances.ts';
import { IsolationCheck, type OtherSoftware } from '../../robustness/rollback/isolation.ts';
import { shopManifests } from '../../robustness/rollback/shop.ts';
import {
  applyManifests,
  connectToKubeconfig,
  type TestedCluster,
  waitForDeployment,
  waitUntilTrue,
} from '../../robustness/rollback/tested-cluster.ts';
import { databasePod, postgres, postgresScript } from '../../support/host-databases.ts';
import { cli } from '../../support/checkout.ts';

jest.setTimeout(900_000);

const firstSeed = Number(process.env['SEED'] ?? 0);
const seeds = Array.from({ length: Number(process.env['SEEDS'] ?? 22) }, (_, index) => firstSeed + index);

let home: string;
let cluster: TestedCluster;
let check: IsolationCheck;

const environment = () => ({
  XDG_STATE_HOME: home,
  KUBECONFIG: path.join(home, 'config'),
  COXSWAIN_CLUSTER: 'tested',
  COXSWAIN_OFFLINE: '1',
});
const coxswain = (...args: string[]) => mustRun(process.execPath, [cli, ...args], { env: environment() });

function useCluster(
  create: () => Promise<unknown>,
  checkpointFlags: readonly string[],
  install?: () => Promise<OtherSoftware>,
) {
  beforeAll(async () => {
    home = mkdtempSync('/var/tmp/rollback-');
    await create();
    cluster = { coxswain, client: connectToKubeconfig(await coxswain('kubeconfig')) };
    check = new IsolationCheck(cluster, await install?.());
    await check.prepare(checkpointFlags);
  });
  afterAll(async () => {
    await coxswain('delete', '--all', '--force');
    await removeTree(home);
    cluster.client.close();
  });
}

function createKindCluster() {
  const config = path.join(home, 'kind.yaml');
  const nodes = [{ role: 'control-plane' }, { role: 'worker' }];
  writeFileSync(config, JSON.stringify({ apiVersion: 'kind.x-k8s.io/v1alpha4', kind: 'Cluster', nodes }));
  return coxswain('kind', 'create', 'cluster', '--name=tested', `--config=${config}`);
}

describe.each([
  { type: 'quick', create: () => coxswain('create', 'tested', '--quick', '--workers=1') },
  { type: 'kubeadm', create: () => coxswain('create', 'tested', '--workers=2') },
  { type: 'kind', create: createKindCluster },
])('a $type cluster', ({ create }) => {
  useCluster(create, []);

  test.each(seeds)('keeps no trace of random test %i', (seed) => check.runTest(seed));

  test('shows a watch a deletion and a creation for an object that a test has replaced', async () => {
    const { client } = cluster;
    await client.delete(configMaps, { namespace: 'shop', name: 'web' });
    const { metadata } = await client.create(configMaps, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { namespace: 'shop', name: 'web' },
    });
    await coxswain('rollback');
    const query = { namespace: 'shop', resourceVersion: metadata.resourceVersion, timeoutSeconds: 2 };
    const types = [];
    for await (const { type } of client.watch(configMaps, query, { signal: AbortSignal.timeout(60_000) })) {
      if (type !== 'BOOKMARK') types.push(type);
    }
    expect(types).toEqual(['DELETED', 'ADDED']);
  });

  test('runs its controllers after a rollback was killed, and can repeat it', async () => {
    const { client } = cluster;
    await inWebPod('echo test > index.html')(cluster);
    const { metadata } = await client.create(namespaces, {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'marker' },
      spec: {},
    });
    const rollback = spawn(process.execPath, [cli, 'rollback'], { env: { ...process.env, ...environment() } });
    const exited = once(rollback, 'exit');
    const query = { resourceVersion: metadata.resourceVersion };
    for await (const { type } of client.watch(namespaces, query, { signal: AbortSignal.timeout(60_000) })) {
      if (type === 'DELETED') break;
    }
    rollback.kill('SIGKILL');
    expect(await exited).toEqual([null, 'SIGKILL']);
    await applyManifests(client, shopManifests('second'));
    await waitForDeployment(client, 'second', 'web');
    expect(await check.differences()).not.toEqual([]);
    await coxswain('rollback');
    expect(await check.differences()).toEqual([]);
  });

  test('keeps two checkpoints through a stop and a start', async () => {
    const readPage = () => inWebPod('cat index.html')(cluster);
    await inWebPod('echo later > index.html')(cluster);
    await coxswain('checkpoint', '--as=later');
    await coxswain('stop', '--force');
    await coxswain('start');
    await coxswain('rollback');
    expect(await readPage()).toBe('seed\n');
    await coxswain('rollback', '--to=later');
    expect(await readPage()).toBe('later\n');
    await coxswain('checkpoint', '--delete=later');
    await expect(coxswain('rollback', '--to=later')).rejects.toThrow('has no checkpoint named "later"');
  });

  test('changes nothing after a node was deleted', async () => {
    await coxswain('kubectl', 'create', 'configmap', 'new');
    const nodeNames = await coxswain('kubectl', 'get', 'nodes', '--output=name');
    await coxswain('kubectl', 'delete', ...nodeNames.trim().split('\n').slice(-1));
    await expect(coxswain('rollback')).rejects.toThrow('has been deleted or has joined again');
    expect(await coxswain('kubectl', 'get', 'configmaps', '--output=name')).toContain('configmap/new');
  });
});

describe('a checkpoint that keeps pods running', () => {
  useCluster(() => coxswain('create', 'tested', '--quick', '--workers=1'), ['--restart-pods=false']);

  test.each(seeds)('keeps no trace of random test %i', (seed) => check.runTest(seed));
});

describe('PostgreSQL', () => {
  const sql = (query: string) =>
    coxswain('kubectl', 'exec', 'postgres', '--', `${postgres}/psql`, '-h', '127.0.0.1', '-Atc', query, 'postgres');

  async function installPostgres(): Promise<OtherSoftware> {
    // It accepts connections before it has replayed its log.
    const probe = { exec: { command: [`${postgres}/pg_isready`, '-h', '127.0.0.1'] }, timeoutSeconds: 10 };
    const [claim, pod] = databasePod('postgres', postgresScript, probe);
    await cluster.client.raw('POST', '/api/v1/namespaces/default/persistentvolumeclaims', claim);
    const url = '/api/v1/namespaces/default/pods';
    await cluster.client.raw('POST', url, pod);
    await waitUntilTrue('PostgreSQL runs', () => sql('create table orders as select generate_series(1, 50000) as id'));
    await sql('create table users (id serial); insert into users select from generate_series(1, 3)');
    return {
      disturbances: {
        'insert rows': () => sql('insert into orders select generate_series(1, 50000)'),
        'delete rows and write them out': () => sql('delete from orders where id % 2 = 0; checkpoint'),
        'drop the table': () => sql('drop table orders'),
        'delete the database pod': deletion(`${url}/postgres`),
      },
      observe: async () => ({ orders: await sql('select count(*), sum(id) from orders') }),
    };
  }

  useCluster(() => coxswain('create', 'tested', '--quick', '--mount=/usr:/host-usr:ro'), [], installPostgres);

  test('starts without a recovery, which would skip IDs', async () => {
    const addUser = () => sql('with added as (insert into users default values returning id) select id from added');
    expect(await addUser()).toBe('4\n');
    await coxswain('rollback');
    expect(await addUser()).toBe('4\n');
    await coxswain('rollback');
  });

  test.each(seeds)('has the rows of the checkpoint after random test %i', (seed) => check.runTest(seed));
});
