import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import path from 'node:path';
import { formatAdvice } from '../base/advice.ts';
import { must } from '../base/assert.ts';
import { temporaryDirectory } from '../base/testing/temporary-directory.ts';
import { createCa } from '../base/pki/certificates.ts';
import { writeRecord } from './model/state/cluster-record.ts';
import { withChanges, type ClusterSpec, type CompleteSpec } from './model/settings/cluster-spec.ts';
import { parseConfig } from './model/settings/config-file.ts';
import { LocalCluster } from './cluster.ts';
import { fakeBackend, quietHost } from './testing/fake-backend.ts';
import type { ClusterBackend, BackendContext } from './drivers/backend.ts';
import { NamespacesBackend } from './drivers/namespaces/backend/namespaces-backend.ts';
import { DockerBackend } from './drivers/docker/docker-backend.ts';
import type { EngineObjects } from './drivers/docker/engine-objects.ts';
import { copyFlagFiles, withMountedDirectories, withoutGonePaths } from './host/host-paths.ts';
import type { DriverName } from './model/contracts/driver-features.ts';

let root = '';
const at = (file: string): string => path.join(root, file);
const specOf = (text: string): ClusterSpec => parseConfig(text, root, root).spec;

beforeEach(async () => {
  root = temporaryDirectory('prepare-start-');
  for (const directory of ['src', 'audit']) mkdirSync(at(directory));
  writeFileSync(at('audit/policy.yaml'), 'rules');
  writeFileSync(at('ca.cer'), new X509Certificate((await createCa('example', 0, Date.now())).certPem).raw);
});

/** A cluster whose real back end checks the settings, and only records those of each boot. */
function rig(driver: DriverName = 'namespaces') {
  const boots: CompleteSpec[] = [];
  const lines: string[] = [];
  const states = new Map<string, 'running' | 'stopped'>();
  const backendOf = (context: BackendContext): ClusterBackend => {
    const { spec, stateDirectory } = context;
    const fake = fakeBackend(context, states);
    const real: ClusterBackend =
      driver === 'docker' ? new DockerBackend(context, {} as EngineObjects) : new NamespacesBackend(context);
    return {
      ...fake,
      check: (request) => real.check(request),
      start: async (request) => {
        await copyFlagFiles(request.recorded, stateDirectory);
        boots.push(withoutGonePaths(spec, stateDirectory).spec);
        return fake.start(request);
      },
    };
  };
  const cluster = new LocalCluster(
    at('state'),
    quietHost(backendOf, { print: (line) => void lines.push(formatAdvice(line)) }),
    {
      driver,
    },
  );
  return { cluster, boots, lines, start: (text = '{}') => cluster.start({}, specOf(text)) };
}

const audit = 'extraArgs: {kube-apiserver: [audit-policy-file=/audit/policy.yaml]}';

test.each([
  ['{podNetworkCidr: 192.168.0.0/16, nodeNetwork: 192.168.1.0/24}', 'overlaps the pod range'],
  ['mounts: ["src:/usr"]', 'which nodes need'],
  ['mounts: ["ca.cer:/tmp"]', 'use /tmp/ca.cer'],
  ['mounts: ["src:/src:ro", "audit:/src/audit"]', '/src is read-only'],
  ['mounts: ["ca.cer:/src", "audit:/src/audit"]', '/src is a mounted file'],
  ['mounts: ["audit:/a", "src:/a/policy.yaml"]', 'only one of them is a directory'],
  [audit, 'mount it with --mount FILE:/audit/policy.yaml:ro'],
  [`{mounts: ["src:/audit"], ${audit}}`, 'src/policy.yaml, which does not exist on this host'],
  ['{mounts: ["audit:/audit"], extraArgs: {etcd: [config-file=/audit/policy.yaml]}}', 'gets no mounts'],
  ['caFiles: [audit/policy.yaml]', 'cannot read a CA certificate'],
  ['mirrors: {docker.io: "https://user:password@mirror.example"}', 'contains credentials'],
])('%s is rejected before anything is created', async (text, message) => {
  const { start, boots } = rig();
  await expect(start(text)).rejects.toThrow(message);
  expect([boots, readdirSync(root).includes('state')]).toEqual([[], false]);
});

