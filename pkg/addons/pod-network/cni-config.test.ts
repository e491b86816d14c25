import { cniConfig, mergedCniConfig, usesBridge } from './cni-config.ts';

const ownConfig = cniConfig('coxswain', ['172.16.0.0/24'], 1500, false);

test.each([
  ['bridge', { type: 'bridge', bridge: 'cni0' }],
  ['ptp', { type: 'ptp' }],
])('a configuration with %s and ptp, which starts no pod, is repaired without a reboot', (_, plugin) => {
  const broken = JSON.stringify({ name: 'coxswain', plugins: [plugin, { type: 'ptp' }, { type: 'istio-cni' }] });
  expect(usesBridge(broken)).toBe(false);
  expect(JSON.parse(mergedCniConfig(ownConfig, broken))).toMatchObject({
    plugins: [{ type: 'ptp', mtu: 1500 }, { type: 'portmap' }, { type: 'bandwidth' }, { type: 'istio-cni' }],
  });
});
