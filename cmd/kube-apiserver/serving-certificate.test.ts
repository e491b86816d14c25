import { X509Certificate } from 'node:crypto';
import { readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { parseOptions } from '../../pkg/base/options.ts';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { optionRows } from '../../pkg/apiserver/flags/options.ts';
import { servingCertificate } from './serving-certificate.ts';

const directory = temporaryDirectory('serving-');

const nowMs = Date.now();
const files = (...flags: readonly string[]) =>
  servingCertificate(
    parseOptions({ name: 'kube-apiserver', version: '', description: '', rows: optionRows }, flags),
    '192.0.2.1',
    nowMs,
  );

test('generates a missing key pair for all server names, and reuses it afterwards', async () => {
  const made = path.join(directory, 'new');
  const flags = [`--cert-dir=${made}`, '--service-cluster-ip-range=10.0.0.0/24', '--bind-address=127.0.0.1'];
  const { certFile, keyFile } = await files(...flags);
  expect([certFile, keyFile]).toEqual(['apiserver.crt', 'apiserver.key'].map((name) => path.join(made, name)));
  expect(statSync(keyFile).mode & 0o777).toBe(0o600);
  const certificate = new X509Certificate(readFileSync(certFile));
  for (const ip of ['192.0.2.1', '10.0.0.1', '127.0.0.1']) expect(certificate.checkIP(ip)).toBe(ip);
  expect(certificate.checkHost('kubernetes.default.svc')).toBe('kubernetes.default.svc');
  await files(...flags);
  expect(new X509Certificate(readFileSync(certFile)).fingerprint256).toBe(certificate.fingerprint256);
  rmSync(keyFile);
  await expect(files(...flags)).rejects.toThrow('must be supplied as a pair');
});

test('flags take precedence, and must be set as a pair', async () => {
  const flags = ['--tls-cert-file=c', '--tls-private-key-file=k'];
  expect(await files(...flags)).toEqual({ certFile: 'c', keyFile: 'k' });
  await expect(files('--tls-cert-file=c')).rejects.toThrow('--tls-private-key-file is required');
});
