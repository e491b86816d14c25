import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { creation, deletion, mergePatch } from '../../../robustness/rollback/disturbances.ts';
import { IsolationCheck } from '../../../robustness/rollback/isolation.ts';
import { connectToKubeconfig } from '../../../robustness/rollback/tested-cluster.ts';
import { type Cluster, eventually, step } from '../cluster.ts';
import { defineProject } from '../project.ts';

const version = '1.21.1';

const authority = `
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: self-signed}
spec: {selfSigned: {}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: root}
spec:
  isCA: true
  commonName: root
  secretName: root
  privateKey: {algorithm: ECDSA}
  issuerRef: {name: self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: ca}
spec: {ca: {secretName: root}}
`;

const ingress = `
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  annotations: {cert-manager.io/issuer: ca}
spec:
  tls: [{hosts: [shop.example], secretName: shop}]
  defaultBackend: {service: {name: shop, port: {number: 80}}}
`;

const reader = `
apiVersion: v1
kind: Pod
metadata: {name: reader}
spec:
  containers:
    - name: main
      image: busybox:1.37
      command: [sleep, '86400']
      volumeMounts: [{name: tls, mountPath: /tls}]
  volumes: [{name: tls, secret: {secretName: shop}}]
`;

const withoutNames = `
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: nameless}
spec: {secretName: nameless, issuerRef: {name: ca}}
`;

async function mounted(cluster: Cluster, file: string): Promise<X509Certificate> {
  return new X509Certificate(await cluster.kubectl('exec', 'reader', '--', 'cat', `/tls/${file}`));
}

/** Resolves when the webhook responds, because a hook of the chart waits for it. */
export async function installCertManager(cluster: Cluster, chart: string): Promise<void> {
  const flags = ['--namespace=cert-manager', '--create-namespace', '--set=crds.enabled=true', '--timeout=15m'];
  await cluster.helm('install', 'cert-manager', chart, ...flags);
}

const rootCertificate = '/apis/cert-manager.io/v1/namespaces/default/certificates/root';

const certificateTests = {
  'request a certificate': creation(`
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {namespace: default, name: test}
spec: {commonName: test, secretName: test, privateKey: {algorithm: ECDSA}, issuerRef: {name: ca}}`),
  'have the CA issued again': mergePatch(rootCertificate, { spec: { commonName: 'other' } }),
  "delete the CA's Secret": deletion('/api/v1/namespaces/default/secrets/root'),
  "delete the CA's Certificate": deletion(rootCertificate),
  "delete the operator's pods": deletion('/api/v1/namespaces/cert-manager/pods'),
};

async function checkRollbacks(cluster: Cluster): Promise<void> {
  const client = connectToKubeconfig(await cluster.coxswain('kubeconfig'));
  const coxswain = (...args: string[]) => cluster.coxswain(...args);
  const check = new IsolationCheck({ client, coxswain }, { disturbances: certificateTests });
  try {
    await check.prepare();
    for (let seed = 0; seed < 12; seed++) await check.runTest(seed);
    await certificateTests['request a certificate']({ client, coxswain });
    await cluster.waitFor('default', 'condition=Ready', 'certificate/test');
  } finally {
    client.close();
  }
}

export const certManager = defineProject({
  name: 'cert-manager',
  version,
  manifests: { 'cert-manager.tgz': `https://charts.jetstack.io/charts/cert-manager-v${version}.tgz` },
  createFlags: ['--workers=0'],
  async scenario(cluster, files) {
    step('install the chart, whose hook waits for the webhook');
    await installCertManager(cluster, files['cert-manager.tgz']);
    await cluster.rolledOut('cert-manager');

    step('have the webhook reject a Certificate without names');
    await assert.rejects(cluster.apply(withoutNames), /admission webhook "webhook.cert-manager.io" denied the request/);

    step('create a CA, issue a certificate for an Ingress, and mount it in a pod');
    await cluster.apply(authority);
    await cluster.waitFor('default', 'condition=Ready', 'certificate/root', 'issuer/ca');
    await cluster.apply(ingress);
    await cluster.apply(reader);
    await cluster.waitFor('default', 'condition=Ready', 'pod/reader');
    const root = await mounted(cluster, 'ca.crt');
    const first = await mounted(cluster, 'tls.crt');
    assert.equal(root.subject, 'CN=root');
    assert.equal(first.checkHost('shop.example'), 'shop.example');
    assert.ok(first.verify(root.publicKey), 'the CA did not sign the certificate');

    step('delete the Secret, and see a new certificate in the pod');
    await cluster.kubectl('delete', 'secret', 'shop');
    await eventually('a new certificate', async () => {
      const second = await mounted(cluster, 'tls.crt');
      return second.serialNumber !== first.serialNumber && second.verify(root.publicKey);
    });

    step('delete the Ingress, which owns the Certificate and its requests');
    await cluster.kubectl('delete', 'ingress', 'shop');
    await eventually('the garbage collector', async () => {
      const names = await cluster.kubectl('get', 'certificates,certificaterequests', '--output=name');
      return !names.includes('/shop');
    });

    step('roll back after each of some random tests, and issue another certificate');
    await checkRollbacks(cluster);
  },
});
