import { readDocuments } from '../../../kubeadm/config/read-documents.ts';
import { initArguments, joinArguments } from './kubeadm-arguments.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { completeSpec } from '../../model/settings/resolve.ts';
import { FakeNode } from '../../testing/fake-node.ts';
import { kubeadmConfigFile } from './join-token.ts';

function fakeNode(name: string): { readonly node: ClusterNode; readonly fieldsOf: (kind: string) => unknown } {
  let config = '';
  const writeFile = (_: string, text: string): Promise<void> => Promise.resolve(void (config = text));
  return {
    node: { name, ip: '192.168.1.10', writeFile } as ClusterNode,
    fieldsOf: (kind) => readDocuments(Buffer.from(config), 'config').find((document) => document.kind === kind)?.fields,
  };
}

const token = 'abcdef.0123456789abcdef';
const settings = completeSpec({
  featureGates: { DRADeviceTaintRules: true, MemoryQoS: false },
  extraArgs: [
    { component: 'kube-apiserver', name: 'audit-policy-file', value: '/audit/policy.yaml' },
    { component: 'kubelet', name: 'max-pods', value: '50' },
    { component: 'kubelet', name: 'node-labels', value: 'tier=web', node: 'w1-k8s' },
  ],
  mounts: ['/audit', '/aud'].map((nodePath) => ({ hostPath: '/home', nodePath, readOnly: true })),
});

test('init gets feature gates, their API versions, extra flags, and the mounts that the flags refer to', async () => {
  const { node, fieldsOf } = fakeNode('m-k8s');
  const gates = { name: 'feature-gates', value: 'DRADeviceTaintRules=true,MemoryQoS=false' };
  expect(await initArguments(node, undefined, settings, token)).toContainEqual(expect.stringMatching(/^--config=/));
  expect(fieldsOf('ClusterConfiguration')).toMatchObject({
    apiServer: {
      extraArgs: [
        { name: 'runtime-config', value: 'resource.k8s.io/v1beta2=true' },
        gates,
        { name: 'audit-policy-file' },
      ],
      extraVolumes: [{ hostPath: '/audit', mountPath: '/audit', readOnly: true }],
    },
    controllerManager: { extraArgs: [gates] },
    scheduler: { extraArgs: [gates] },
  });
  expect(fieldsOf('InitConfiguration')).toMatchObject({
    nodeRegistration: { kubeletExtraArgs: [gates, { name: 'max-pods' }] },
  });
});

test("join gets the kubelet's flags for that node", async () => {
  const [worker, control] = [fakeNode('w1-k8s'), fakeNode('m2-k8s')];
  await joinArguments(worker.node, { endpoint: '192.168.1.100:6443', token }, settings);
  await joinArguments(control.node, { endpoint: '192.168.1.100:6443', token, certificateKey: 'key' }, settings);
  expect(worker.fieldsOf('JoinConfiguration')).toMatchObject({
    nodeRegistration: { kubeletExtraArgs: [{ name: 'feature-gates' }, { value: '50' }, { value: 'tier=web' }] },
  });
  expect(control.fieldsOf('JoinConfiguration')).toMatchObject({
    nodeRegistration: { kubeletExtraArgs: [{ name: 'feature-gates' }, { value: '50' }] },
    controlPlane: { certificateKey: 'key' },
  });
});

test('init gets extra volumes instead of the mounts that they cover, and the Service range of the API server', async () => {
  const { node, fieldsOf } = fakeNode('m-k8s');
  const volume = { name: 'policy', hostPath: '/aud', mountPath: '/audit', readOnly: true, pathType: 'Directory' };
  const range = { component: 'kube-apiserver', name: 'service-cluster-ip-range', value: '10.200.0.0/16' } as const;
  const extraVolumes = [{ component: 'kube-apiserver', ...volume }] as const;
  const extraArgs = [...(settings.extraArgs ?? []), range];
  await initArguments(node, undefined, { ...settings, extraArgs, extraVolumes }, token);
  expect(fieldsOf('ClusterConfiguration')).toMatchObject({
    networking: { serviceSubnet: '10.200.0.0/16' },
    apiServer: { extraVolumes: [volume] },
  });
});

test.each([
  ['by default', undefined, '0%'],
  ["with the user's threshold", { maxPods: 9, evictionHard: { 'nodefs.available': '1%' } }, '1%'],
])("the cluster's configuration and a node's patch agree on a shared disk %s", async (_, fields, threshold) => {
  const node = Object.assign(new FakeNode('m-k8s'), { sharesDisk: true });
  const kubeadmPatches = fields === undefined ? [] : [{ kind: 'KubeletConfiguration', node: 'm-k8s', fields }];
  await initArguments(node, undefined, { ...settings, kubeadmPatches }, token);
  const expected = {
    imageGCHighThresholdPercent: 100,
    evictionHard: { 'memory.available': '100Mi', 'nodefs.available': threshold, 'nodefs.inodesFree': '0%' },
  };
  const documents = readDocuments(Buffer.from(String(node.files.get(kubeadmConfigFile))), 'config');
  expect(documents.filter(({ kind }) => kind === 'KubeletConfiguration')).toMatchObject([{ fields: expected }]);
  const patch = node.files.get('/etc/kubernetes/patches/kubeletconfiguration+merge.json');
  expect(JSON.parse(String(patch))).toEqual(expected);
});
