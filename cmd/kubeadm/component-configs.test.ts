/** The configurations that kubeadm writes list every field. The components must read the unset ones as defaults. */
import { yamlText } from '../../pkg/api/yaml/yaml-text.ts';
import type { JsonObject } from '../../pkg/base/json.ts';
import { kubeProxyConfiguration } from '../../pkg/kubeadm/cluster/node-daemons.ts';
import { completeCluster } from '../../pkg/kubeadm/config/defaults.ts';
import { unsetKubeletFields } from '../../pkg/kubeadm/config/unset-fields.ts';
import { kubeletConfiguration } from '../../pkg/kubeadm/kubelet/kubelet-files.ts';
import { fieldsWithoutEffect } from '../../pkg/kubelet/settings/config-fields.ts';
import { settingsFrom } from '../../pkg/kubelet/settings/config.ts';
import { parseConfiguration, proxySettings } from '../../pkg/proxy/settings.ts';

const cluster = completeCluster({ kubernetesVersion: 'v1.36.2' });
const proxyFile = yamlText(kubeProxyConfiguration({ cluster }));

test('kube-proxy reads the unset fields as defaults, without a warning', () => {
  const { settings } = proxySettings({
    clientConnection: { kubeconfig: '/var/lib/kube-proxy/kubeconfig.conf' },
    clusterCIDR: cluster.networking.podSubnet,
  });
  expect(proxySettings(parseConfiguration(proxyFile))).toEqual({ settings, warnings: [] });
});

test.each([
  ['metricsBindAddress: ""', 'metricsBindAddress: 0.0.0.0', { metricsBindAddress: '0.0.0.0:10249' }],
  ['mode: ""', 'mode: "ipvs"', { mode: 'ipvs' }],
  ['strictARP: false', 'strictARP: true', { ipvs: { strictArp: true } }],
  ['masqueradeAll: false', 'masqueradeAll: true', { masqueradeAll: true }],
  ['maxPerCore: null', 'maxPerCore: 0', { conntrack: { maxPerCore: 0 } }],
])('kube-proxy obeys an edit of the line %s', (line, replacement, settings) => {
  expect(proxySettings(parseConfiguration(proxyFile.replace(line, replacement)))).toMatchObject({ settings });
});

test('the kubelet reads the unset fields as defaults, without a warning', () => {
  const complete = kubeletConfiguration(cluster);
  const minimal = Object.fromEntries(Object.entries(complete).filter(([name]) => !(name in unsetKubeletFields)));
  const valuesOf = (fields: JsonObject): object => ({ ...settingsFrom(fields, '1.36'), source: undefined });
  expect(valuesOf(complete)).toEqual(valuesOf(minimal));
  expect(fieldsWithoutEffect(complete)).toEqual([]);
});
