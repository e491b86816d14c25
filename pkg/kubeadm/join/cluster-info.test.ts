import { createHmac } from 'node:crypto';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { VirtualClock } from '../../base/clock.ts';
import { createCa, createCertificate, type KeyPair } from '../../base/pki/certificates.ts';
import { defaultTimeouts } from '../config/defaults.ts';
import type { JoinConfiguration, TokenDiscovery } from '../config/kinds.ts';
import { joinCommandLine, publicKeyHash } from '../init/join-command.ts';
import { kubeconfig } from '../pki/kubeconfigs.ts';
import { createFixture } from '../testing/fixture.ts';
import { clusterOf, discoverByToken, verifySignature } from './cluster-info.ts';
import { Discovery } from './discovery.ts';

const [id, secret] = ['123456', '1234567890123456'];
const header = Buffer.from(JSON.stringify({ alg: 'HS256', kid: id })).toString('base64url');
const sign = (text: string, key: string): string =>
  `${header}..${createHmac('sha256', key)
    .update(`${header}.${Buffer.from(text).toString('base64url')}`)
    .digest('base64url')}`;

test("accepts only data signed with the token's secret", () => {
  const text = kubeconfig('', 'https://192.168.1.10:6443', 'CA', '');
  expect(verifySignature(text, sign(text, secret), id, secret)).toBe(true);
  expect(verifySignature(text, sign(text, 'another-secret-0'), id, secret)).toBe(false);
  expect(verifySignature(`${text} `, sign(text, secret), id, secret)).toBe(false);
  expect(verifySignature(text, sign(text, secret), 'abcdef', secret)).toBe(false);
});

describe('discovery by token', () => {
  const fixture = createFixture();
  let server: Server;
  let ca: KeyPair;
  let info: string;
  /** The data of the cluster-info ConfigMap. */
  let data: Readonly<Record<string, string>> = {};
  const discovery = (more: Partial<TokenDiscovery> = {}): TokenDiscovery => ({
    token: `${id}.${secret}`,
    apiServerEndpoint: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    unsafeSkipCAVerification: true,
    ...more,
  });

  beforeAll(async () => {
    const [from, to] = [Date.now() - 1000, Date.now() + 3_600_000];
    ca = await createCa('kubernetes', from, to);
    const { certPem, keyPem } = await createCertificate(ca, {
      commonName: 'x',
      usages: ['server auth'],
      notBeforeMs: from,
      notAfterMs: to,
    });
    info = kubeconfig('', 'https://192.168.1.10:6443', ca.certPem, '');
    server = createServer({ cert: certPem, key: keyPem }, (_, response) => {
      response.end(JSON.stringify({ data }));
    });
    await new Promise<void>((resolve) => {
      server.listen(0, '127.0.0.1', resolve);
    });
  });
  afterAll(() => {
    fixture.remove();
    server.close();
  });

  test('finds the cluster and its CA', async () => {
    data = { kubeconfig: info, [`jws-kubeconfig-${id}`]: sign(info, secret) };
    const found = { server: 'https://192.168.1.10:6443', caPem: ca.certPem };
    expect(await discoverByToken(discovery())).toEqual(found);
    expect(await discoverByToken(discovery({ caCertHashes: [publicKeyHash(ca.certPem).toUpperCase()] }))).toEqual(
      found,
    );
  });

  test('accepts the hash of either CA during a rotation, and prints both', async () => {
    const next = await createCa('kubernetes', Date.now() - 1000, Date.now() + 3_600_000);
    const caPem = ca.certPem + next.certPem;
    const text = kubeconfig('', 'https://192.168.1.10:6443', caPem, '');
    data = { kubeconfig: text, [`jws-kubeconfig-${id}`]: sign(text, secret) };
    for (const hash of [ca, next].map(({ certPem }) => publicKeyHash(certPem))) {
      expect(await discoverByToken(discovery({ caCertHashes: [hash] }))).toMatchObject({ caPem });
      expect(joinCommandLine({ endpoint: 'a:1', token: 't', caPem })).toContain(`-ca-cert-hash ${hash}`);
    }
  });

  test('distinguishes a wrong hash, a wrong secret and an expired token', async () => {
    data = { kubeconfig: info, [`jws-kubeconfig-${id}`]: sign(info, secret) };
    await expect(discoverByToken(discovery({ caCertHashes: [`sha256:${'0'.repeat(64)}`] }))).rejects.toThrow(
      `its hash ${publicKeyHash(ca.certPem)} matches none of the given hashes`,
    );
    await expect(discoverByToken(discovery({ token: `${id}.aaaaaaaaaaaaaaaa` }))).rejects.toThrow(
      'the signature of cluster-info does not match the token',
    );
    await expect(discoverByToken(discovery({ token: `abcdef.${secret}` }))).rejects.toThrow(
      'there is no signature for the token ID "abcdef": the token does not exist or has expired',
    );
  });

  test('gives up on an unknown token much sooner than on an unreachable server', async () => {
    data = { kubeconfig: info };
    const clock = new VirtualClock();
    const join = {
      discovery: { bootstrapToken: discovery() },
      timeouts: defaultTimeouts,
    } as unknown as JoinConfiguration;
    // Each pause between two requests ends at once, and counts as 30 seconds.
    jest.spyOn(clock, 'after').mockImplementation((_delayMs, callback) => {
      clock.advance(30_000);
      setImmediate(callback);
      return { cancel: () => undefined };
    });
    const failure = await new Discovery(join, { ...fixture.context, clock }).find().catch((err: unknown) => err);
    expect(failure).toMatchObject({ code: 'discovery', message: expect.stringContaining('does not exist') as unknown });
  });
});

test('a discovery file must name a cluster', () => {
  expect(() => clusterOf('a: b', '/x.conf')).toThrow('/x.conf has no cluster with a server');
});

test('a discovery file names its cluster by the current context, and may name its CA by a path', () => {
  const text = `current-context: b
contexts: [{name: b, context: {cluster: second}}]
clusters:
- {name: first, cluster: {server: "https://first", certificate-authority-data: QQ==}}
- {name: second, cluster: {server: "https://second", certificate-authority: ca.crt}}`;
  expect(clusterOf(text, '/x.conf', (file) => Buffer.from(file))).toEqual({
    server: 'https://second',
    caPem: 'ca.crt',
  });
  expect(() => clusterOf(text, 'cluster-info')).toThrow('has no cluster');
});
