/** The formats of the files that release 2.3.0 wrote. test/e2e/stored/released-files.test.ts starts clusters from them. */
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { recordFormat } from '../../../pkg/cluster/model/state/formats.ts';
import { stateFiles } from '../../../pkg/cluster/model/state/layout.ts';
import { extractDiskFiles } from '../../../pkg/cluster/saved-files/disk-files.ts';
import { openSavedFile } from '../../../pkg/cluster/saved-files/open-saved-file.ts';

const samples = path.join(__dirname, '../../repository/releases/stores/b3a5255f');
const openSample = (file: string) => openSavedFile(path.join(samples, file), 'cluster');

/** Returns the settings in a record, except one that no longer exists. */
function currentSettings(text: string): object {
  const { allInOne: _allInOne, ...spec } = (JSON.parse(text) as { readonly spec: Record<string, unknown> }).spec;
  return spec;
}

async function extractFile(file: string, pattern: RegExp): Promise<string> {
  const directory = temporaryDirectory('stores-');
  const names = await extractDiskFiles(await openSample(file), pattern, directory, 2 ** 24);
  expect(names).toHaveLength(1);
  return path.join(directory, ...names);
}

test.each([
  ['cluster.tar', 5, '1.38'],
  ['kind-cluster-1.34.tar', 5, '1.34'],
  ['quick-cluster-1.35.tar', 4, '1.35'],
])('%s opens as format %i, with Kubernetes %s', async (file, version, kubernetesVersion) => {
  const { manifest } = await openSample(file);
  expect(manifest).toMatchObject({ version, kubernetesVersion, compression: 'zstd', processor: 'x64' });
});

test("the quick cluster's state opens as a node file of format 2", async () => {
  const { manifest } = await openSavedFile(await extractFile('quick-cluster-1.35.tar', /\/state\.tar$/), 'node');
  expect(manifest).toMatchObject({ format: 'coxswain-node', version: 2 });
});

test.each([
  ['images/oci-layout', { imageLayoutVersion: '1.0.0' }],
  ['images/index.json', { schemaVersion: 2 }],
])('%s in cluster.tar has %j', (member, fields) => {
  const text = execFileSync('tar', ['-xOf', 'cluster.tar', member], { cwd: samples, encoding: 'utf8' });
  expect(JSON.parse(text)).toMatchObject(fields);
});

test.each(['cluster.tar', 'kind-cluster-1.34.tar'])("the API server's certificate in %s lasts a year", async (file) => {
  const certificate = new X509Certificate(readFileSync(await extractFile(file, /\/pki\/apiserver\.crt$/)));
  expect(new Date(certificate.validFrom).toISOString()).toMatch(/^2027-01-01/);
  expect(new Date(certificate.validTo).toISOString()).toMatch(/^2028-01-01/);
});

test.each(['coxswain-cluster.json', 'coxswain-cluster-kind.json', 'coxswain-cluster-quick.json'])(
  'the record %s is complete, and keeps every setting',
  (file) => {
    const text = readFileSync(path.join(samples, file), 'utf8');
    const record = recordFormat.decode(text);
    expect(record).toMatchObject({ version: 4, followsOfflineVariable: false });
    expect(record).toMatchObject({ ...(JSON.parse(text) as object), version: 4, spec: currentSettings(text) });
  },
);

test('coxswain-ports.json has the ports of cluster-config.yaml', () => {
  expect(stateFiles.portMappings.read(samples)).toEqual([
    { listenAddress: '127.0.0.1', hostPort: 18080, node: 'm-k8s', containerPort: 30080, protocol: 'TCP' },
    { listenAddress: '127.0.0.1', hostPort: 15353, node: 'w1-k8s', containerPort: 53, protocol: 'UDP' },
  ]);
});

describe('release 2.5.0', () => {
  const directory = path.join(samples, '../792c2856');

  test.each([
    ['cluster.tar', 6, ['m-k8s', 'w1-k8s']],
    ['quick-cluster.tar', 6, ['m-k8s']],
    ['all-in-one.tar', 5, ['m-k8s']],
  ])('%s opens as format %i, with its nodes', async (file, version, names) => {
    const { manifest } = await openSavedFile(path.join(directory, file), 'cluster');
    expect(manifest.version).toBe(version);
    expect(manifest.nodes.map(({ name }) => name)).toEqual(names);
  });

  test.each(['coxswain-cluster.json', 'coxswain-quick-cluster.json'])('the record %s keeps its settings', (file) => {
    const text = readFileSync(path.join(directory, file), 'utf8');
    expect(recordFormat.decode(text)?.spec).toMatchObject(currentSettings(text));
  });
});

describe('release 3.0.0', () => {
  const directory = path.join(samples, '../456152e0');

  test.each([
    ['cluster.tar', ['m-k8s', 'w1-k8s']],
    ['quick-cluster.tar', ['m-k8s']],
  ])('%s opens as format 7, with its nodes', async (file, names) => {
    const { manifest } = await openSavedFile(path.join(directory, file), 'cluster');
    expect(manifest.version).toBe(7);
    expect(manifest.nodes.map(({ name }) => name)).toEqual(names);
  });

  test.each(['coxswain-cluster.json', 'coxswain-quick-cluster.json'])('the record %s keeps its settings', (file) => {
    const text = readFileSync(path.join(directory, file), 'utf8');
    expect(recordFormat.decode(text)?.spec).toMatchObject(currentSettings(text));
  });
});

describe('release 4.0.0', () => {
  const directory = path.join(samples, '../ece46db3');

  test.each([
    ['cluster.tar', ['m-k8s', 'w1-k8s']],
    ['quick-cluster.tar', ['m-k8s']],
    ['container.tar', ['m-k8s']],
  ])('%s opens as format 8, with its nodes', async (file, names) => {
    const { manifest } = await openSavedFile(path.join(directory, file), 'cluster');
    expect(manifest.version).toBe(8);
    expect(manifest.nodes.map(({ name }) => name)).toEqual(names);
  });

  test.each([
    ['coxswain-cluster.json', { nodeCpus: '2', nodeMemory: '4Gi' }],
    ['coxswain-quick-cluster.json', { links: ['hub'], ports: [{ node: 'sample/web', containerPort: 80 }] }],
    ['coxswain-cluster-kind.json', { substituteRoot: true, mounts: [{ nodePath: '/src', followsHost: true }] }],
  ])('the record %s keeps its settings', (file, newSettings) => {
    const text = readFileSync(path.join(directory, file), 'utf8');
    const spec = recordFormat.decode(text)?.spec;
    expect(spec).toMatchObject(currentSettings(text));
    expect(spec).toMatchObject(newSettings);
  });
});
