import assert from 'node:assert/strict';
import { type Cluster, eventually, step } from '../cluster.ts';
import { defineProject } from '../project.ts';
import { runInSeveralOrders, type Tests } from '../test-orders.ts';

const version = '1.30.0';
const database = 'clusters.postgresql.cnpg.io/db';
const instances = ['db-1', 'db-2', 'db-3'];

const manifest = `
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: db}
spec:
  instances: ${instances.length}
  imageName: ghcr.io/cloudnative-pg/postgresql:17-minimal-trixie
  storage: {size: 1Gi}
  postgresql:
    synchronous: {method: any, number: 1}
  bootstrap:
    initdb:
      postInitApplicationSQL:
        - CREATE TABLE steps (position serial, name text UNIQUE)
        - ALTER TABLE steps OWNER TO app
`;

function psql(cluster: Cluster, pod: string, target: string, sql: string): Promise<string> {
  return cluster.kubectl('exec', pod, '--container=postgres', '--', 'psql', target, '-At', `--command=${sql}`);
}

async function readPrimaryUri(cluster: Cluster): Promise<string> {
  return Buffer.from(await cluster.field('default', 'secret/db-app', '.data.uri'), 'base64').toString();
}

/** Inserts the last of the rows through the primary's Service, and waits until each instance has exactly these rows. */
async function writeAndCheck(cluster: Cluster, ...rows: readonly string[]): Promise<void> {
  const uri = await readPrimaryUri(cluster);
  const insert = `INSERT INTO steps (name) VALUES ('${rows.at(-1)}') ON CONFLICT DO NOTHING`;
  await eventually('the primary to accept a write', () => psql(cluster, 'service/db-r', uri, insert));
  for (const pod of instances)
    await eventually(`${pod} to have the rows ${rows.join(', ')}`, async () => {
      const found = await psql(cluster, pod, 'app', 'SELECT name FROM steps ORDER BY position');
      assert.deepEqual(found.trim().split('\n'), rows);
      return true;
    });
  await cluster.waitFor('default', `jsonpath={.status.readyInstances}=${instances.length}`, database);
}

/** Each test expects the new database, and retries no request. */
function databaseTests(cluster: Cluster, uri: string): Tests {
  const query = async (sql: string): Promise<string> => (await psql(cluster, 'db-2', uri, sql)).trim();
  const selectRows = 'SELECT name FROM steps ORDER BY position';
  const patch = (spec: object): Promise<string> =>
    cluster.kubectl('patch', database, '--type=merge', `--patch=${JSON.stringify({ spec })}`);
  return {
    'a replica confirms a write': async () => {
      await query("INSERT INTO steps (name) VALUES ('test')");
      assert.equal(await query(selectRows), 'created\ntest');
    },
    'a table of all instances is dropped': async () => {
      for (const pod of instances) assert.equal((await psql(cluster, pod, 'app', selectRows)).trim(), 'created');
      await query('DROP TABLE steps');
    },
    'the webhook rejects a smaller volume, and the database is deleted': async () => {
      await assert.rejects(patch({ storage: { size: '500Mi' } }), /shrink/);
      await cluster.kubectl('delete', database);
    },
    'the operator fails over': async () => {
      assert.equal(await cluster.field('default', database, '.status.currentPrimary'), 'db-1');
      await cluster.kubectl('delete', 'pod', 'db-1', '--grace-period=1');
      await cluster.waitFor('default', 'jsonpath={.status.timelineID}=2', database);
    },
  };
}

export const cloudNativePg = defineProject({
  name: 'cloudnative-pg',
  version,
  manifests: {
    'cnpg.yaml': `https://github.com/cloudnative-pg/cloudnative-pg/releases/download/v${version}/cnpg-${version}.yaml`,
  },
  createFlags: ['--workers=0'],
  async scenario(cluster, files) {
    step('install the operator, and create three instances');
    await cluster.kubectl('apply', '--server-side', `--filename=${files['cnpg.yaml']}`);
    await cluster.rolledOut('cnpg-system');
    await eventually('the webhook to admit the database', () => cluster.apply(manifest));
    await cluster.waitFor('default', 'condition=Ready', database);
    await writeAndCheck(cluster, 'created');
    await runInSeveralOrders(cluster, databaseTests(cluster, await readPrimaryUri(cluster)));

    step('delete the primary, and fail over');
    const primary = () => cluster.field('default', database, '.status.currentPrimary');
    const first = await primary();
    await cluster.kubectl('delete', 'pod', first, '--grace-period=1');
    await eventually('another primary', async () => (await primary()) !== first);
    await writeAndCheck(cluster, 'created', 'failover');

    step('stop and start the cluster');
    await cluster.coxswain('stop');
    await cluster.coxswain('start');
    await writeAndCheck(cluster, 'created', 'failover', 'restart');

    step('save and fork the cluster, and write different rows to the fork and the original');
    const snapshot = cluster.temporaryFile('snapshot.tar');
    await cluster.coxswain('save', snapshot);
    await cluster.coxswain('fork', 'forked');
    await writeAndCheck(cluster.named('forked'), 'created', 'failover', 'restart', 'fork');
    await cluster.named('forked').coxswain('delete');
    await writeAndCheck(cluster, 'created', 'failover', 'restart', 'original');

    step('restore the snapshot, which has neither row');
    await cluster.coxswain('stop', '--force');
    await cluster.named('restored').create(`--from=${snapshot}`);
    await writeAndCheck(cluster.named('restored'), 'created', 'failover', 'restart', 'restore');
  },
});
