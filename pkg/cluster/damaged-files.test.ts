import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../base/testing/temporary-directory.ts';
import type { ClusterBackend } from './drivers/backend.ts';
import { openBackend } from './drivers/drivers.ts';
import { NamespacesBackend } from './drivers/namespaces/backend/namespaces-backend.ts';
import { removeLeftovers } from './host/removal.ts';
import { Clusters } from './clusters.ts';
import { plannedNodes } from './model/settings/resolve.ts';
import { finishReset } from './saved/open-cluster.ts';
import { fakeBackend, quietHost } from './testing/fake-backend.ts';

// The host's cgroups and kernel modules are not part of these tests.
jest.mock('./drivers/namespaces/boot.ts', () => ({ killSandbox: jest.fn(), cleanUpSandbox: jest.fn() }));

const spec = { driver: 'namespaces', quick: true, offline: true } as const;
const files: Readonly<Record<string, string>> = {
  'coxswain-cluster.json': JSON.stringify({ version: 1, isComplete: true, spec }),
  kubeconfig: 'server: https://127.0.0.1:7443\nuser: admin@embedded\n',
  'sandbox/nodes.json': JSON.stringify(plannedNodes(spec)),
  'sandbox/quick.json': '[]',
  'sandbox/host-port': '7443',
  'sandbox/cgroup': 'none',
  'sandbox/nodes/m-k8s/srv/data': 'old',
  'bin/coxswain.cjs': 'bundle',
  'bin/crun-rootless': 'script',
};

let home = '';
const inCluster = (name: string): string => path.join(home, 'coxswain/clusters/dev', name);
const clustersWith = (backendOf: Parameters<typeof quietHost>[0] = openBackend): Clusters =>
  new Clusters(quietHost(backendOf, { env: { HOME: home, XDG_STATE_HOME: home } }));

function write(name: string, text: string): void {
  mkdirSync(path.dirname(inCluster(name)), { recursive: true });
  writeFileSync(inCluster(name), text);
}

beforeEach(() => {
  home = temporaryDirectory('damaged-files-');
  for (const [name, text] of Object.entries(files)) write(name, text);
});

describe.each([
  ['lost', (name: string) => rmSync(inCluster(name))],
  ['filled with zeros', (name: string) => write(name, '\0\0\0')],
])('with a file that is %s', (_, damage) => {
  test.each(Object.keys(files))('%s: the cluster is listed, stops and is deleted', async (name) => {
    damage(name);
    const clusters = clustersWith();
    // The checkout may have a cluster of its own.
    jest.spyOn(clusters, 'cloneCluster').mockReturnValue(undefined);
    expect(await clusters.list()).toMatchObject([{ name: 'dev' }]);
    await clusters.open('dev').stop({ force: true });
    expect([await clusters.delete('dev'), existsSync(inCluster(''))]).toEqual([true, false]);
  });

  test.each(['sandbox/nodes.json', 'sandbox/quick.json'])('%s: a start names it, and boots nothing', async (name) => {
    damage(name);
    const start = jest.spyOn(NamespacesBackend.prototype, 'start').mockRejectedValue(new Error('booted'));
    await expect(
      clustersWith()
        .start('dev')
        .finally(() => start.mockRestore()),
    ).rejects.toThrow(inCluster(name));
  });
});

test('a cluster with a writable mount is deleted even if it cannot stop its pods', async () => {
  const mounts = [{ hostPath: home, containerPath: '/data', readOnly: false }];
  write('coxswain-cluster.json', JSON.stringify({ version: 1, isComplete: true, spec: { ...spec, mounts } }));
  const stop = jest.fn<ReturnType<ClusterBackend['stop']>, []>().mockRejectedValue(new Error('ENOSPC'));
  await clustersWith((context) => ({ ...fakeBackend(context, new Map()), stop })).delete('dev');
  expect([stop.mock.calls.length, existsSync(inCluster(''))]).toEqual([1, false]);
});

test('a save names a damaged root filesystem', async () => {
  const backend = await clustersWith().open('dev').open();
  await expect((await backend.connect?.())?.save({ file: inCluster('a.tar') })).rejects.toThrow(
    /root filesystem .* is damaged/,
  );
});

test.each([
  ['before', ['nodes', 'nodes.new'], 'nodes'],
  ['between', ['nodes.former', 'nodes.new'], 'nodes.new'],
  ['after', ['nodes.former', 'nodes'], 'nodes'],
])('a reset that was interrupted %s its renames leaves whole disks, and nothing else', async (_, present, kept) => {
  rmSync(inCluster('sandbox/nodes'), { recursive: true });
  for (const name of [...present, 'saving']) write(`sandbox/${name}/data`, name);
  await finishReset(inCluster('sandbox'));
  await removeLeftovers(inCluster(''));
  expect(readdirSync(inCluster('sandbox')).filter((name) => /^(nodes(?!\.json)|saving)/.test(name))).toEqual(['nodes']);
  expect(readFileSync(inCluster('sandbox/nodes/data'), 'utf8')).toBe(kept);
});
