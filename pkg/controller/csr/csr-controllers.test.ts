import { X509Certificate } from 'node:crypto';
import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { formatTime } from '../../api/meta/time.ts';
import { clusterTrustBundles, podCertificateRequests } from '../../client/certificate-resources.ts';
import { createCa, type KeyPair } from '../../base/pki/certificates.ts';
import { createSigningRequest } from '../../base/pki/signing-requests.ts';
import { certificateSigningRequests } from '../../client/resources.ts';
import type { CertificateSigningRequest } from '../../generated/types/certificates-v1.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import { trustBundlePublisher } from '../rootca/trust-bundle-publisher.ts';
import { withFeatures, withRig } from '../testing/rig.ts';
import { csrCleaningController, csrSigningController } from './csr-controllers.ts';
import { expiryMs } from './csr-state.ts';
import { podCertificateRequestCleaner } from './pod-certificate-request-cleaner.ts';
import { approvalPermissions, servesOwnAddresses, signers, validateForSigner } from './recognize.ts';

const hourMs = 3_600_000;
let ca: KeyPair;
beforeAll(async () => {
  ca = await createCa('kubernetes', Date.UTC(2020, 0), Date.UTC(2120, 0));
});

async function request(
  name: string,
  subject: { commonName: string; organizations: readonly string[]; dnsNames?: readonly string[] },
  spec: object,
): Promise<CertificateSigningRequest> {
  const { csrPem } = await createSigningRequest(subject);
  return {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'CertificateSigningRequest',
    metadata: { name },
    spec: {
      request: Buffer.from(csrPem).toString('base64'),
      signerName: signers.kubeletClient,
      usages: ['digital signature', 'client auth'],
      username: 'system:bootstrap:abcdef',
      ...spec,
    },
    status: {},
  } as unknown as CertificateSigningRequest;
}
const kubelet = { commonName: 'system:node:w1', organizations: ['system:nodes'] };
const approved = { conditions: [{ type: 'Approved', status: 'True', lastUpdateTime: '2020-01-01T00:00:00Z' }] };

test("approved requests are signed; a request that violates its signer's rules fails with a reason; unapproved requests wait", async () => {
  await withRig(
    [csrSigningController({ authorities: { [signers.kubeletClient]: ca }, durationMs: 24 * hourMs })],
    async (rig) => {
      rig.server.seed(certificateSigningRequests, {
        ...(await request('good', kubelet, { expirationSeconds: 3600 })),
        status: approved,
      });
      rig.server.seed(certificateSigningRequests, {
        ...(await request('bad', { commonName: 'system:node:w1', organizations: ['admins'] }, {})),
        status: approved,
      });
      rig.server.seed(certificateSigningRequests, await request('waiting', kubelet, {}));
      await rig.until(
        'signed',
        () => rig.server.get(certificateSigningRequests, 'good')?.status.certificate !== undefined,
      );
      const pem = Buffer.from(
        rig.server.get(certificateSigningRequests, 'good')?.status.certificate ?? '',
        'base64',
      ).toString();
      const cert = new X509Certificate(pem);
      expect(cert.subject).toBe('O=system:nodes\nCN=system:node:w1');
      expect(cert.verify(new X509Certificate(ca.certPem).publicKey)).toBe(true);
      // A short duration counts from now, and the certificate is backdated by five minutes.
      expect(Date.parse(cert.validTo) - Date.parse(cert.validFrom)).toBe(hourMs + 300_000);
      await rig.until(
        'failed',
        () =>
          rig.server
            .get(certificateSigningRequests, 'bad')
            ?.status.conditions?.some(
              ({ type, reason }) => type === 'Failed' && reason === 'SignerValidationFailure',
            ) === true,
      );
      expect(rig.server.get(certificateSigningRequests, 'waiting')?.status).toEqual({});
    },
  );
});

test('old requests are removed', async () => {
  await withRig([csrCleaningController], async (rig) => {
    rig.server.seed(certificateSigningRequests, { ...(await request('old', kubelet, {})), status: approved });
    rig.server.seed(certificateSigningRequests, await request('young', kubelet, {}));
    await rig.until('old request removed', () => rig.server.get(certificateSigningRequests, 'old') === undefined);
    expect(rig.server.get(certificateSigningRequests, 'young')).toBeDefined();
  });
});

test('a pending request is kept for a day, a decided one for an hour', async () => {
  const csr = await request('c', kubelet, {});
  expect(expiryMs({ ...csr, metadata: { creationTimestamp: '1970-01-01T00:00:00Z' } })).toBe(24 * hourMs);
  expect(
    expiryMs({
      ...csr,
      metadata: { creationTimestamp: '1970-01-01T00:00:00Z' },
      status: { conditions: [{ type: 'Denied', status: 'True', lastUpdateTime: '1970-01-01T02:00:00Z' }] },
    }),
  ).toBe(3 * hourMs);
});

