import { services } from '../client/resources.ts';
import { Iptables } from '../base/iptables/iptables.ts';
import { IptablesWriter } from './iptables/iptables-writer.ts';
import { ProxyRig } from './testing/proxy-rig.ts';

test.each([
  ['1.35', {}, true],
  ['1.38', {}, true],
  ['1.38', { AllowServiceExternalIPs: false }, false],
] as const)('in %s with the gates %j, an external IP has rules: %s', async (version, featureGates, hasRules) => {
  const rig = new ProxyRig();
  rig.version = version;
  rig.serve(0);
  rig.server.change(services, 'a/s0', (service) => ({
    ...service,
    spec: { ...service.spec, externalIPs: ['203.0.113.7'] },
  }));
  const run = jest.fn(rig.kernel.run);
  rig.start('IPv4', new IptablesWriter(new Iptables('nft', run, 'IPv4')), { featureGates });
  await rig.advanceSeconds(1);
  await rig.end();
  const rules = run.mock.calls.map(([, , input]) => input).join('');
  expect(rules).toContain('10.96.0.1');
  expect(rules.includes('203.0.113.7')).toBe(hasRules);
});
