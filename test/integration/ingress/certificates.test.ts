import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from '@jest/globals';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { certificateOf } from '../../../pkg/addons/ingress/cluster/certificates.ts';
import type { ClusterView } from '../../../pkg/addons/ingress/cluster/cluster-view.ts';

const test = testWith(installed('openssl'));

/** A self-signed certificate with its key. */
function make(bits: number): { readonly cert: string; readonly key: string } {
  const directory = temporaryDirectory('coxswain-certificate-');
  const [cert, key] = [path.join(directory, 'cert'), path.join(directory, 'key')];
  const request = ['req', '-x509', '-nodes', '-newkey', `rsa:${bits}`, '-subj', '/CN=a.example.com'];
  execFileSync('openssl', [...request, '-keyout', key, '-out', cert], { stdio: 'ignore' });
  return { cert: readFileSync(cert, 'utf8'), key: readFileSync(key, 'utf8') };
}

test('a certificate that the proxy would reject is reported as a problem with its Secret', () => {
  const [good, weak] = [make(2048), make(1024)];
  const broken = '-----BEGIN CERTIFICATE-----\nTm90IG9uZQ==\n-----END CERTIFICATE-----\n';
  const check = (cert: string, key: string): unknown => {
    const encoded = (text: string): string => Buffer.from(text).toString('base64');
    const secret = { data: { 'tls.crt': encoded(cert), 'tls.key': encoded(key) } };
    return certificateOf({ secret: () => secret } as unknown as ClusterView, 'a', 'b');
  };
  expect(check(good.cert, good.key)).toEqual({ value: good.cert + good.key });
  expect(check(weak.cert, weak.key)).toEqual({ fault: 'Secret a/b: ee key too small' });
  expect(check(good.cert + weak.cert, good.key)).toEqual({ fault: 'Secret a/b: ca key too small' });
  expect(check(good.cert + broken, good.key)).toHaveProperty('fault');
});
