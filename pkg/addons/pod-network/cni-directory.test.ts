import { existsSync, lstatSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { cniConfigName } from './cni-config.ts';
import { CniDirectory } from './cni-directory.ts';

interface Config {
  readonly plugins: { type: string; mtu?: number; ipam?: { resolvConf?: string; ranges: unknown } }[];
}

const ranges = ['172.16.1.0/24'];
let root: string;
let boot: string;
let file: string;
const start = (): CniDirectory => new CniDirectory(path.dirname(file), boot);
const read = (): Config => JSON.parse(readFileSync(file, 'utf8')) as Config;
const canStartPods = (): boolean => existsSync(read().plugins[0]?.ipam?.resolvConf ?? '');
const reboot = (): void => rmSync(boot, { recursive: true, force: true });

/** Like Istio's installer, this sorts the keys and uses its own indentation. */
function chain(): string {
  const config = read();
  config.plugins.push({ type: 'istio-cni' });
  const sorted = (_: string, value: unknown): unknown =>
    value?.constructor === Object ? Object.fromEntries(Object.entries(value).sort()) : value;
  writeFileSync(file, JSON.stringify(config, sorted, 4));
  return readFileSync(file, 'utf8');
}

beforeEach(() => {
  root = temporaryDirectory('cni-');
  boot = path.join(root, 'run');
  file = path.join(root, 'net.d', cniConfigName);
});

test('a chained plugin stays through policies, restarts and reboots', async () => {
  await start().writeConfig(ranges, 1500);
  const chained = chain();
  for (const hasPolicies of [false, true, true, false]) {
    const directory = start();
    await directory.openGate(hasPolicies);
    expect(await directory.writeConfig(ranges, 1500)).toBe(false);
    expect(canStartPods()).toBe(true);
    reboot();
    expect(canStartPods()).toBe(!hasPolicies);
    expect(readFileSync(file, 'utf8')).toBe(chained);
  }
});

test('a new MTU or pod range changes only the bridge plugin', async () => {
  const directory = start();
  await directory.writeConfig(ranges, 1500);
  chain();
  await directory.writeConfig(['172.16.2.0/24'], 1450);
  expect(read().plugins).toMatchObject([
    { type: 'bridge', mtu: 1450, ipam: { ranges: [[{ subnet: '172.16.2.0/24' }]] } },
    ...[{ type: 'portmap' }, { type: 'bandwidth' }, { type: 'istio-cni' }],
  ]);
});

test('a renamed configuration comes back only if the node has no other', async () => {
  const directory = start();
  await directory.writeConfig(ranges, 1500);
  const other = path.join(root, 'net.d/05-cilium.conflist');
  writeFileSync(other, '{}');
  renameSync(file, `${file}.cilium_bak`);
  expect(await directory.writeConfig(ranges, 1500)).toBe(false);
  rmSync(other);
  expect(await directory.writeConfig(ranges, 1500)).toBe(true);
});

test.each([
  ['dangling', undefined],
  ['to a truncated file', '{"plugins": ['],
  ['to a configuration', '{"plugins": [{"type": "bridge", "bridge": "cni0", "ipam": {"type": "host-local"}}]}'],
])('replaces the link of release 2.1.0: %s', async (_, text) => {
  for (const directory of [boot, path.dirname(file)]) mkdirSync(directory);
  if (text !== undefined) writeFileSync(path.join(boot, cniConfigName), text);
  symlinkSync(path.join(boot, cniConfigName), file);
  await start().openGate(true);
  await start().writeConfig(ranges, 1500);
  expect(lstatSync(file).isFile()).toBe(true);
  expect(read().plugins.map(({ type }) => type)).toEqual(['bridge', 'portmap', 'bandwidth']);
  expect(canStartPods()).toBe(true);
});
