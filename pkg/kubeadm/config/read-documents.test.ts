import { describe, expect, test } from '@jest/globals';
import { readDocuments } from './read-documents.ts';

const read = (text: string | Uint8Array): ReturnType<typeof readDocuments> =>
  readDocuments(Buffer.from(text), 'a.yaml');
const cluster = (more: string): string => `apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n${more}`;
const gvk = (kind: string, group = 'kubeadm.k8s.io', version = 'v1beta4'): string =>
  `schema.GroupVersionKind{Group:"${group}", Version:"${version}", Kind:"${kind}"}`;

describe('reads files with common encodings and line endings', () => {
  const text = cluster('clusterName: école\n');
  const utf16 = Buffer.from(`\ufeff${text}`, 'utf16le');
  test.each([
    ['plain', Buffer.from(text)],
    ['with a byte-order mark', Buffer.from(`\ufeff${text}`)],
    ['with the line ends of Windows', Buffer.from(text.replaceAll('\n', '\r\n'))],
    ['UTF-16, little end first', utf16],
    ['UTF-16, big end first', Buffer.from(utf16).swap16()],
    [
      'JSON',
      Buffer.from('{"apiVersion":"kubeadm.k8s.io/v1beta4","kind":"ClusterConfiguration","clusterName":"école"}'),
    ],
  ])('%s', (_, bytes) => {
    expect(read(bytes)).toEqual([
      { apiVersion: 'kubeadm.k8s.io/v1beta4', kind: 'ClusterConfiguration', fields: { clusterName: 'école' } },
    ]);
  });

  test('rejects other encodings instead of guessing', () => {
    expect(() => read(Buffer.from([0x61, 0xe9, 0x0a]))).toThrow('line 1: the file is not UTF-8');
  });
});

test('skips empty documents, and keeps the digits of a numeric token', () => {
  const text = `---\n# nothing\n---\napiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\nbootstrapTokens:\n- token: 123456.1234567890123456\n---\n`;
  expect(read(text)).toEqual([
    {
      apiVersion: 'kubeadm.k8s.io/v1beta4',
      kind: 'InitConfiguration',
      fields: { bootstrapTokens: [{ token: '123456.1234567890123456' }] },
    },
  ]);
});

describe('rejects invalid documents', () => {
  test.each([
    [
      'an unknown field',
      cluster('foo: 1\n'),
      `${gvk('ClusterConfiguration')}: strict decoding error: unknown field "foo"`,
    ],
    [
      'unknown fields inside of others',
      cluster('networking: {podSubnett: a}\napiServer:\n  extraArgs: [{name: a, val: b}]\n'),
      'unknown field "networking.podSubnett", unknown field "apiServer.extraArgs[0].val"',
    ],
    [
      'a map of arguments, as in the version before',
      cluster('apiServer: {extraArgs: {a: b}}\n'),
      'json: cannot unmarshal object into Go struct field ClusterConfiguration.apiServer.extraArgs of type []Arg',
    ],
    [
      'a text for a number',
      'apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\nlocalAPIEndpoint: {bindPort: "6443"}\n',
      'json: cannot unmarshal string into Go struct field InitConfiguration.localAPIEndpoint.bindPort of type int32',
    ],
    ['a duration without its unit', cluster('certificateValidityPeriod: "10"\n'), 'missing unit in duration "10"'],
    ['a kind that is none of ours', 'apiVersion: v1\nkind: Pod\n', `unknown configuration ${gvk('Pod', '', 'v1')}`],
    [
      'a kind that v1beta3 has not',
      'apiVersion: kubeadm.k8s.io/v1beta3\nkind: ResetConfiguration\n',
      `unknown configuration ${gvk('ResetConfiguration', 'kubeadm.k8s.io', 'v1beta3')}`,
    ],
    [
      'an old version',
      'apiVersion: kubeadm.k8s.io/v1beta2\nkind: ClusterConfiguration\n',
      'uses an old API spec: "kubeadm.k8s.io/v1beta2" (kind: "ClusterConfiguration"). Please use kubeadm v1.22 instead',
    ],
    ['no kind', 'apiVersion: v1\n', 'kind and apiVersion is mandatory information that must be specified'],
    ['a kind twice', `${cluster('')}---\n${cluster('')}`, 'is specified twice in YAML file'],
    ['a key twice', cluster('clusterName: a\nclusterName: b\n'), 'key "clusterName" already set in map'],
    ['no YAML', 'a: [', 'a.yaml: error converting YAML to JSON'],
    ['no object', '- a\n', 'expected an object with a kind'],
    [
      "the kubelet's unknown field",
      'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nmaxPod: 1\n',
      'unknown field "maxPod"',
    ],
    [
      "kube-proxy's unknown field",
      'apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\niptables: {masqueradeAl: true}\n',
      'unknown field "iptables.masqueradeAl"',
    ],
  ])('%s', (_, text, message) => {
    expect(() => read(text)).toThrow(message);
  });
});

test.each([
  ['kubeadm.k8s.io/v1beta4', 'ClusterConfiguration', 'featureGates: []', /array into .* map\[string\]bool/],
  ['kubeadm.k8s.io/v1beta4', 'ClusterConfiguration', 'networking: true', /bool into .*\.networking/],
  ['kubeadm.k8s.io/v1beta4', 'ClusterConfiguration', 'certificateValidityPeriod: 1', /number into .* string/],
  ['kubeproxy.config.k8s.io/v1alpha1', 'KubeProxyConfiguration', 'iptables: a', /string into .* object/],
  ['kubeproxy.config.k8s.io/v1alpha1', 'KubeProxyConfiguration', 'nodePortAddresses: a', /string into .* \[\]string/],
])('%s %s rejects the type of "%s"', (apiVersion, kind, field, message) => {
  expect(() => readDocuments(Buffer.from(`apiVersion: ${apiVersion}\nkind: ${kind}\n${field}`), 'a.yaml')).toThrow(
    message,
  );
});
