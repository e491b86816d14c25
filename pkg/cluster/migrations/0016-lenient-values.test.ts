import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { pathOnDisk } from '../model/state/node-disk.ts';
import { rewriteLenientValues, withStrictSettings } from './0016-lenient-values.ts';

const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const kubeletConfig = '/var/lib/kubelet/config.yaml';

/** Returns a function that reads a file of the migrated disk. */
async function migrated(files: Readonly<Record<string, string>>): Promise<(file: string) => string> {
  const disk = temporaryDirectory('lenient-values-');
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(pathOnDisk(disk, file)), { recursive: true });
    writeFileSync(pathOnDisk(disk, file), text);
  }
  await rewriteLenientValues.migrateDisk?.(disk);
  return (file) => readFileSync(pathOnDisk(disk, file), 'utf8');
}

test("a node's files lose the values that its components reject", async () => {
  const read = await migrated({
    [manifest]: '- --runtime-config=batch/v1=yes,api/beta=On,apps/v1=false\n- --oidc-required-claim=mfa=yes\n',
    [kubeletConfig]: 'featureGates: {MemoryQOS: true, HPAScaleToZero: true}\ncontainerLogMaxFiles: 1\nmaxPods: 9\n',
  });
  expect(read(manifest)).toBe(
    '- --runtime-config=batch/v1=true,api/beta=true,apps/v1=false\n- --oidc-required-claim=mfa=yes\n',
  );
  expect(readYaml(read(kubeletConfig))).toEqual({ featureGates: { HPAScaleToZero: true }, maxPods: 9 });
});

test('a valid file keeps its text', async () => {
  const text = '# Mine.\nfeatureGates: {HPAScaleToZero: true}\n';
  expect((await migrated({ [kubeletConfig]: text }))(kubeletConfig)).toBe(text);
});

test('the settings lose them too', () => {
  const runtimeConfig = { component: 'kube-apiserver', name: 'runtime-config' } as const;
  const patch = { kind: 'KubeProxyConfiguration', node: 'm-k8s' };
  const spec = withStrictSettings({
    quick: true,
    extraArgs: [
      { ...runtimeConfig, value: 'batch/v1/jobs=enabled' },
      { component: 'etcd', name: 'peer-skip-client-san-verification', value: 'true' },
    ],
    kubeadmPatches: [{ ...patch, fields: { mode: 'ipvs', featureGates: { MemoryQOS: true } } }],
  });
  expect(spec.extraArgs).toEqual([{ ...runtimeConfig, value: 'batch/v1/jobs=true' }]);
  expect(spec.kubeadmPatches).toEqual([{ ...patch, fields: { mode: 'ipvs', featureGates: {} } }]);
});
