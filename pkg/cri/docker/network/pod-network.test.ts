import { existsSync, lstatSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { PodNetwork } from './pod-network.ts';

const directory = temporaryDirectory('pod-network-');

const calls = path.join(directory, 'calls');
writeFileSync(path.join(directory, 'fixture'), `#!/bin/sh\necho "$CNI_COMMAND $CNI_CONTAINERID" >> ${calls}\n`, {
  mode: 0o755,
});
const network = (cacheDirectory: string): PodNetwork =>
  new PodNetwork({ configDirectory: directory, pluginDirectories: [directory], cacheDirectory });

function writeResult(containerId: string): string {
  const config = { cniVersion: '1.0.0', name: 'pods', plugins: [{ type: 'fixture' }] };
  const file = path.join(directory, `pods-${containerId}-eth0`);
  const result = { ips: [{ address: '10.1.0.7/24' }] };
  writeFileSync(
    file,
    JSON.stringify({
      kind: 'cniCacheV1',
      containerId,
      config: Buffer.from(JSON.stringify(config)).toString('base64'),
      networkName: 'pods',
      cniArgs: [],
      capabilityArgs: {},
      result,
    }),
  );
  return file;
}

test('the networks of running sandboxes are known after a restart; without a cache there are none', async () => {
  writeResult('a');
  const restarted = network(directory);
  await restarted.load();
  expect([restarted.addresses('a'), restarted.addresses('b')]).toEqual([['10.1.0.7'], undefined]);
  await expect(network(path.join(directory, 'missing')).load()).resolves.toBeUndefined();
});

test('a cache that cannot be read does not count as empty', async () => {
  // A symlink loop is unreadable even for root.
  symlinkSync('loop', path.join(directory, 'loop'));
  await expect(network(path.join(directory, 'loop')).load()).rejects.toThrow('ELOOP');
});

test('a network whose cached result is unreadable is not forgotten, and is removed later', async () => {
  const file = path.join(directory, 'pods-c-eth0');
  symlinkSync('pods-c-eth0', file);
  const pods = network(directory);
  await expect(pods.remove('c', '')).rejects.toThrow('ELOOP');
  expect(lstatSync(file).isSymbolicLink()).toBe(true);
  rmSync(file);
  writeResult('c');
  await pods.remove('c', '');
  expect(readFileSync(calls, 'utf8')).toBe('DEL c\n');
  expect(existsSync(file)).toBe(false);
});

test('a network whose result cannot be cached is removed immediately', async () => {
  writeFileSync(calls, '');
  const config = { cniVersion: '1.0.0', name: 'pods', plugins: [{ type: 'fixture' }] };
  writeFileSync(path.join(directory, '10-pods.conflist'), JSON.stringify(config));
  const pods = network(path.join(directory, 'fixture'));
  await expect(pods.add({ containerId: 'd', namespace: '', args: '', capabilities: {} })).rejects.toThrow('EEXIST');
  expect(readFileSync(calls, 'utf8')).toBe('ADD d\nDEL d\n');
  expect(pods.addresses('d')).toBeUndefined();
});
