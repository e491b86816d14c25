import { execFileSync } from 'node:child_process';
import { at } from '../../../pkg/api/behavior.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { decodePem, pemText } from '../../../pkg/base/x509/pem.ts';
import { TestServer } from '../../../pkg/apiserver/testdata/api-server.ts';

const test = testWith(installed('openssl'));

const server = new TestServer();
beforeAll(() => server.start());
afterAll(() => server.end());

const ec = '-newkey ec -pkeyopt ec_paramgen_curve:P-256';
const pss = '-newkey rsa:1024 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:digest';

function requestOf(subject: string, flags: string): string {
  const args = `req -new -nodes -keyout /dev/null -multivalue-rdn -subj ${subject} ${flags}`.split(' ');
  return execFileSync('openssl', args, { encoding: 'utf8', stdio: 'pipe' });
}

async function submit(pem: string): Promise<string> {
  const spec = { signerName: 'kubernetes.io/kube-apiserver-client', usages: ['client auth'], request: btoa(pem) };
  const { status, body } = await server.send('POST', '/apis/certificates.k8s.io/v1/certificatesigningrequests', {
    body: { metadata: { generateName: 'r-' }, spec },
  });
  return `${status} ${String(at(body as JsonObject, 'message') ?? '')}`;
}

test.each([
  ['/CN=alice', pss, /^201/],
  ['/CN=alice', `${ec} -sha1`, /^201/],
  ['/CN=alice', `${ec} -sha224`, /^422 .*algorithm unimplemented/],
  ['/CN=alice', '-newkey rsa:512', /^422 .*insecure/],
  ['/CN=alice', '-newkey ec -pkeyopt ec_paramgen_curve:secp256k1', /^422 .*unsupported elliptic curve/],
  ['/O=system:masters/CN=alice', pss, /^403 .*system:masters group is not allowed/],
  ['/O=dev+O=system:masters/CN=alice', ec, /^403 .*system:masters group is not allowed/],
])('a request for %s, made with %s', async (subject, flags, outcome) => {
  expect(await submit(requestOf(subject, flags))).toMatch(outcome);
});

test('rejects a request that is malformed, changed after signing, or not the first block', async () => {
  const pem = requestOf('/CN=alice', ec);
  const changed = Buffer.from(decodePem(pem)[0]?.bytes ?? []);
  changed.write('admin', changed.indexOf('alice'));
  expect(await submit(pemText('CERTIFICATE REQUEST', changed))).toMatch(/^422 .*ECDSA verification failure/);
  expect(await submit(pemText('CERTIFICATE REQUEST', Buffer.of(0x30, 0, 0)))).toMatch(/^422 .*malformed/);
  expect(await submit(pemText('OTHER', changed) + pem)).toMatch(/^422 .*PEM block type must be CERTIFICATE REQUEST/);
});
