/** A later release has another default version. Everything that releases up to 2.2.0 stored must stay at 1.36. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { checkRequestedComponents } from '../../../pkg/cluster/component-flags/check-components.ts';
import { checkFlags } from '../../../cmd/envtest-assets/check-flags.ts';
import { nodeVersion } from '../../../cmd/single-node/node-version.ts';
import { singleNodeOptions } from '../../../cmd/single-node/options.ts';
import { readEmulatedVersion } from '../../../pkg/api/features/emulated-version.ts';
import { emulatedVersionFlags, emulatedVersionIn } from '../../../pkg/base/flags/emulated-version-flag.ts';
import { kubernetesVersions } from '../../../pkg/base/kubernetes-version.ts';
import { parseOptions } from '../../../pkg/base/options.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { completeRecord } from '../../../pkg/cluster/migrations/records.ts';
import { quickFlags, specOfQuickFlags } from '../../../pkg/cluster/model/settings/quick-flags.ts';
import { completeSpec } from '../../../pkg/cluster/model/settings/resolve.ts';
import { startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { selectedFeatures } from '../../../pkg/libraries/embedded/core.ts';
import { assetScripts } from '../../../pkg/libraries/embedded/envtest/asset-scripts.ts';
import { versionOf } from '../../../pkg/kubeadm/config/cluster-version.ts';
import { initSettings, storedCluster } from '../../../pkg/kubeadm/config/load.ts';
import { readDocuments } from '../../../pkg/kubeadm/config/read-documents.ts';
import { upgradeTarget } from '../../../pkg/kubeadm/upgrade/version-policy.ts';
import { fromSavedState, toSavedState } from '../../../pkg/tools/playground/browser/saved-state.ts';
import { stateOfObjects } from '../../../pkg/libraries/saved-state/state-of-objects.ts';

jest.mock('../../../pkg/base/kubernetes-version.ts', () => ({
  ...jest.requireActual<object>('../../../pkg/base/kubernetes-version.ts'),
  defaultKubernetesVersion: '1.37',
  defaultGitVersion: 'v1.37.0',
}));

const directory = temporaryDirectory('another-default-');

const versionOfNode = (...flags: string[]): Promise<string> => nodeVersion(parseOptions(singleNodeOptions, flags));

test('a new control plane and a new node get the default', async () => {
  expect(selectedFeatures({}).version).toBe('1.37');
  expect(await versionOfNode(`--state=${path.join(directory, 'missing.tar')}`)).toBe('1.37');
});

test.each(kubernetesVersions)('stored flags name %s', (version) => {
  expect(emulatedVersionFlags(version)).toEqual([`--emulated-version=${version}`]);
  expect(quickFlags(completeSpec({ quick: true, kubernetesVersion: version }))).toEqual([
    '--pod-network-cidr=172.16.0.0/16',
    '--service-cidr=10.96.0.0/12',
    `--kubernetes-version=${version}`,
  ]);
});

test('envtest assets keep the default of the release that wrote them', () => {
  const scripts = assetScripts({ node: 'node', start: 'start.cjs', controllers: '' }, 'linux');
  expect(scripts['kube-apiserver']).toContain('version=1.37\n');
  const batchFiles = assetScripts({ node: 'node', start: 'start.cjs', controllers: '' }, 'win32');
  expect(batchFiles['kube-apiserver.cmd']).toContain('check-and-serve 1.37 ');
});

test('a component whose manifest names no version runs 1.36', () => {
  expect(readEmulatedVersion([])).toBe('1.36');
  expect(emulatedVersionIn('kube-apiserver --secure-port=6443')).toBe('1.36');
});

test('a quick cluster whose flags name no version runs 1.36', async () => {
  expect(specOfQuickFlags([], 'quick.json').kubernetesVersion).toBe('1.36');
  expect(await versionOfNode('--join=node.conf')).toBe('1.36');
});

test('a cluster whose record names no version runs 1.36', () => {
  const record = { version: 1, spec: { driver: 'docker' }, isComplete: true } as const;
  expect(completeRecord(directory, record).spec.kubernetesVersion).toBe('1.36');
});

test.each(['--from', '--state'])('a node that starts with %s has the version of the file', async (flag) => {
  const savedNode = path.join(directory, 'saved.tar');
  writeFileSync(savedNode, gunzipSync(readFileSync(path.join(__dirname, './stores/saved-node-1.tar.gz'))));
  expect(await versionOfNode(`${flag}=${savedNode}`)).toBe('1.36');
});

test('kubeadm keeps a cluster whose configuration names no version at 1.36', () => {
  const configMap = 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration';
  expect(versionOf(storedCluster(readDocuments(Buffer.from(configMap), 'kubeadm-config')))).toBe('1.36');
  expect(upgradeTarget('v1.36.0', '')).toBe('v1.36.2');
});

test('saved objects without a version open as 1.36', () => {
  const { snapshot } = stateOfObjects([{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' } }], 0);
  expect(selectedFeatures({ from: snapshot }).version).toBe('1.36');
});

test('the playground saves the version, although a new cluster has the same', async () => {
  const controlPlane = await startControlPlane({ controllers: [] });
  const snapshot = controlPlane.snapshot();
  await controlPlane.stop();
  const saved = fromSavedState(toSavedState(snapshot, 0, snapshot));
  expect(selectedFeatures({ from: saved }).version).toBe('1.37');
});

describe('a request without a version that only 1.36 accepts', () => {
  const gate = 'AnyVolumeDataSource';
  const gateFlag = { component: 'kube-apiserver', name: 'feature-gates', value: `${gate}=true` } as const;
  const apiFlag = {
    component: 'kube-apiserver',
    name: 'runtime-config',
    value: 'networking.k8s.io/v1beta1=true',
  } as const;

  test.each([
    ['a gate', { featureGates: { [gate]: true } }, gate],
    ["a component's flag", { extraArgs: [gateFlag] }, gate],
    ['an API', { extraArgs: [apiFlag] }, 'networking.k8s.io/v1beta1'],
  ])('with %s is rejected, with the fix', (_, spec, cause) => {
    expect(() => checkRequestedComponents(spec)).toThrow(cause);
    expect(() => checkRequestedComponents(spec)).toThrow('--kubernetes-version=1.36');
    expect(() => checkRequestedComponents({ ...spec, kubernetesVersion: '1.36' })).not.toThrow();
  });

  test('is rejected if it names the default, or if 1.36 rejects it too', () => {
    expect(() => checkRequestedComponents({ featureGates: { [gate]: true }, kubernetesVersion: '1.37' })).toThrow(gate);
    expect(() => checkRequestedComponents({ featureGates: { [gate]: true, Typo: true } })).toThrow('unrecognized');
  });

  test('is rejected by a single node', async () => {
    await expect(versionOfNode(`--extra-args=${JSON.stringify([gateFlag])}`)).rejects.toThrow(
      '--kubernetes-version=1.36',
    );
  });

  test("is rejected by envtest's API server", () => {
    const flags = ['--secure-port=1', `--feature-gates=${gate}=true`];
    expect(() => checkFlags('1.37', flags)).toThrow('coxswain envtest-assets --kubernetes-version=1.36');
  });

  function kubeadmVersion(apiVersion: string, fields: string): string {
    const text = `apiVersion: kubeadm.k8s.io/${apiVersion}\nkind: ClusterConfiguration\n${fields}`;
    const host = { hostname: 'node', address: () => '192.0.2.10', randomToken: () => 'abcdef.0123456789abcdef' };
    return initSettings(readDocuments(Buffer.from(text), 'config'), host).cluster.kubernetesVersion;
  }

  test.each([
    ['v1beta3', ''],
    ['v1beta4', 'featureGates: {PublicKeysECDSA: true}'],
    ['v1beta4', `apiServer: {extraArgs: [{name: feature-gates, value: ${gate}=true}]}`],
  ])('is rejected by kubeadm with %s and "%s"', (apiVersion, fields) => {
    expect(() => kubeadmVersion(apiVersion, fields)).toThrow('"kubernetesVersion: v1.36.2"');
    expect(kubeadmVersion(apiVersion, `${fields}\nkubernetesVersion: v1.36.2`)).toBe('v1.36.2');
  });

  test('kubeadm takes "stable" for the default version', () => {
    expect(kubeadmVersion('v1beta4', 'kubernetesVersion: stable')).toBe('v1.37.0');
  });
});
