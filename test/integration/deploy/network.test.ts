import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

const config = (type: string, dataDir: string): object => ({ plugins: [{ type, bridge: 'cni0', ipam: { dataDir } }] });

test.each([
  ['10-coxswain.conflist', '/run/cni-ipam', 'ptp'],
  ['10-kindnet.conflist', '/proc/1/root/run/cni-ipam', 'ptp'],
  ['00-multus.conf', '/proc/1/root/run/cni-ipam', 'ptp'],
  ['10-own.conflist', '/run/cni-ipam-state', 'bridge'],
])('after a boot, a node that has %s with addresses in %s uses %s', (name, dataDir, type) => {
  const directory = temporaryDirectory('cni-');
  writeFileSync(path.join(directory, name), JSON.stringify(config('bridge', dataDir), null, 2));
  execFileSync('bash', [
    '-ec',
    '. "$0"; convert_bridge_config "$1"',
    path.join(__dirname, '../../../deploy/node/network.sh'),
    directory,
  ]);
  const [first = ''] = readdirSync(directory).sort();
  expect(JSON.parse(readFileSync(path.join(directory, first), 'utf8'))).toEqual(config(type, dataDir));
});