test("the permission that is required to approve a kubelet's client certificate", () => {
  const parsed = {
    commonName: 'system:node:w1',
    organizations: ['system:nodes'],
    dnsNames: [],
    ipAddresses: [],
    emailAddresses: [],
    uris: [],
  };
  const spec = {
    request: '',
    signerName: signers.kubeletClient,
    usages: ['digital signature', 'client auth'] as const,
  };
  expect(approvalPermissions({ ...spec, username: 'system:bootstrap:x' }, parsed)).toEqual(['nodeclient']);
  expect(approvalPermissions({ ...spec, username: 'system:node:w1' }, parsed)).toEqual([
    'selfnodeclient',
    'nodeclient',
  ]);
  expect(approvalPermissions({ ...spec, username: 'x', usages: ['server auth'] }, parsed)).toEqual([]);
  expect(approvalPermissions({ ...spec, username: 'x' }, { ...parsed, dnsNames: ['w1'] })).toEqual([]);
  expect(approvalPermissions({ ...spec, username: 'x', signerName: signers.client }, parsed)).toEqual([]);
});

test('a serving certificate may only name the node itself and its own addresses', () => {
  const parsed = {
    commonName: 'system:node:w1',
    organizations: ['system:nodes'],
    dnsNames: ['w1'],
    ipAddresses: ['192.168.1.101'],
    emailAddresses: [],
    uris: [],
  };
  const spec = {
    request: '',
    signerName: signers.kubeletServing,
    usages: ['digital signature', 'server auth'] as const,
    username: 'system:node:w1',
    groups: ['system:nodes'],
  };
  const node = {
    metadata: { name: 'w1' },
    status: { addresses: [{ type: 'InternalIP', address: '192.168.1.101' }] },
  } as unknown as Node;
  expect(servesOwnAddresses(spec, parsed, node)).toBe(true);
  expect(servesOwnAddresses(spec, { ...parsed, ipAddresses: ['192.168.1.10'] }, node)).toBe(false);
  expect(servesOwnAddresses({ ...spec, username: 'system:node:w2' }, parsed, node)).toBe(false);
  expect(servesOwnAddresses(spec, parsed, undefined)).toBe(false);
});

test.each([
  [signers.client, ['client auth'], undefined],
  [signers.client, ['client auth', 'server auth'], 'invalid usage for client certificate: server auth'],
  [signers.client, ['digital signature'], 'missing required usage for client certificate: client auth'],
  [signers.kubeletClient, ['client auth'], 'usages did not match [client auth digital signature key encipherment]'],
  [signers.kubeletServing, ['client auth'], 'usages did not match [digital signature key encipherment server auth]'],
] as const)('%s rejects usages %j: %s', (signerName, usages, fault) => {
  const parsed = {
    commonName: 'system:node:w1',
    organizations: ['system:nodes'],
    dnsNames: [],
    ipAddresses: signerName === signers.kubeletServing ? ['10.0.0.1'] : [],
    emailAddresses: [],
    uris: [],
  };
  expect(validateForSigner({ request: '', signerName, usages }, parsed)).toBe(fault);
});

describe('in 1.37', () => {
  const features = featuresOfVersion('1.37');
  const apiVersion = 'certificates.k8s.io/v1';

  test('PodCertificateRequests are deleted after 15 minutes', async () => {
    const requests = podCertificateRequests(features);
    await withRig([withFeatures(features, podCertificateRequestCleaner)], async (rig) => {
      const { server, clock } = rig;
      for (const minutes of [5, 16]) {
        const creationTimestamp = formatTime(clock.nowMs() - minutes * 60_000);
        const metadata = { name: `age-${minutes}`, namespace: 'default', creationTimestamp };
        const identity = {
          podName: '',
          podUID: '',
          serviceAccountName: '',
          serviceAccountUID: '',
          nodeName: '',
          nodeUID: '',
        };
        const spec = { ...identity, signerName: 'a.b/c', stubPKCS10Request: '' };
        server.seed(requests, { apiVersion, kind: 'PodCertificateRequest', metadata, spec });
      }
      await rig.until('one is deleted', () => server.all(requests).length < 2);
      expect(server.all(requests).map(({ metadata }) => metadata.name)).toEqual(['age-5']);
    });
  });

  test("the API server's CA is the only trust bundle of its signer, and is restored", async () => {
    const bundles = clusterTrustBundles(features);
    const spec = { signerName: 'kubernetes.io/kube-apiserver-serving', trustBundle: 'abc' };
    const name = 'kubernetes.io:kube-apiserver-serving:ba7816bf8f01cfea414140de';
    await withRig([withFeatures(features, trustBundlePublisher('abc'))], async (rig) => {
      const { server } = rig;
      await rig.until('it is published', () => server.get(bundles, name) !== undefined);
      server.change(bundles, name, (bundle) => ({ ...bundle, spec: { ...spec, trustBundle: 'changed' } }));
      server.seed(bundles, { apiVersion, kind: 'ClusterTrustBundle', metadata: { name: 'old' }, spec });
      await rig.until('the other is deleted', () => server.get(bundles, 'old') === undefined);
      await rig.until('it is restored', () => server.get(bundles, name)?.spec.trustBundle !== 'changed');
      expect(server.all(bundles)).toMatchObject([{ metadata: { name }, spec }]);
    });
  });
});
