import { X509Certificate } from 'node:crypto';
import { createServer, get } from 'node:https';
import type { AddressInfo } from 'node:net';
import { errorCode } from '../errors.ts';
import { createCa, createCertificate } from './certificates.ts';
import { checkServerName, serverChecks } from './server-checks.ts';

const faultyRun = { notBeforeMs: Date.now() - 3_600_000, notAfterMs: Date.now() + 3_600_000 };
const ca = createCa('ca', faultyRun.notBeforeMs, faultyRun.notAfterMs);

async function fault(
  host: string,
  names: { dnsNames?: string[]; ipAddresses?: string[] },
): Promise<string | undefined> {
  const pair = await createCertificate(await ca, {
    commonName: 'hook.example.com',
    usages: ['server auth'],
    ...names,
    ...faultyRun,
  });
  return checkServerName(host, { raw: new X509Certificate(pair.certPem).raw })?.message;
}

test.each([
  ['hook.example.com', { dnsNames: ['hook.example.com'] }, undefined],
  ['a.example.com', { dnsNames: ['*.example.com'] }, undefined],
  ['HOOK.example.com', { dnsNames: ['hook.Example.com'] }, undefined],
  ['127.0.0.1', { ipAddresses: ['127.0.0.1'] }, undefined],
  ['::1', { ipAddresses: ['::1'] }, undefined],
  ['hook.example.com', {}, 'x509: certificate relies on legacy Common Name field, use SANs instead'],
  [
    'hook.example.com',
    { ipAddresses: ['127.0.0.1'] },
    'x509: certificate is not valid for any names, but wanted to match hook.example.com',
  ],
  ['other', { dnsNames: ['a', 'b'] }, 'x509: certificate is valid for a, b, not other'],
  [
    'a.b.example.com',
    { dnsNames: ['*.example.com'] },
    'x509: certificate is valid for *.example.com, not a.b.example.com',
  ],
  [
    'hook.example.com',
    { dnsNames: ['h*.example.com'] },
    'x509: certificate is valid for h*.example.com, not hook.example.com',
  ],
  [
    '127.0.0.1',
    { dnsNames: ['127.0.0.1'] },
    "x509: cannot validate certificate for 127.0.0.1 because it doesn't contain any IP SANs",
  ],
  ['10.0.0.1', { ipAddresses: ['127.0.0.1'] }, 'x509: certificate is valid for 127.0.0.1, not 10.0.0.1'],
])('verifying %s against a certificate for %j: %s', async (host, names, expected) => {
  expect(await fault(host, names)).toBe(expected);
});

test('an intermediate CA can be trusted without its root', async () => {
  const middle = await createCertificate(await ca, {
    commonName: 'department',
    usages: ['server auth'],
    dnsNames: ['localhost'],
    ...faultyRun,
  });
  const server = createServer({ cert: middle.certPem, key: middle.keyPem }, (_, response) => response.end('hello'));
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo;
  const request = (checks: object) =>
    new Promise<unknown>((resolve) => {
      const options = { host: '127.0.0.1', port, servername: 'localhost', agent: false, ca: middle.certPem, ...checks };
      get(options, (response) => resolve(response.resume().statusCode)).on('error', (err) => resolve(errorCode(err)));
    });
  const responses = [await request({}), await request(serverChecks)];
  await new Promise((resolve) => {
    server.close(resolve);
  });
  expect(responses).toEqual(['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 200]);
});
