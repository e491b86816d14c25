import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { type ControlPlane, startControlPlane } from '../../libraries/embedded/control-plane.ts';
import { createIdentity, type Identity } from '../../libraries/embedded/identity.ts';
import { NodeFiles } from '../../kubeadm/node/files.ts';
import { createSigningRequest } from '../../base/pki/signing-requests.ts';
import { grantNodeNetwork, nodeKubeconfig, splitKubeconfig } from './node-credentials.ts';

jest.setTimeout(120_000);

const root = temporaryDirectory('node-credentials-');
const clients: ApiClient[] = [];
let identity: Identity;
let plane: ControlPlane;
let admin: ApiClient;

function connect(kubeconfig: string): ApiClient {
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  const client = connectClient(parseKubeconfig(kubeconfig, { file: 'kubeconfig' }), deps);
  clients.push(client);
  return client;
}

beforeAll(async () => {
  identity = await createIdentity();
  const access = { address: '127.0.0.1', identity, podNetworkCidr: '172.16.0.0/16' };
  plane = await startControlPlane({ controllers: ['csrsigning'], scheduler: false, access });
  admin = connect(plane.kubeconfig);
});
afterAll(async () => {
  for (const client of clients) client.close();
  await plane.stop();
});

test('each component of a node has only its own permissions', async () => {
  await grantNodeNetwork(admin, '1.38');
  const joined = path.join(root, 'node.conf');
  writeFileSync(joined, await nodeKubeconfig(identity, plane.url, 'w1'));
  const files = await splitKubeconfig(joined, new NodeFiles(root));
  const outcome = (component: keyof typeof files, method: string, place: string, name?: string): Promise<string> =>
    connect(readFileSync(path.join(root, files[component]), 'utf8'))
      .raw(method, `/api/v1/${place}`, name === undefined ? undefined : { metadata: { name } })
      .then(
        () => 'allowed',
        (err: { readonly code: string }) => err.code,
      );
  expect(await outcome('kubelet', 'POST', 'nodes', 'w1')).toBe('allowed');
  expect(await outcome('kubelet', 'POST', 'nodes', 'w2')).toBe('forbidden');
  expect(await outcome('kube-proxy', 'GET', 'services')).toBe('allowed');
  expect(await outcome('node-network', 'GET', 'pods')).toBe('allowed');
  for (const component of ['kubelet', 'kube-proxy', 'node-network'] as const)
    expect(await outcome(component, 'GET', 'secrets')).toBe('forbidden');
});

test("an approved CertificateSigningRequest is signed by the cluster's CA", async () => {
  const { csrPem } = await createSigningRequest({
    commonName: 'jane',
    organizations: [],
    dnsNames: [],
    ipAddresses: [],
  });
  const requests = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
  const spec = { request: btoa(csrPem), signerName: 'kubernetes.io/kube-apiserver-client', usages: ['client auth'] };
  let request = await admin.raw<{ status: { certificate?: string } }>('POST', requests, {
    metadata: { name: 'jane' },
    spec,
  });
  await admin.raw('PUT', `${requests}/jane/approval`, {
    ...request,
    status: { conditions: [{ type: 'Approved', status: 'True' }] },
  });
  while (request.status.certificate === undefined) request = await admin.raw('GET', `${requests}/jane`);
  const certificate = new X509Certificate(atob(request.status.certificate));
  expect(certificate.verify(new X509Certificate(identity.ca.certPem).publicKey)).toBe(true);
});
