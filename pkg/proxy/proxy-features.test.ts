import { proxyFeatures } from './proxy-features.ts';
import { proxySettings } from './settings.ts';

test.each([
  ['', 'the default will change'],
  ['ipvs', 'deprecated'],
])('mode %j causes a warning from 1.37 on', (mode, warning) => {
  expect(proxyFeatures(new Map(), mode, '1.36').warnings).toEqual([]);
  expect(proxyFeatures(new Map(), mode, '1.37').warnings).toEqual([expect.stringContaining(warning)]);
});

test('the configuration can disable IPVS, and gates of other components cause a warning', () => {
  const { featureGates } = proxySettings({ featureGates: { KubeProxyIPVS: false, MemoryQoS: true } }).settings;
  expect(() => proxyFeatures(featureGates, 'ipvs', '1.37')).toThrow('needs the feature gate KubeProxyIPVS');
  expect(proxyFeatures(featureGates, 'nftables', '1.37').warnings).toEqual([expect.stringContaining('MemoryQoS')]);
});

test('a gate that does not exist is an error', () => {
  expect(() => proxyFeatures(new Map([['KubeProxyIpvs', 'true']]), '', '1.37')).toThrow('unrecognized feature gate');
});
