import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { LocalCluster } from '../cluster.ts';
import { stateFiles } from '../model/state/layout.ts';
import { fakeBackend, ownRecord, quietHost } from '../testing/fake-backend.ts';
import { writeRecord } from '../model/state/cluster-record.ts';

/** Creates two clusters with one mount, which the second has inherited as a fork of release 2.5.0 did. */
async function clustersWithMount({ readOnly = false, authorityOfCopy = 'Y2E=' } = {}) {
  const root = temporaryDirectory('shared-mounts-');
  const mounts = [{ hostPath: path.join(root, 'data'), nodePath: '/data', readOnly }];
  mkdirSync(path.join(root, 'data'));
  const states = new Map<string, 'running' | 'stopped'>();
  const host = quietHost((context) => fakeBackend(context, states));
  const create = async (name: string, authority: string): Promise<LocalCluster> => {
    const cluster = new LocalCluster(path.join(root, name), host);
    await cluster.start({ inherited: { mounts } });
    const connection = `server: https://127.0.0.1:1\ncertificate-authority-data: ${authority}\n`;
    await stateFiles.connection.write(cluster.stateDirectory, connection);
    await cluster.stop();
    await writeRecord(cluster.stateDirectory, { ...ownRecord({ mounts }), migration: 0 });
    return cluster;
  };
  const source = await create('source', 'Y2E=');
  return { source, copy: await create('copy', authorityOfCopy), mounts };
}

test('an old fork does not start with a writable mount of its source, until the user names its mounts', async () => {
  const { copy, mounts } = await clustersWithMount();
  await expect(copy.start()).rejects.toThrow(/is a copy of the one in .*source, and would write to its files/);
  await expect(copy.reset()).rejects.toThrow('is a copy of');
  await copy.start({}, { mounts });
  await expect(copy.start()).resolves.toMatchObject({ spec: { mounts } });
});

test('an old fork starts when its source has been deleted', async () => {
  const { source, copy, mounts } = await clustersWithMount();
  await source.remove();
  await expect(copy.start()).resolves.toMatchObject({ spec: { mounts } });
});

test.each([
  ['a read-only mount', { readOnly: true }],
  ['an unrelated cluster', { authorityOfCopy: 'b3RoZXI=' }],
])('%s is no obstacle', async (_, options) => {
  const { copy, mounts } = await clustersWithMount(options);
  await expect(copy.start()).resolves.toMatchObject({ spec: { mounts } });
});
