import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { Registry } from '../../base/metrics/registry.ts';
import { readEmulatedVersion, readMinCompatibilityVersion } from './emulated-version.ts';
import { featureMetrics } from './feature-metrics.ts';
import { Features } from './features.ts';
import { fixedGates } from './fixed-gates.ts';
import { readFeatures } from './read-features.ts';
import { switchableGates } from './switchable-gates.ts';

describe('--emulated-version', () => {
  test.each([
    [[], '1.36'],
    [['1.36'], '1.36'],
    [['1.37'], '1.37'],
    [['kube=1.37'], '1.37'],
    [['v1.37.0'], '1.37'],
  ])('%j selects %s', (values, version) => {
    expect(readEmulatedVersion(values)).toBe(version);
  });

  test.each([
    [['1.33'], 'emulation version 1.33 is not between [1.34, 1.38]'],
    [['kube=1.99'], 'emulation version 1.99 is not between [1.34, 1.38]'],
    [['1.37.1'], 'patch version not allowed, got: kube=1.37.1'],
    [['wardle=1.2'], 'component not registered: wardle'],
    [['1.36', 'kube=1.37'], 'duplicate version flag, kube=1.36 and kube=1.37'],
    [['latest'], 'could not parse "latest" as version'],
  ])('%j is rejected', (values, message) => {
    expect(() => readEmulatedVersion(values)).toThrow(message);
  });

  test('--min-compatibility-version is the emulated version or the one before', () => {
    expect(readEmulatedVersion(['1.37'], ['kube=1.36'])).toBe('1.37');
    expect(readEmulatedVersion(['1.37'], ['1.37'])).toBe('1.37');
    expect([[], ['kube=1.37']].map(readMinCompatibilityVersion)).toEqual([undefined, '1.37']);
    expect(() => readEmulatedVersion(['1.37'], ['1.35'])).toThrow('--min-compatibility-version=1.35 is not supported');
    expect(() => readEmulatedVersion([], ['1.37'])).toThrow(
      'minCompatibilityVersion version 1.37 is not between [1.33, 1.36]',
    );
  });
});

describe('--feature-gates', () => {
  const read = (version: KubernetesVersion, name: string, value: boolean): ReturnType<typeof readFeatures> =>
    readFeatures(new Map([[name, String(value)]]), version);

  test.each([
    ['True', true],
    ['1', true],
    ['T', true],
    ['FALSE', false],
    ['0', false],
  ])('%s means %s, as in Go', (text, value) => {
    expect(readFeatures(new Map([['HPAScaleToZero', text]]), '1.36').features.enabled('HPAScaleToZero')).toBe(value);
  });

  test('AllBeta=false is reported to have no effect', () => {
    expect(read('1.36', 'AllBeta', false).warnings).toEqual([expect.stringContaining('has no effect')]);
  });

  test('defaults follow the version, and can be changed in both', () => {
    const all = [
      new Features('1.36'),
      read('1.36', 'HPAScaleToZero', true).features,
      new Features('1.37'),
      read('1.37', 'kube:HPAScaleToZero', false).features,
    ];
    expect(all.map((features) => features.enabled('HPAScaleToZero'))).toEqual([false, true, true, false]);
  });

  test.each([
    ['1.34', 'NodeDeclaredFeatures', true, 'unrecognized feature gate: NodeDeclaredFeatures'],
    ['1.35', 'LoadBalancerIPMode', true, 'unrecognized feature gate: LoadBalancerIPMode'],
    ['1.35', 'InPlacePodVerticalScaling', false, 'feature is locked to true'],
    ['1.35', 'AggregatedDiscoveryRemoveBetaType', false, 'feature is locked to true'],
    ['1.36', 'HPAGeneration', true, 'unrecognized feature gate: HPAGeneration'],
    ['1.37', 'SidecarContainers', true, 'unrecognized feature gate: SidecarContainers'],
    ['1.37', 'ClusterTrustBundle', false, 'feature is locked to true'],
    ['1.37', 'DeclarativeValidationTakeover', true, 'feature is locked to false'],
    ['1.37', 'HostnameOverride', false, 'feature is locked to true'],
    ['1.38', 'DynamicResourceAllocation', true, 'unrecognized feature gate: DynamicResourceAllocation'],
    ['1.38', 'EnvFiles', false, 'feature is locked to true'],
  ] as const)('%s rejects %s=%s', (version, name, value, message) => {
    expect(() => read(version, name, value)).toThrow(message);
  });

  test('changing a gate that is not implemented causes a warning', () => {
    expect(read('1.37', 'VolumeBindMountOptions', true).warnings).toEqual([
      '--feature-gates=VolumeBindMountOptions=true has no effect: this server is built with VolumeBindMountOptions=false',
    ]);
  });

  test('a gate has no effect while its API is alpha', () => {
    const all = [read('1.34', 'PodCertificateRequest', true), read('1.35', 'PodCertificateRequest', true)];
    expect(all.map(({ features, warnings }) => [features.enabled('PodCertificateRequest'), warnings.length])).toEqual([
      [false, 1],
      [true, 0],
    ]);
  });

  test('no gate is both switchable and fixed', () => {
    expect(Object.keys(switchableGates).filter((name) => fixedGates.has(name))).toEqual([]);
  });
});

test('metrics report the version and the gates that it has', async () => {
  const registry = new Registry();
  registry.register(...featureMetrics(new Features('1.37', { HPAScaleToZero: false })));
  const text = await registry.metrics();
  expect(text).toContain('git_version="v1.37.0"');
  expect(text).toContain('kubernetes_feature_enabled{name="HPAScaleToZero",stage="BETA"} 0');
  expect(text).toContain('kubernetes_feature_enabled{name="HostnameOverride",stage=""} 1');
  expect(text).not.toContain('SidecarContainers');
});

test('the default of DRANodeAllocatableResources follows the minimum compatibility version', () => {
  const gate = 'DRANodeAllocatableResources';
  expect(new Features('1.38').enabled(gate)).toBe(false);
  expect(new Features('1.38', {}, '1.38').enabled(gate)).toBe(true);
  expect(readFeatures(new Map([[gate, 'true']]), '1.38').features.enabled(gate)).toBe(true);
  expect(readFeatures(new Map([[gate, 'false']]), '1.38', '1.38').features.enabled(gate)).toBe(false);
});
