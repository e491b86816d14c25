/** What a test sees: the checkpoint was a clean shutdown, and each rollback is a boot with the files of that time. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { removeTree } from '../../../pkg/base/files/file-tree.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { pods } from '../../../pkg/client/resources.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { connectToKubeconfig } from '../../robustness/rollback/tested-cluster.ts';
import { cli } from '../../support/checkout.ts';

jest.setTimeout(600_000);

const manifests = path.join(__dirname, '../../robustness/rollback/restarted-pods.yaml');
const traces = ['/trace', '/memory/trace', '/dev/shm/trace', '/dev/mqueue/trace'];
const seeds = ['/seed', '/memory/seed', '/dev/shm/seed'];

let home: string;
let client: ApiClient;

const environment = () => ({ XDG_STATE_HOME: home, KUBECONFIG: path.join(home, 'config'), COXSWAIN_OFFLINE: '1' });
const coxswain = (...args: string[]) => mustRun(process.execPath, [cli, ...args], { env: environment() });
const start = (...args: string[]) =>
  spawn(process.execPath, [cli, ...args], { env: { ...process.env, ...environment() } });
const inPod = (pod: string, script: string) => coxswain('kubectl', 'exec', pod, '--', 'sh', '-c', script);
const waitForPods = (...names: string[]) =>
  coxswain('kubectl', 'wait', '--for=condition=Ready', '--timeout=200s', 'pods', ...names);

const onNode = (node: string, script: string) => coxswain('shell', node, '--', 'sh', '-ec', script);
const nodeOf = async (name: string) => String((await client.get(pods, { namespace: 'default', name })).spec.nodeName);

async function expectWriterFiles() {
  const script = 'cat /static/state /host/state /scratch/state; stat -c %a:%u /scratch';
  expect(await inPod('writer', script)).toBe('stopped\nstopped\nstopped\n700:7\n');
}

async function describePod(name: string) {
  const { status } = await client.get(pods, { namespace: 'default', name });
  const { restartCount, containerID, lastState } = status?.containerStatuses?.[0] ?? {};
  return { address: status?.podIP, restartCount, containerID, lastState };
}

async function expectCheckpointFiles() {
  const script = `wget -qO- http://db; ls ${traces.join(' ')} /disk/trace /empty/trace; cat /disk/index.html /color`;
  // The init container has run once before the checkpoint, and once since.
  expect(await inPod('app', script)).toBe('prepared\nprepared\nblue');
  expect(await inPod('app', `cat ${seeds.join(' ')}`)).toBe('seeded\n'.repeat(seeds.length));
  expect(await coxswain('kubectl', 'logs', 'app')).toBe('starting\n');
}

describe.each([
  { type: 'quick', flags: ['--quick'] },
  { type: 'kubeadm', flags: ['--workers=1'] },
  { type: 'Docker runtime', flags: ['--workers=0', '--runtime=docker'] },
])('a $type cluster', ({ flags }) => {
  let saved: Awaited<ReturnType<typeof describePod>>;

  beforeAll(async () => {
    home = mkdtempSync('/var/tmp/restart-pods-');
    await coxswain('create', ...flags);
    client = connectToKubeconfig(await coxswain('kubeconfig'));
    await coxswain('image', 'tag', 'busybox:1.37', 'writer:test');
    await coxswain('kubectl', 'apply', '-f', manifests);
    await waitForPods('app', 'db', 'kept', 'writer');
    await coxswain('kubectl', 'wait', '--for=jsonpath={.status.phase}=Succeeded', 'pod/finished');
    await inPod('app', `echo seeded | tee ${seeds.join(' ')}; touch /dev/mqueue/trace`);
    await onNode(await nodeOf('writer'), 'mkdir /srv/existing; echo fixture > /srv/existing/file');
    saved = await describePod('app');
    await coxswain('checkpoint');
  });
  afterAll(async () => {
    await coxswain('delete', '--all', '--force');
    await removeTree(home);
    client.close();
  });

  test('starts the first test with new containers', expectCheckpointFiles);

  test('restarts pods in their sandboxes, and keeps the one with the label', async () => {
    const kept = await describePod('kept');
    await inPod('app', `touch ${traces.join(' ')} /disk/trace /empty/trace; echo error > /proc/1/fd/1`);
    await inPod('db', 'echo row > /data/index.html');
    await coxswain('kubectl', 'patch', 'configmap', 'app', '--patch={"data":{"color":"red"}}');
    await coxswain('rollback');
    await expectCheckpointFiles();
    expect(await describePod('app')).toEqual({ ...saved, containerID: expect.any(String), lastState: {} });
    expect(await describePod('kept')).toEqual(kept);
  });

  test('restores what a pod has written to its volumes while it shut down', async () => {
    await expectWriterFiles();
    await inPod('writer', 'echo test | tee /static/state /host/state /scratch/state; chmod 777 /scratch');
    await coxswain('rollback');
    await expectWriterFiles();
  });

  test("removes a directory that a test's volume has created, and restores one that was there before", async () => {
    const node = await nodeOf('writer');
    const volumes = ['/srv/created', '/srv/existing'].map((directory, index) => ({
      name: `volume-${index}`,
      hostPath: { path: directory, type: 'DirectoryOrCreate' },
    }));
    const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
    const containers = [{ name: 'new', image: 'busybox:1.37', command: ['sleep', '1d'], volumeMounts }];
    const overrides = JSON.stringify({ spec: { nodeName: node, containers, volumes } });
    await coxswain('kubectl', 'run', 'new', '--image=busybox:1.37', `--overrides=${overrides}`);
    await waitForPods('new');
    await inPod('new', 'echo test > /volume-1/file');
    await coxswain('kubectl', 'delete', 'pod', 'new', '--force');
    await coxswain('rollback');
    expect(await onNode(node, 'ls -d /srv/created /srv/existing || true')).toBe('/srv/existing\n');
    expect(await onNode(node, 'cat /srv/existing/file')).toBe('fixture\n');
  });

  test.each([
    'ip link set eth0 mtu 1300',
    'ip route add blackhole 198.51.100.0/24',
    'nft add table inet test',
    'echo 7 > /proc/sys/net/ipv4/tcp_retries2',
    'echo nameserver 127.0.0.9 >> /proc/$pid/root/etc/resolv.conf',
  ])('replaces a sandbox after "%s"', async (change) => {
    const before = await describePod('writer');
    const findWriter =
      'export pid=$(grep -ls "^WRITER=yes$" -z /proc/[0-9]*/environ | cut -d/ -f3 | sort -n | head -1)';
    await onNode(await nodeOf('writer'), `${findWriter}; nsenter --target=$pid --net sh -ec '${change}'`);
    await coxswain('rollback');
    const { address } = await describePod('writer');
    expect(address).not.toBe(before.address);
    await expectWriterFiles();
    await coxswain('rollback');
    expect((await describePod('writer')).address).toBe(address);
  });

  test.each([
    ['tag', 'nginx', 'writer:test'],
    ['remove', '--force', 'writer:test'],
    ['tag', 'nginx', 'writer:new'],
  ])('undoes "image %s %s %s"', async (...words) => {
    const listImages = () => coxswain('image', 'list', '--all', '--output=json');
    const before = await listImages();
    await coxswain('image', ...words);
    await coxswain('rollback');
    expect(await listImages()).toBe(before);
    await expectWriterFiles();
  });

  test('refuses a volume that it cannot restore, until that has the label', async () => {
    const spec = {
      capacity: { storage: '1Mi' },
      accessModes: ['ReadWriteOnce'],
      hostPath: { path: '/etc/kubernetes' },
    };
    await client.raw('POST', '/api/v1/persistentvolumes', { metadata: { name: 'system' }, spec });
    await expect(coxswain('checkpoint', '--as=other')).rejects.toThrow('label pv system coxswain.io/keep-running=true');
    await coxswain('kubectl', 'label', 'pv', 'system', 'coxswain.io/keep-running=true');
    await coxswain('checkpoint', '--as=other');
    await coxswain('checkpoint', '--delete=other');
    await coxswain('rollback');
    await expectCheckpointFiles();
  });

  test('keeps an idle port-forward', async () => {
    const forward = start('kubectl', 'port-forward', 'service/app', ':80');
    try {
      const address = /127\.0\.0\.1:\d+/.exec(String(await once(forward.stdout, 'data')))?.[0];
      await coxswain('rollback');
      expect(await (await fetch(`http://${address}`)).text()).toBe('prepared\nprepared\n');
    } finally {
      forward.kill();
    }
  });

  test('starts its pods after a rollback was killed, and can repeat it', async () => {
    const { metadata } = await client.get(pods, { namespace: 'default', name: 'app' });
    const rollback = start('rollback');
    const query = { namespace: 'default', resourceVersion: metadata.resourceVersion };
    for await (const { object } of client.watch(pods, query, { signal: AbortSignal.timeout(60_000) })) {
      if (JSON.stringify(object).includes('"phase":"Pending"')) break;
    }
    rollback.kill('SIGKILL');
    await waitForPods('db');
    await coxswain('rollback');
    await expectCheckpointFiles();
  });

  test('brings deleted pods back with their restart counts, emptyDir volumes and logs', async () => {
    await coxswain('kubectl', 'delete', '-f', manifests, '--wait=false');
    await coxswain('rollback');
    await expectCheckpointFiles();
    await expectWriterFiles();
    expect(await coxswain('kubectl', 'logs', 'finished')).toBe('done\n');
    expect((await describePod('app')).restartCount).toBe(saved.restartCount);
  });
});
