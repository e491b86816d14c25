import { rangesOf } from '../config/address-ranges.ts';
import { parseConfig } from './config-file.ts';

function read(networking: string): readonly string[] {
  const text = `{kind: Cluster, apiVersion: kind.x-k8s.io/v1alpha4, networking: {${networking}}}`;
  const { spec, warnings } = parseConfig(text, __dirname, __dirname);
  const { pods, services } = rangesOf(spec);
  return [pods.join(), services.join(), ...warnings];
}

test.each([
  ['podSubnet: 192.168.0.0/16, serviceSubnet: 10.0.0.1/16', ['192.168.0.0/16', '10.0.0.0/16']],
  ['ipFamily: dual', ['172.16.0.0/16,fd00:10:244::/56', '10.96.0.0/12,fd00:10:96::/112']],
  ['ipFamily: dual, serviceSubnet: "10.1.0.0/16,fd01::/108"', [expect.anything(), '10.1.0.0/16,fd01::/108']],
])('networking: {%s}', (networking, expected) => {
  expect(read(networking)).toEqual(expected);
});

test.each([
  'serviceSubnet: nonsense',
  'podSubnet: "10.1.0.0/16,10.2.0.0/16"',
  'ipFamily: both',
  'ipFamily: ipv6',
  'podSubnet: "10.1.0.0/16,fd01::/56"',
  'podSubnet: "fd01::/56,10.1.0.0/16", ipFamily: dual',
])('networking: {%s} is rejected', (networking) =>
  expect(() => read(networking)).toThrow(`networking.${networking.split(':')[0]}`),
);

test('a kubeadm patch overrides a range', () => {
  const text = `{kind: Cluster, apiVersion: kind.x-k8s.io/v1alpha4, networking: {serviceSubnet: 10.1.0.0/16},
    kubeadmConfigPatches: ["{kind: ClusterConfiguration, networking: {serviceSubnet: 10.2.0.0/16}}"]}`;
  expect(parseConfig(text, __dirname, __dirname)).toMatchObject({ spec: { serviceCidr: '10.2.0.0/16' }, warnings: [] });
});
