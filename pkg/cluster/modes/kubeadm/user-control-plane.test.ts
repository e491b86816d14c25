import { createPrivateKey, createPublicKey } from 'node:crypto';
import { certifyKeys, createCa, createServingChain } from '../../../base/pki/certificates.ts';
import { FakeNode } from '../../testing/fake-node.ts';
import { requireForwardedPort, requireNoStaleNodes, tlsServerName } from './user-control-plane.ts';

function nodeWith(name: string, file: string, text: string): FakeNode {
  const node = new FakeNode(name);
  node.files.set(`/etc/kubernetes/${file}`, text);
  return node;
}

test.each([
  ['127.0.0.1', undefined],
  ['10.96.0.1', 'kubernetes'],
])('with a certificate for %s, the host expects the name %s', async (address, name) => {
  const names = { commonName: 'kube-apiserver', dnsNames: ['kubernetes'], ipAddresses: [address] };
  const { certPem } = await createServingChain('ca', names, Date.now());
  expect(await tlsServerName(nodeWith('m-k8s', 'pki/apiserver.crt', certPem))).toBe(name);
});

test('an API server on another port is reported', async () => {
  const control = nodeWith('m-k8s', 'manifests/kube-apiserver.yaml', '    - --secure-port=8443\n');
  await expect(requireForwardedPort(control)).rejects.toThrow('listens on port 8443');
});

test('only the nodes that trust none of the current CAs are reported', async () => {
  const former = await createCa('kubernetes', 0, Date.now());
  const current = await createCa('kubernetes', 0, Date.now());
  const workers = [
    nodeWith('w1-k8s', 'pki/ca.crt', `${former.certPem}\n${current.certPem}`),
    nodeWith('w2-k8s', 'pki/ca.crt', former.certPem),
    new FakeNode('w3-k8s'),
  ];
  const control = nodeWith('m-k8s', 'pki/ca.crt', current.certPem);
  await expect(requireNoStaleNodes(control, workers)).rejects.toThrow(/former cluster: w2-k8s$/);
});

test('a node that has the certificate from before a renewal of the CA is not reported', async () => {
  const ca = await createCa('kubernetes', 0, 1000);
  const keys = { publicKey: createPublicKey(ca.keyPem), privateKey: createPrivateKey(ca.keyPem) };
  const renewed = certifyKeys(ca, { commonName: 'kubernetes', usages: [], notBeforeMs: 0, notAfterMs: 9000 }, keys);
  const control = nodeWith('m-k8s', 'pki/ca.crt', renewed.certPem);
  await expect(requireNoStaleNodes(control, [nodeWith('w1-k8s', 'pki/ca.crt', ca.certPem)])).resolves.toBeUndefined();
});
