import { X509Certificate } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { PodCertificateRequest } from '../../client/certificate-resources.ts';
import { issuedStatus } from '../../client/testing/issue-pod-certificate.ts';
import { createCa } from '../../base/pki/certificates.ts';
import { type TestCluster, startTestCluster } from './testing/test-cluster.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 1, kubernetesVersion: '1.37' });
}, 120_000);
afterAll(() => cluster.plane.stop());

test('a pod waits for its trust bundle and its certificate, and keeps running when it is restored', async () => {
  const { kubectl, until, files, plane } = cluster;
  const create = async (apiVersion: string, kind: string, name: string, spec: object): Promise<void> => {
    files['object.json'] = JSON.stringify({ apiVersion, kind, metadata: { name }, spec });
    expect((await kubectl('create -f object.json')).err).toBe('');
  };
  const ca = await createCa('ca', 0, Date.UTC(2100, 0));
  const sources = [
    { clusterTrustBundle: { name: 'roots', path: 'ca' } },
    { podCertificate: { signerName: 'example.com/pods', keyType: 'ED25519', certificateChainPath: 'chain' } },
  ];
  await until('get serviceaccounts', /default/);
  await create('v1', 'Pod', 'web', {
    containers: [{ name: 'c', image: 'nginx', volumeMounts: [{ name: 'tls', mountPath: '/tls' }] }],
    volumes: [{ name: 'tls', projected: { sources } }],
  });
  await until('get events', /"roots" not found/);
  await create('certificates.k8s.io/v1', 'ClusterTrustBundle', 'roots', { trustBundle: ca.certPem });

  const name = (await until('get podcertificaterequests -o name', /req-/)).trim();
  const { spec } = JSON.parse((await kubectl(`get ${name} -o json`)).out) as PodCertificateRequest;
  expect((await kubectl('get pod web')).out).toContain('ContainerCreating');
  const patch = JSON.stringify({ status: issuedStatus(ca, spec, Math.floor(Date.now() / 1000) * 1000) });
  expect((await kubectl(['patch', name, '--subresource=status', '--type=merge', '-p', patch])).err).toBe('');
  await until('get pod web', /1\/1 +Running/);
  expect((await kubectl('exec web -- cat /tls/ca')).out).toBe(ca.certPem);
  expect(new X509Certificate((await kubectl('exec web -- cat /tls/chain')).out).issuer).toBe('CN=ca');

  await plane.restore(plane.snapshot());
  expect((await kubectl('exec web -- cat /tls/ca')).out).toBe(ca.certPem);
  await until('get podcertificaterequests -o name', /req-.*\n.*req-/);
  expect((await kubectl('get pod web')).out).toMatch(/1\/1 +Running +0 /);
}, 240_000);
