import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { shellQuote } from '../../../pkg/base/shell/quote.ts';
import { installed, namespacesDriver, testWith } from '../../../pkg/base/testing/host-features.ts';
import { rangesOf } from '../../../pkg/cluster/model/config/address-ranges.ts';
import { linkTestRootfs } from '../../../pkg/cluster/rootfs/rootfs.fixture.ts';
import { bootSandbox } from '../../../pkg/cluster/drivers/namespaces/boot.ts';
import { NamespaceDriver } from '../../../pkg/cluster/drivers/namespaces/namespace-driver.ts';
import { NamespaceNode } from '../../../pkg/cluster/drivers/namespaces/namespace-node.ts';
import { sandboxPathsOf } from '../../../pkg/cluster/host/sandbox-process.ts';
import { completeSpec } from '../../../pkg/cluster/model/settings/resolve.ts';
import { installScripts } from '../../../pkg/cluster/drivers/namespaces/node-programs.ts';
import { sandboxFiles } from '../../../pkg/cluster/model/state/layout.ts';
import { migrateDisks } from '../../../pkg/cluster/migrations/run-migrations.ts';

const test = testWith(namespacesDriver, installed('xz'));

const deployDirectory = path.resolve(__dirname, '../../../deploy');
const stateDirectory = mkdtempSync(path.join(tmpdir(), "it's [a], state:"));
const inState = (name: string): string => path.join(stateDirectory, name);
const paths = sandboxPathsOf(stateDirectory);
// Without services: no container runtime starts.
const [one, two] = [1, 2].map(
  (n) =>
    new NamespaceNode({ name: `w${n}-k8s`, ip: `192.168.1.10${n}`, role: 'worker' }, paths, () => Promise.resolve([])),
) as [NamespaceNode, NamespaceNode];

async function on(node: NamespaceNode, script: string): Promise<string> {
  const { stdout, stderr } = await node.exec(['sh', '-c', script]);
  return (stdout + stderr).trim();
}

function write(name: string, text: string): void {
  mkdirSync(path.dirname(inState(name)), { recursive: true });
  writeFileSync(inState(name), text);
}

beforeAll(async () => {
  await linkTestRootfs(stateDirectory);
  for (const name of ['sandbox/hosts', 'sandbox/host-port', 'source/file', 'fixed/file', 'single']) write(name, '\n');
  // As release 1.36.0 left them on a host with a separate /tmp, and with outbound access.
  write('sandbox/nodes/w1-k8s/disk/%tmp/upper/earlier', 'tmp');
  write('sandbox/nodes/w1-k8s/home/earlier', 'home');
  await migrateDisks(sandboxFiles.nodes.pathIn(paths.root));
  await sandboxFiles.mounts.write(paths.root, [
    { hostPath: inState('source'), nodePath: '/src', readOnly: false },
    { hostPath: inState('fixed'), nodePath: '/mnt/read only', readOnly: true },
    { hostPath: inState('single'), nodePath: '/etc/new/single', readOnly: true },
  ]);
  await installScripts(paths, deployDirectory);
  await bootSandbox(paths, { gateway: '192.168.1.1', ranges: rangesOf({}) });
  await Promise.all([one.powerOn(), two.powerOn()]);
}, 300_000);

afterAll(async () => {
  await new NamespaceDriver({ stateDirectory, deployDirectory, bundle: '', spec: completeSpec({}) }).down({
    purge: false,
  });
  execFileSync('rm', ['-rf', stateDirectory]);
});

test('a node has Debian 13 and none of the files of the host', async () => {
  expect(await on(one, '. /etc/os-release; echo $VERSION_CODENAME')).toBe('trixie');
  // -xdev skips the cluster's commands, which are mounted at their path on the host.
  expect(await on(two, 'find /home /root /tmp -xdev -type f; ls -d /.host /usr/bin/git 2> /dev/null')).toBe('');
  expect(await on(one, `touch ${shellQuote(paths.scripts)}/new`)).toContain('Read-only file system');
});

