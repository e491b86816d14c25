import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { NamespacesBackend } from '../drivers/namespaces/backend/namespaces-backend.ts';
import { LocalCluster } from '../cluster.ts';
import { isCompleteSpec, type ClusterSpec } from '../model/settings/cluster-spec.ts';
import { quickFlags } from '../model/settings/quick-flags.ts';
import { plannedNodes } from '../model/settings/resolve.ts';
import { fakeBackend, quietHost } from '../testing/fake-backend.ts';
import { migrations } from './migrations.ts';

// The host's cgroups are not part of these tests.
jest.mock('../drivers/namespaces/boot.ts', () => ({ killSandbox: jest.fn(), cleanUpSandbox: jest.fn() }));

let directory = '';

beforeEach(() => {
  directory = temporaryDirectory('migration-');
});

function write(name: string, content: unknown): void {
  const file = path.join(directory, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
}

/** Writes the files of a stopped cluster, as releases up to 2.2.0 did. */
function writeCluster(spec: ClusterSpec | undefined, nodes: ClusterSpec): void {
  if (spec !== undefined) {
    write('coxswain-cluster.json', { version: 1, isComplete: true, spec: { driver: 'namespaces', ...spec } });
  }
  write('lab/machines.json', plannedNodes(nodes));
  write('lab/host-port', '7443');
}

function open(): LocalCluster {
  const states = new Map([[directory, 'stopped' as const]]);
  return new LocalCluster(
    directory,
    quietHost((context) => fakeBackend(context, states)),
  );
}

const storedRecord = () => JSON.parse(readFileSync(path.join(directory, 'coxswain-cluster.json'), 'utf8'));

test('the nodes decide what a reset or a restore has changed', () => {
  writeCluster({ workers: 4 }, { controlPlanes: 3, workers: 1 });
  write('lab/saved/manifest.json', '{}');
  write(
    'lab/nodes/m-k8s/etc/upper/kubernetes/manifests/kube-controller-manager.yaml',
    '- --cluster-cidr=10.1.0.0/16\n- --service-cluster-ip-range=10.2.0.0/16\n',
  );
  expect(open().spec).toMatchObject({
    controlPlanes: 3,
    workers: 1,
    apiPort: 7443,
    podNetworkCidr: '10.1.0.0/16',
    serviceCidr: '10.2.0.0/16',
    kubernetesVersion: '1.36',
  });
});

test('a restored quick cluster gets the same flags again', () => {
  const flags = [
    '--pod-network-cidr=10.1.0.0/16,fd01::/56',
    '--service-cidr=10.2.0.0/16,fd02::/112',
    '--extra-args=[{"component":"kubelet","name":"feature-gates","value":"ImageVolume=true"},{"component":"kubelet","name":"max-pods","value":"50","node":"m-k8s"}]',
    '--kubernetes-version=1.34',
  ];
  writeCluster({ featureGates: { ImageVolume: true } }, { workers: 0 });
  write('lab/saved/manifest.json', '{}');
  write('lab/quick.json', flags);
  expect(quickFlags(open().spec)).toEqual(flags);
});

test('a quick cluster of release 1.36.0, which has no record, keeps its range and stays offline', () => {
  writeCluster(undefined, { workers: 0 });
  write('lab/quick.json', ['--pod-network-cidr=10.1.0.0/16']);
  expect(open().spec).toMatchObject({
    quick: true,
    podNetworkCidr: '10.1.0.0/16',
    kubernetesVersion: '1.36',
    offline: true,
  });
});

test('only a command that changes the cluster stores the migrated record', async () => {
  writeCluster({}, { workers: 1 });
  await open().status();
  expect(storedRecord().version).toBe(1);
  await open().start();
  expect(storedRecord().version).toBe(4);
  expect(isCompleteSpec(storedRecord().spec)).toBe(true);
});

test('a start stores a record of release 3.0.0 as version 4, with the behavior that it had', async () => {
  const sample = path.resolve(__dirname, '../../../test/repository/releases/stores/456152e0/coxswain-cluster.json');
  const released = JSON.parse(readFileSync(sample, 'utf8'));
  write('coxswain-cluster.json', released);
  await open().status();
  expect(storedRecord()).toEqual(released);
  await open().start();
  expect(storedRecord()).toMatchObject({ version: 4, migration: migrations.length });
  const { apiPort } = storedRecord().spec;
  expect(storedRecord().spec).toEqual({ ...released.spec, apiPort, links: ['all'], substituteRoot: false });
});

test('a record of a later version is rejected', async () => {
  writeCluster({}, {});
  await open().start();
  write('coxswain-cluster.json', { ...storedRecord(), version: 5 });
  expect(() => open().spec).toThrow('is damaged, or a later release of Coxswain wrote it');
});

test("the sandbox's files no longer decide the settings of a migrated cluster", async () => {
  writeCluster({ quick: true }, { workers: 0 });
  write('lab/quick.json', ['--kubernetes-version=1.35']);
  const { spec } = await open().start();
  write('sandbox/quick.json', ['--kubernetes-version=1.37', '--service-cidr=10.2.0.0/16']);
  write('sandbox/runtime', 'docker');
  write('sandbox/host-port', '8443');
  expect(open().spec).toEqual({ ...spec, kubernetesVersion: '1.35' });
  const host = quietHost((context) => new NamespacesBackend(context));
  const { driver } = (await new LocalCluster(directory, host).open()) as NamespacesBackend;
  expect(driver).toMatchObject({ quick: quickFlags(spec), runtime: 'containerd', hostPort: 7443 });
});

test.each([
  ['lacks a setting', { workers: undefined }],
  ['has a version of a later release', { kubernetesVersion: '1.99' }],
])('a complete record that %s is rejected', async (_, changes) => {
  writeCluster({}, {});
  await open().start();
  const record = storedRecord();
  write('coxswain-cluster.json', { ...record, spec: { ...record.spec, ...changes } });
  expect(() => open().spec).toThrow('is damaged, or a later release of Coxswain wrote it');
});
