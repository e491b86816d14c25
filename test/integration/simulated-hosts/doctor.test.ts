import { chmodSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import {
  installed,
  namespacesDriver,
  rootUser,
  testWith,
  userNamespaces,
} from '../../../pkg/base/testing/host-features.ts';
import type { CommandResult } from '../../../pkg/cluster/model/contracts/node.ts';
import type { HostCheck } from '../../../pkg/cluster/host/host-check.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';

const testAsRoot = testWith(
  rootUser,
  namespacesDriver,
  userNamespaces,
  ...['ip', 'newuidmap', 'python3'].map(installed),
);

let home = '';
beforeEach(() => {
  home = mkdtempSync('/var/tmp/coxswain-host-');
  chmodSync(home, 0o755);
});
afterEach(() => rmSync(home, { recursive: true }));

function coxswain(traits: string, ...args: readonly string[]): Promise<CommandResult> {
  return runCommand(path.join(__dirname, '../../platforms/hosts/simulate.sh'), [home, traits, 'coxswain', ...args]);
}

async function doctor(traits: string): Promise<readonly HostCheck[]> {
  const { stdout, stderr } = await coxswain(traits, 'doctor', '--driver=namespaces', '--output=json');
  expect(stderr).toBe('');
  expect(readdirSync(path.join(home, 'state'))).toEqual([]);
  return (JSON.parse(stdout) as { drivers: [{ checks: HostCheck[] }] }).drivers[0].checks;
}

testAsRoot.each([
  ['root without ip_tables', 'no-ip-tables'],
  ['a user with the mount flags of WSL 2', 'user noatime'],
  ['a user with subordinate IDs', 'user subordinate-ids'],
  ['a user without nftables', 'user no-nftables'],
])('the probe passes for %s', async (_, traits) => {
  const checks = await doctor(traits);
  expect(checks.filter((check) => check.status === 'failed')).toEqual([]);
  expect(checks).toContainEqual(expect.objectContaining({ name: 'packet rules', status: 'ok' }));
});

testAsRoot.each([
  ['no-unshare', 'namespaces', '--privileged'],
  ['no-pivot-root', '/proc and /sys', '--privileged'],
  ['user masked-proc', '/proc and /sys', ''],
  ['user subordinate-ids newgrp', 'ID maps', 'newgrp'],
  ['user noexec-state', 'state directory', 'noexec'],
  ['user overlay-state', 'overlay', 'XDG_STATE_HOME'],
  ['user no-nftables no-ip-tables', 'packet rules', 'modprobe -a nf_tables'],
])('on the host "%s", the check "%s" fails', async (traits, name, fix) => {
  expect((await doctor(traits)).filter(({ status }) => status === 'failed')).toEqual([
    expect.objectContaining({ name, fix: expect.stringContaining(fix) }),
  ]);
});

testAsRoot('in a dev container, create prints the fix and downloads nothing', async () => {
  const { code, stderr } = await coxswain('user no-unshare', 'create');
  expect(code).toBe(1);
  expect(stderr).toMatch(/cannot create a user namespace.*\nfix: +namespaces: start the container with --privileged/s);
  expect(stderr).not.toContain('doctor');
  expect([readdirSync(path.join(home, 'state')), readdirSync(home).includes('cache')]).toEqual([[], false]);
});

testAsRoot.each(['create', 'create --reuse --state-dir=.coxswain', 'demo --driver=namespaces', 'demo --driver=docker'])(
  'without a driver, "%s" fails, and mentions the embedded control plane',
  async (line) => {
    const { code, stdout, stderr } = await coxswain('user no-unshare', ...line.split(' '));
    expect(code).toBe(1);
    expect(stderr).toContain('"coxswain control-plane"');
    expect(stdout).not.toContain('nginx');
  },
);

testAsRoot('without a driver, the demo shows the cause and the fix, and then uses simulated containers', async () => {
  const { code, stdout, stderr } = await coxswain('user no-unshare', 'demo', '--state-dir=.coxswain');
  expect(stderr).toBe('');
  expect(code).toBe(0);
  const lines = stdout.trimEnd().split('\n');
  expect(lines[0]).toContain('No real container runs');
  expect(stdout).toMatch(/cannot create a user namespace.*\nfix: +namespaces: start the container with --privileged/s);
  expect(stdout.match(/nginx-deployment-\S+ +1\/1 +Running/g)).toHaveLength(3);
  expect(stdout).toMatch(/^Simulated response from .*: Welcome to nginx!$/m);
  expect(lines.at(-1)).toContain('No real container ran');
  expect(readdirSync(home)).not.toContain('.coxswain');
});