test('files that a node writes anywhere stay on that node, and survive a power-off', async () => {
  const names = ['', '/etc', '/home', '/mnt', '/usr/local', '/var/lib'].map((parent) => `${parent}/disk-test`);
  expect(await on(two, `mkdir ${names.join(' ')}; echo changed >> /etc/passwd`)).toBe('');
  await two.powerOff();
  await two.powerOn();
  expect(await on(two, `ls -d ${names.join(' ')}; tail -1 /etc/passwd`)).toBe([...names, 'changed'].join('\n'));
  expect(await on(one, `ls -d ${names.join(' ')} 2> /dev/null; grep changed /etc/passwd`)).toBe('');
  expect(names.filter((name) => existsSync(name))).toEqual([]);
  expect(readFileSync(inState('cache/rootfs/etc/passwd'), 'utf8')).not.toContain('changed');
}, 60_000);

test('a connection to a Service waits until the node has a rule for it', async () => {
  const script = `const net = require('net');
    net.createServer((socket) => socket.end('connected')).listen(7000, () => {
      const client = net.connect(80, '10.96.0.99').on('data', console.log).setEncoding('utf8');
      client.on('error', ({ code }) => console.log(code)).on('close', () => process.exit());
      const rule = '-t nat -A OUTPUT -d 10.96.0.99 -p tcp -j REDIRECT --to-ports 7000';
      setTimeout(() => require('child_process').execFileSync('iptables', rule.split(' ')), 200);
    })`;
  expect((await one.exec(['node', '--eval', script])).stdout).toBe('connected\n');
}, 60_000);

test('without outbound access, each of many connections is refused', async () => {
  const script = `const attempts = Array.from({ length: 30 }, () => events.once(net.connect(443, '203.0.113.5'), 'error'));
    Promise.all(attempts).then((errors) => console.log(...new Set(errors.map(([{ code }]) => code))))`;
  expect((await one.exec(['node', '--eval', script])).stdout).toBe('ECONNREFUSED\n');
}, 60_000);

test('a node uses iptables-nft, and falls back to iptables-legacy when that fails', async () => {
  const guard = 'iptables --version | grep -o "(.*)"; iptables -S COXSWAIN-GUARD | grep -c DROP';
  expect([await on(one, guard), await on(two, guard)]).toEqual(['(nf_tables)\n1', '(nf_tables)\n1']);
  await on(two, 'printf "#!/bin/sh\\nexit 4\\n" > /usr/sbin/xtables-nft-multi');
  await two.powerOff();
  await two.powerOn();
  expect(await on(two, guard)).toBe('(legacy)\n1');
}, 60_000);

test('files that a node of the previous release wrote are still there', async () => {
  expect(await on(one, 'cat /tmp/earlier /home/earlier')).toBe('tmphome');
});

test('a mount shows new and replaced files in both directions', async () => {
  expect(await on(one, 'cat /src/file /src/later 2> /dev/null')).toBe('');
  write('source/later', 'later ');
  write('source/replacement', 'replaced');
  renameSync(inState('source/replacement'), inState('source/file'));
  expect(await on(one, 'cat /src/later /src/file; echo written > /src/result')).toBe('later replaced');
  expect([readFileSync(inState('source/result'), 'utf8'), await on(two, 'cat /src/result')]).toEqual([
    'written\n',
    'written',
  ]);
});

test('a read-only mount of a directory or a file rejects writes', async () => {
  for (const file of ['/mnt/read only/file', '/etc/new/single'])
    expect(await on(one, `test -f '${file}' && echo x > '${file}'`)).toContain('Read-only file system');
});

test("a symbolic link on a node's disk cannot redirect a mount into the host", async () => {
  await on(two, `umount /src && rmdir /src && mkdir -p '/elsewhere' && ln -s /elsewhere /src`);
  await two.powerOff();
  await two.powerOn();
  expect(await on(two, 'ls /elsewhere/file')).toBe('/elsewhere/file');
}, 60_000);

test('a repair that later commands wait for adds each missing host name once', async () => {
  for (const hosts of ['192.168.1.103 w3-k8s\n', '192.168.1.103 w3-k8s\n192.168.1.104 w4-k8s\n']) {
    one.waitFor(one.repair(hosts));
    expect(await on(one, 'grep -e -k8s /etc/hosts')).toBe(hosts.trim());
  }
});
