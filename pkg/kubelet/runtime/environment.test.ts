import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { defaultKubernetesVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { EnvVar, Pod } from '../../generated/types/core-v1.ts';
import type { ClusterObjects } from '../cluster/cluster-objects.ts';
import type { NodeFacts } from '../pod/downward.ts';
import { containerEnvironment } from './environment.ts';

const directory = temporaryDirectory('environment-');
const volume = path.join(directory, 'volume');
mkdirSync(volume);
writeFileSync(path.join(volume, 'app.env'), "PORT='80'\nEMPTY=''\n");
writeFileSync(path.join(directory, 'node.env'), "PORT='22'\n");
symlinkSync('app.env', path.join(volume, 'link'));
symlinkSync('../node.env', path.join(volume, 'out'));

/** Returns the environment of a container with one variable that is read from a file. */
async function variables(
  file: string,
  key: string,
  optional = false,
  volumeName = 'config',
  version: KubernetesVersion = defaultKubernetesVersion,
): Promise<object> {
  const env: EnvVar[] = [{ name: 'A', valueFrom: { fileKeyRef: { volumeName, path: file, key, optional } } }];
  const container = { name: 'c', env };
  const pod = { metadata: { name: 'p' }, spec: { containers: [container] } } as unknown as Pod;
  const objects = { services: () => [] } as unknown as ClusterObjects;
  return Object.fromEntries(
    await containerEnvironment(pod, container, { objects, version }, {} as NodeFacts, new Map([['config', volume]])),
  );
}

testWith(linux)('a value comes from a file that an earlier container wrote', async () => {
  expect(await variables('app.env', 'PORT')).toEqual({ A: '80' });
  expect(await variables('link', 'PORT')).toEqual({ A: '80' });
});

testWith(linux)('a missing file or key blocks the container, and only the key can be optional', async () => {
  await expect(variables('app.env', 'HOST')).rejects.toThrow('couldn\'t find key HOST in file "app.env"');
  await expect(variables('none', 'PORT')).rejects.toThrow('file "none" not found in volume "config"');
  await expect(variables('app.env', 'PORT', true, 'other')).rejects.toThrow('no container mounts the volume "other"');
  expect(await variables('app.env', 'HOST', true)).toEqual({});
  await expect(variables('none', 'PORT', true)).rejects.toThrow('file "none" not found');
});

testWith(linux)('an empty value counts as a missing key before 1.38', async () => {
  expect(await variables('app.env', 'EMPTY', true, 'config', '1.37')).toEqual({});
  expect(await variables('app.env', 'EMPTY', false, 'config', '1.38')).toEqual({ A: '' });
});

test('does not read host files', async () => {
  for (const file of ['out', '../node.env', '.']) await expect(variables(file, 'PORT')).rejects.toThrow('not found');
});

test('envFrom leaves out the binaryData of a ConfigMap', async () => {
  const container = { name: 'c', envFrom: [{ configMapRef: { name: 'm' } }] };
  const pod = { metadata: { name: 'p' }, spec: { containers: [container] } } as unknown as Pod;
  const map = { data: { A: 'text' }, binaryData: { B: 'AAE=' } };
  const objects = { services: () => [], configMap: async () => map } as unknown as ClusterObjects;
  expect([
    ...(await containerEnvironment(
      pod,
      container,
      { objects, version: defaultKubernetesVersion },
      {} as NodeFacts,
      new Map(),
    )),
  ]).toEqual([['A', 'text']]);
});
