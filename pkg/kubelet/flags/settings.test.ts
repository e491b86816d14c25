import { configFieldTypes } from '../../api/componentconfig/kubelet-fields.ts';
import { checkFlags } from '../../base/flags/check-flags.ts';
import type { JsonObject } from '../../base/json.ts';
import { parseOptions } from '../../base/options.ts';
import { fieldRules } from '../settings/config-fields.ts';
import { recordedFlags } from '../../../test/support/upstream-flags.ts';
import { fieldFlags } from './field-flags.ts';
import { nodeLabels } from './flag-values.ts';
import { kubeletOptions } from './options.ts';
import { settingsWithFlags, type CheckedSettings } from './settings.ts';

function read(line: string, file: JsonObject = {}): CheckedSettings {
  const options = parseOptions(kubeletOptions, line.split(' '));
  checkFlags(options);
  return settingsWithFlags(options, file);
}

test('a boolean flag needs no value, even before another flag', () => {
  const { source, failSwapOn } = read('--rotate-certificates --fail-swap-on --anonymous-auth=false --v=2').settings;
  expect([source['rotateCertificates'], failSwapOn]).toEqual([true, true]);
  expect(source['authentication']).toMatchObject({ anonymous: { enabled: false } });
  expect(read('--fail-swap-on=false').settings.failSwapOn).toBe(false);
});

test('a misspelled gate or a value outside its limits is an error in the file too', () => {
  expect(() => read('', { featureGates: { MemoryQOS: true } })).toThrow('unrecognized feature gate: MemoryQOS');
  expect(() => read('', { containerLogMaxFiles: 1 })).toThrow('containerLogMaxFiles: 1 must be at least 2');
  expect(() => read('--container-log-max-files=3', { containerLogMaxFiles: 1 })).not.toThrow();
});

test('every flag names a field, and has a description if that field has an effect', () => {
  for (const [name, , path, description] of fieldFlags) {
    const [field = ''] = path.split('.');
    expect([name, Object.hasOwn(configFieldTypes, field)]).toEqual([name, true]);
    if (fieldRules[field] === undefined) expect([name, description]).not.toEqual([name, '']);
  }
});

test("the defaults in upstream's --help are valid, and cause no warning", () => {
  const flags = recordedFlags('kubelet').filter(({ name }) => fieldFlags.some(([flag]) => flag === name));
  // The help has these words for an empty value.
  const withDefault = flags.filter((flag) => ![undefined, 'none', "''"].includes(flag.default));
  const given = withDefault.map((flag) => `--${flag.name}=${flag.default}`);
  expect(given.length).toBeGreaterThan(40);
  expect(read(given.join(' ').replace(/=\[(\w*)\]/g, '=$1')).warnings).toEqual([]);
});

test.each<[string, JsonObject, JsonObject]>([
  [
    '--system-reserved=cpu=1,memory=1Gi --system-reserved=cpu=2',
    { systemReserved: { pid: '100' } },
    { systemReserved: { cpu: '2', memory: '1Gi' } },
  ],
  [
    '--eviction-hard=memory.available<5%,nodefs.available<1Gi',
    { mergeDefaultEvictionSettings: true },
    { evictionHard: { 'memory.available': '5%', 'nodefs.available': '1Gi' } },
  ],
  ['--eviction-hard=', {}, { evictionHard: {} }],
  [
    '--cluster-dns=192.0.2.1 --cluster-dns=192.0.2.2',
    { clusterDNS: ['192.0.2.9'] },
    { clusterDNS: ['192.0.2.1', '192.0.2.2'] },
  ],
  [
    '--feature-gates=PodsAPI=T,MemoryQoS=false',
    { featureGates: { MemoryQoS: true, KubeletInUserNamespace: true } },
    { featureGates: { PodsAPI: true, MemoryQoS: false, KubeletInUserNamespace: true } },
  ],
  [
    '--reserved-memory=0:memory=1Gi;1:memory=2Gi --reserved-memory=2:memory=3Gi',
    {},
    { reservedMemory: ['1Gi', '2Gi', '3Gi'].map((memory, numaNode) => ({ numaNode, limits: { memory } })) },
  ],
  [
    '--register-with-taints=old:NoExecute --register-with-taints=a=b:NoSchedule,c=:NoExecute',
    { registerWithTaints: [{ key: 'file', effect: 'NoSchedule' }] },
    {
      registerWithTaints: [
        { key: 'a', value: 'b', effect: 'NoSchedule' },
        { key: 'c', effect: 'NoExecute' },
      ],
    },
  ],
  [
    '--authentication-token-webhook-cache-ttl=0s',
    { authentication: { x509: { clientCAFile: '/ca.crt' } } },
    {
      authentication: {
        x509: { clientCAFile: '/ca.crt' },
        webhook: { enabled: true, cacheTTL: '0s' },
        anonymous: { enabled: false },
      },
    },
  ],
  [
    '--minimum-image-ttl-duration=0 --resolv-conf= --pod-manifest-path= --address=',
    { staticPodPath: '/manifests' },
    { imageMinimumGCAge: '0', resolvConf: '', staticPodPath: '', address: '0.0.0.0' },
  ],
  ['--node-status-update-frequency=4s', {}, { nodeStatusUpdateFrequency: '4s', nodeStatusReportFrequency: '5m0s' }],
  [
    '--enforce-node-allocatable=pods --cgroups-per-qos=false --enforce-node-allocatable=none',
    {},
    { enforceNodeAllocatable: ['none'] },
  ],
])('%s', (line, file, expected) => {
  const { source } = read(line, file).settings;
  expect(Object.fromEntries(Object.keys(expected).map((field) => [field, source[field]]))).toEqual(expected);
});

test('a flag and a field without effect get the same warning', () => {
  const why = 'is ignored: maxParallelImagePulls limits the pulls';
  expect(read('--registry-qps=20', { registryBurst: 40 }).warnings).toEqual([
    `registryBurst ${why}`,
    `--registry-qps ${why}`,
  ]);
});

test.each([
  ['--fail-swap-on=maybe', '--fail-swap-on: "maybe" must be true or false'],
  ['--eviction-hard=memory.available=1Gi', 'must have the form key<value'],
  ['--eviction-soft=memory.available<1Gi', 'grace period'],
  ['--kube-reserved=gpu=1', 'kubeReserved (--kube-reserved): cannot reserve "gpu" resource'],
  ['--image-gc-high-threshold=101', 'must be between 0 and 100'],
  ['--address=localhost', 'is not a valid IP address'],
  ['--register-with-taints=a=b', 'invalid taint'],
  ['--reserved-memory=memory=1Gi', 'must have the form 0:memory=1Gi'],
  ['--enforce-node-allocatable=pods,system-reserved', 'is not supported by this kubelet'],
  ['--lock-file=/run/kubelet.lock', 'is not supported'],
])('%s is rejected', (line, message) => {
  expect(() => read(line)).toThrow(message);
});

test('a node label needs no value, and cannot claim a role', () => {
  const labels = (text: string): object => nodeLabels(parseOptions(kubeletOptions, [`--node-labels=${text}`]));
  expect(labels('gpu,topology.kubernetes.io/zone=a')).toEqual({ gpu: '', 'topology.kubernetes.io/zone': 'a' });
  expect(() => labels('node-role.kubernetes.io/worker=')).toThrow("unknown 'kubernetes.io' or 'k8s.io' labels");
  expect(() => labels('a=b/c')).toThrow('"a=b/c" is invalid');
});
