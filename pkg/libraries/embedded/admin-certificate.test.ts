import { createPrivateKey } from 'node:crypto';
import { createCa } from '../../base/pki/certificates.ts';
import { adminCertificateOf } from './admin-certificate.ts';
import { startControlPlane } from './library.ts';

test('the kubeconfig has an RSA key, which a start does not generate', async () => {
  const controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  try {
    expect(Object.getOwnPropertyDescriptor(controlPlane, 'kubeconfig')).not.toHaveProperty('value');
    const [, key = ''] = /client-key-data: (.*)/.exec(controlPlane.kubeconfig) ?? [];
    expect(createPrivateKey(Buffer.from(key, 'base64')).asymmetricKeyType).toBe('rsa');
  } finally {
    await controlPlane.stop();
  }
}, 60_000);

test('a certificate that is read during its preparation does not change afterwards', async () => {
  const ca = await createCa('kubernetes', 0, 1000);
  const prepared = adminCertificateOf(ca).prepare();
  const pair = adminCertificateOf(ca).pair();
  await prepared;
  expect(adminCertificateOf(ca).pair()).toBe(pair);
  expect(adminCertificateOf(await createCa('kubernetes', 0, 1000))).not.toBe(adminCertificateOf(ca));
}, 60_000);