test.each(['apiPort: PORT', 'registry: PORT', 'ports: ["PORT:80"]'])(
  'a change to %s is rejected if the port is taken',
  async (text) => {
    const { start, boots } = rig();
    await start();
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const change = text.replace('PORT', String((server.address() as AddressInfo).port));
    await expect(start(change).finally(() => server.close())).rejects.toMatchObject({ code: 'port-taken' });
    expect(boots).toHaveLength(1);
  },
);

test('a stopped cluster does not start while the port of a mapping is taken', async () => {
  const { cluster, start, boots } = rig();
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const ports = specOf(`ports: ["${(server.address() as AddressInfo).port}:80"]`).ports;
  await start();
  await cluster.stop();
  const record = must(cluster.record, 'the cluster exists');
  await writeRecord(cluster.stateDirectory, { ...record, spec: withChanges(record.spec, { ports }) });
  await expect(start().finally(() => server.close())).rejects.toMatchObject({ code: 'port-taken' });
  expect(boots).toHaveLength(1);
});

test('a cluster starts without a CA that has gone, and keeps the setting', async () => {
  const { cluster, start, boots, lines } = rig();
  await start('caFiles: [ca.cer]');
  rmSync(at('ca.cer'));
  await start();
  expect(boots.map(({ caFiles }) => caFiles.length)).toEqual([1, 0]);
  expect(lines).toEqual([expect.stringMatching(/ca.cer no longer exists.*--ca=none/)]);
  expect(cluster.record?.spec.caFiles).toHaveLength(1);
});

describe.each(['namespaces', 'docker'] as const)('with the %s driver', (driver) => {
  test.each([
    ['a directory', 'mounts: ["src:/src"]', 'src'],
    ['a read-only directory', 'mounts: ["src:/src:ro"]', 'src'],
    ['a file', 'mounts: ["ca.cer:/ca.cer"]', 'ca.cer'],
    ["the directory of a flag's file", `{mounts: ["audit:/audit"], ${audit}}`, 'audit'],
    ["a flag's file in a directory", `{mounts: ["audit:/audit"], ${audit}}`, 'audit/policy.yaml'],
  ])('a cluster does not start without %s that it mounts', async (_, text, gone) => {
    const { cluster, start, boots } = rig(driver);
    await start(text);
    rmSync(at(gone), { recursive: true });
    const error = { message: expect.stringContaining(at(gone)), fix: expect.stringContaining('--mount=none') };
    await expect(start()).rejects.toMatchObject(error);
    await expect(cluster.reset()).rejects.toMatchObject(error);
    expect(existsSync(at(gone))).toBe(false);
    expect(boots).toHaveLength(1);
    await start('mounts: []');
    expect(boots).toHaveLength(2);
  });
});

test("a kind file does not create a directory again that its cluster's nodes have lost", async () => {
  const { cluster, start } = rig();
  await start('mounts: ["src:/src"]');
  rmSync(at('src'), { recursive: true });
  const config = { spec: {}, warnings: [], directories: [at('src')] };
  await expect(withMountedDirectories(config, cluster.stateDirectory, start)).rejects.toThrow('no longer exists');
});

test.each([
  ['mounts', 'mounts: ["src:/src"]', 'mounts: []'],
  ['caFiles', 'caFiles: [ca.cer]', 'caFiles: []'],
  ['mirrors', 'mirrors: {docker.io: "https://mirror.example"}', 'mirrors: {}'],
] as const)('%s can be emptied', async (field, text, empty) => {
  const { cluster, start } = rig();
  await start(text);
  await start(empty);
  expect(cluster.record?.spec[field]).toEqual([]);
});

test.each([
  ['its own mount has gone', 'audit/policy.yaml:/audit/policy.yaml', '{}'],
  ['the mount of its directory was removed', 'audit:/audit', 'mounts: []'],
])("a flag's file is replaced by a copy if %s", async (_, mount, change) => {
  const { cluster, start, boots, lines } = rig();
  await start(`{mounts: ["${mount}"], ${audit}}`);
  rmSync(at('audit'), { recursive: true });
  await start(change);
  const mounts = boots.at(-1)?.mounts ?? [];
  expect(mounts.map(({ nodePath, hostPath }) => [nodePath, readFileSync(hostPath, 'utf8')])).toEqual([
    ['/audit/policy.yaml', 'rules'],
  ]);
  expect(lines.at(-1)).toContain('uses a copy');
  await cluster.delete();
  expect(readdirSync(at('state'))).toEqual([]);
});
