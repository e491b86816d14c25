import { parse } from 'yaml';
import { configFieldTypes } from '../../api/componentconfig/kubelet-fields.ts';
import type { JsonObject } from '../../base/json.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { fieldRules, fieldsWithoutEffect } from './config-fields.ts';
import { settingsFrom } from './config.ts';

test('every rule is for a field of KubeletConfiguration', () => {
  expect(Object.keys(configFieldTypes)).toEqual(expect.arrayContaining(Object.keys(fieldRules)));
});

/** A value of the field's type that is not the default of any field. */
const unusual = { string: 'unusual', number: 987_654, boolean: true, list: ['unusual'], object: { unusual: 'x' } };

const names = (choose: 'only' | 'unneeded'): readonly string[] =>
  Object.entries(fieldRules).flatMap(([name, rule]) => (choose in rule ? [name] : []));

test.each(names('only'))('rejects a non-default %s by name', (name) => {
  const rule = fieldRules[name];
  const isTrue = typeof rule === 'object' && 'only' in rule && rule.only.includes(true);
  const value = isTrue ? false : unusual[configFieldTypes[name] as keyof typeof unusual];
  expect(() => settingsFrom({ [name]: value }, defaultKubernetesVersion)).toThrow(
    new RegExp(`${name}.*(is not supported by|unknown field)`),
  );
});

test.each(names('unneeded'))('accepts a non-default %s with a warning', (name) => {
  const rule = fieldRules[name];
  const byDefault = typeof rule === 'object' && 'unneeded' in rule ? rule.unneeded : undefined;
  const value = byDefault === true ? false : unusual[configFieldTypes[name] as keyof typeof unusual];
  for (const source of [{ [name]: value }, { [name]: byDefault }] as readonly JsonObject[])
    expect(() => settingsFrom(source, defaultKubernetesVersion)).not.toThrow();
  expect(fieldsWithoutEffect({ [name]: value })).toEqual([{ field: name, why: expect.any(String) as string }]);
  expect(fieldsWithoutEffect({ [name]: byDefault as never })).toEqual([]);
});

test('accepts a kubeadm-generated configuration with empty values, without warnings', () => {
  const source = parse(`
apiVersion: kubelet.config.k8s.io/v1beta1
authentication:
  anonymous: {enabled: false}
  webhook: {cacheTTL: 0s, enabled: true}
  x509: {clientCAFile: /etc/kubernetes/pki/ca.crt}
authorization: {mode: Webhook, webhook: {cacheAuthorizedTTL: 0s, cacheUnauthorizedTTL: 0s}}
cgroupDriver: systemd
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
containerRuntimeEndpoint: ""
cpuManagerReconcilePeriod: 0s
crashLoopBackOff: {}
evictionPressureTransitionPeriod: 0s
fileCheckFrequency: 0s
healthzBindAddress: 127.0.0.1
healthzPort: 10248
httpCheckFrequency: 0s
imageMaximumGCAge: 0s
imageMinimumGCAge: 0s
kind: KubeletConfiguration
logging:
  flushFrequency: 0
  options: {json: {infoBufferSize: "0"}, text: {infoBufferSize: "0"}}
  verbosity: 0
memorySwap: {}
nodeStatusReportFrequency: 0s
nodeStatusUpdateFrequency: 0s
resolvConf: /run/systemd/resolve/resolv.conf
rotateCertificates: true
runtimeRequestTimeout: 0s
shutdownGracePeriod: 0s
shutdownGracePeriodCriticalPods: 0s
staticPodPath: /etc/kubernetes/manifests
streamingConnectionIdleTimeout: 0s
syncFrequency: 0s
volumeStatsAggPeriod: 0s
`) as JsonObject;
  expect(settingsFrom(source, defaultKubernetesVersion)).toMatchObject({
    clusterDomain: 'cluster.local',
    restartDelayMsMax: 300_000,
  });
  expect(fieldsWithoutEffect(source)).toEqual([]);
});

test('explicit upstream defaults do not count as changes', () => {
  expect(
    fieldsWithoutEffect({
      syncFrequency: '1m0s',
      streamingConnectionIdleTimeout: '4h0m0s',
      runtimeRequestTimeout: '120s',
    }),
  ).toEqual([]);
});
