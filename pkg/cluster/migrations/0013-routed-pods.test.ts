import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { migrateDisks } from './run-migrations.ts';

const config = (type: string, dataDir: string): object => ({ plugins: [{ type, bridge: 'cni0', ipam: { dataDir } }] });

test.each([
  ['10-coxswain.conflist', '/run/cni-ipam', 'ptp'],
  ['10-kindnet.conflist', '/proc/1/root/run/cni-ipam', 'ptp'],
  ['00-multus.conf', '/proc/1/root/run/cni-ipam', 'ptp'],
  ['10-own.conflist', '/run/cni-ipam-state', 'bridge'],
])('after the migration, a node that has %s with addresses in %s uses %s', async (name, dataDir, type) => {
  const nodes = temporaryDirectory('cni-');
  const directory = path.join(nodes, 'm-k8s/etc/upper/cni/net.d');
  mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(directory, name), JSON.stringify(config('bridge', dataDir), null, 2));
  await migrateDisks(nodes);
  const [first = ''] = readdirSync(directory).sort();
  expect(JSON.parse(readFileSync(path.join(directory, first), 'utf8'))).toEqual(config(type, dataDir));
});
