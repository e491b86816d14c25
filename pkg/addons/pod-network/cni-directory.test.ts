import { lstatSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { CniDirectory } from './cni-directory.ts';

interface Config {
  readonly plugins: { type: string; mtu?: number; ipam?: { resolvConf?: string; ranges: unknown } }[];
}

const ranges = ['172.16.1.0/24'];
let root: string;
let file: string;
const start = (): CniDirectory => new CniDirectory(path.dirname(file));
const read = (): Config => JSON.parse(readFileSync(file, 'utf8')) as Config;
const gate = '/proc/sys/net/ipv4/conf/policies-ready/forwarding';
const gateOfConfig = (): string | undefined => read().plugins[0]?.ipam?.resolvConf;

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
  file = path.join(root, 'net.d/10-coxswain.conflist');
});

test('a chained plugin stays through policies and restarts', async () => {
  await start().writeConfig(ranges, 1500, false);
  const chained = chain();
  expect(await start().writeConfig(ranges, 1500, false)).toBe(false);
  expect(readFileSync(file, 'utf8')).toBe(chained);
  for (const isGated of [true, true, false]) {
    const directory = start();
    await directory.setGate(isGated);
    expect(await directory.writeConfig(ranges, 1500, isGated)).toBe(false);
    expect(gateOfConfig()).toBe(isGated ? gate : undefined);
  }
  expect(read()).toEqual(JSON.parse(chained));
});

test("Multus's copy follows the policies, and other files stay as they are", async () => {
  await start().writeConfig(ranges, 1500, false);
  const copy = path.join(root, 'net.d/00-multus.conf');
  const original = { type: 'multus', delegates: [read()] };
  writeFileSync(copy, JSON.stringify(original), { mode: 0o600 });
  const others = { 'a.conf': '{"ipam": {"type": "host-local", "resolvConf": "/a"}}', 'b.conf': '{"ipam' };
  for (const [name, text] of Object.entries(others)) writeFileSync(path.join(root, 'net.d', name), text);
  mkdirSync(path.join(root, 'net.d/c.json'));
  await start().setGate(true);
  expect(readFileSync(copy, 'utf8')).toContain(gate);
  await start().setGate(false);
  expect(JSON.parse(readFileSync(copy, 'utf8'))).toEqual(original);
  expect(lstatSync(copy).mode & 0o777).toBe(0o600);
  for (const [name, text] of Object.entries(others))
    expect(readFileSync(path.join(root, 'net.d', name), 'utf8')).toBe(text);
});

test("a new node of a kind cluster has kind's file, and an existing node keeps its own", async () => {
  const directory = path.dirname(file);
  await new CniDirectory(directory, 'kindnet').writeConfig(ranges, 1500, false);
  expect(readdirSync(directory)).toEqual(['10-kindnet.conflist']);
  rmSync(directory, { recursive: true });
  await start().writeConfig(ranges, 1500, false);
  expect(await new CniDirectory(directory, 'kindnet').writeConfig(ranges, 1500, false)).toBe(false);
  expect(readdirSync(directory)).toEqual([path.basename(file)]);
});

test('a new MTU or pod range changes only the ptp plugin', async () => {
  const directory = start();
  await directory.writeConfig(ranges, 1500, false);
  chain();
  await directory.writeConfig(['172.16.2.0/24'], 1450, false);
  expect(read().plugins).toMatchObject([
    { type: 'ptp', mtu: 1450, ipam: { ranges: [[{ subnet: '172.16.2.0/24' }]] } },
    ...[{ type: 'portmap' }, { type: 'bandwidth' }, { type: 'istio-cni' }],
  ]);
});

test('a renamed configuration comes back only if the node has no other', async () => {
  const directory = start();
  await directory.writeConfig(ranges, 1500, false);
  const other = path.join(root, 'net.d/05-cilium.conflist');
  writeFileSync(other, '{}');
  renameSync(file, `${file}.cilium_bak`);
  expect(await directory.writeConfig(ranges, 1500, false)).toBe(false);
  rmSync(other);
  expect(await directory.writeConfig(ranges, 1500, false)).toBe(true);
});

test.each([
  ['dangling', undefined],
  ['to a truncated file', '{"plugins": ['],
  ['to a configuration', '{"plugins": [{"type": "bridge", "bridge": "cni0", "ipam": {"type": "host-local"}}]}'],
])('replaces the link of release 2.1.0: %s', async (_, text) => {
  mkdirSync(path.dirname(file));
  if (text !== undefined) writeFileSync(path.join(root, 'target'), text);
  symlinkSync(path.join(root, 'target'), file);
  await start().setGate(true);
  await start().writeConfig(ranges, 1500, true);
  expect(lstatSync(file).isFile()).toBe(true);
  expect(read().plugins.map(({ type }) => type)).toEqual(['ptp', 'portmap', 'bandwidth']);
  expect(gateOfConfig()).toBe(gate);
});

test('a dual-stack pod does not wait for duplicate address detection', async () => {
  await start().writeConfig([...ranges, 'fd00::/64'], 1500, false);
  expect(read().plugins.slice(0, 2)).toMatchObject([
    { type: 'tuning', sysctl: { 'net.ipv6.conf.default.accept_dad': '0' } },
    { type: 'ptp' },
  ]);
});

test('the configuration that a boot has converted replaces the original', async () => {
  mkdirSync(path.dirname(file));
  writeFileSync(file, '{"plugins": [{"type": "bridge", "bridge": "cni0"}]}');
  writeFileSync(file.replace('.conflist', '-routed.conflist'), '{"plugins": [{"type": "ptp", "bridge": "cni0"}]}');
  await start().adoptConvertedConfig();
  await start().writeConfig(ranges, 1500, false);
  expect(readdirSync(path.dirname(file))).toEqual([path.basename(file)]);
  expect(readFileSync(file, 'utf8')).not.toContain('bridge');
});
