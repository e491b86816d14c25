import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { connect as dial, Socket } from 'node:net';
import { connect, type ConnectionOptions } from 'node:tls';
import { Server } from '@grpc/grpc-js';
import { SystemClock, VirtualClock } from '../../base/clock.ts';
import { silentLogger, type Logger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { createCa, createCertificate, type KeyPair } from '../../base/pki/certificates.ts';
import { derInteger, sequence, time } from '../../base/x509/der.ts';
import { defaultPeerPolicy } from '../tls/testing/policies.ts';
import type { TlsPolicy } from '../tls/tls-policy.ts';
import { dialPeer, peerCredentials } from './dial-peer.ts';
import { fetchRemoteCluster } from './remote-cluster.ts';
import { PeerPort } from './peer-port.ts';
import type { PeerStreams } from './peer-stream.ts';
import { freePort } from '../../base/testing/free-ports.ts';

const notBeforeMs = Date.now() - 3_600_000;
const notAfterMs = Date.now() + 3_600_000;

describe('PeerPort over TLS', () => {
  let directory: string;
  let ca: KeyPair;
  let port: PeerPort;
  let number: number;
  let clock: VirtualClock;
  const lines: string[] = [];
  const logger: Logger = {
    debug: () => undefined,
    info: (_, text) => {
      lines.push(String(text));
    },
    warn: (facts, text) => {
      lines.push(`${String(text)} ${JSON.stringify(facts)}`);
    },
    error: () => undefined,
    child: () => logger,
  };
  const leaf = (commonName: string, dnsNames: readonly string[] = ['localhost']): Promise<KeyPair> =>
    createCertificate(ca, {
      commonName,
      dnsNames: [...dnsNames],
      ipAddresses: ['127.0.0.1'],
      usages: ['server auth', 'client auth'],
      notBeforeMs,
      notAfterMs,
    });
  const file = (name: string): string => path.join(directory, name);
  function writeOwn(pair: KeyPair): void {
    writeFileSync(file('tls.crt'), pair.certPem);
    writeFileSync(file('tls.key'), pair.keyPem);
  }
  const policy = (rules: Partial<TlsPolicy>): TlsPolicy => ({
    ...defaultPeerPolicy,
    certFile: file('tls.crt'),
    keyFile: file('tls.key'),
    trustedCaFile: file('ca.crt'),
    ...rules,
  });
  /** Writes a revocation list that expired in 1970. */
  function revoke(...pairs: KeyPair[]): void {
    const serials = pairs.map(({ certPem }) => Buffer.from(new X509Certificate(certPem).serialNumber, 'hex'));
    const entries = serials.map((serial) => sequence(derInteger(serial), time(0)));
    writeFileSync(file('crl'), sequence(sequence(sequence(), sequence(), time(0), time(1000), sequence(...entries))));
  }
  async function open(rules: Partial<TlsPolicy> = {}): Promise<void> {
    clock = new VirtualClock();
    number = await freePort();
    port = new PeerPort({
      url: new URL(`https://127.0.0.1:${number}`),
      tls: policy(rules),
      grpc: new Server(),
      streams: {} as PeerStreams,
      clock,
      logger,
    });
    await port.listen();
  }
  /** Returns 'taken' when the server starts HTTP/2. */
  function call(
    pair: KeyPair | undefined,
    options: ConnectionOptions = {},
  ): Promise<{ readonly end: 'taken' | 'closed'; readonly server: string }> {
    return new Promise((resolve) => {
      let server = '';
      const socket = connect({
        host: '127.0.0.1',
        port: number,
        ca: ca.certPem,
        ALPNProtocols: ['h2'],
        ...options,
        ...(pair === undefined ? {} : { cert: pair.certPem, key: pair.keyPem }),
      });
      const end = (how: 'taken' | 'closed'): void => {
        socket.destroy();
        resolve({ end: how, server });
      };
      socket.on('secureConnect', () => {
        const { CN } = socket.getPeerCertificate().subject;
        server = String(CN);
      });
      socket.on('data', () => end('taken'));
      socket.on('error', () => end('closed'));
      socket.on('close', () => end('closed'));
      socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0');
    });
  }
  beforeAll(async () => {
    directory = temporaryDirectory('peer-port-');
    ca = await createCa('etcd-ca', notBeforeMs, notAfterMs);
    writeFileSync(file('ca.crt'), ca.certPem);
    writeOwn(await leaf('first'));
  });
  afterEach(() => port.close());

  test('accepts peers from its CA, rejects others, and logs each rejection once', async () => {
    await open();
    expect((await call(await leaf('member'))).end).toBe('taken');
    expect((await call(undefined)).end).toBe('closed');
    const stranger = await createCertificate(await createCa('other', notBeforeMs, notAfterMs), {
      commonName: 'member',
      usages: ['client auth'],
      notBeforeMs,
      notAfterMs,
    });
    lines.length = 0;
    for (let i = 0; i < 3; i++) expect((await call(stranger)).end).toBe('closed');
    expect(lines.filter((line) => line.startsWith('rejected peer connection'))).toHaveLength(1);
  });
  test('by common name', async () => {
    await open({ allowedCommonNames: ['member'] });
    expect((await call(await leaf('member'))).end).toBe('taken');
    expect((await call(await leaf('someone'))).end).toBe('closed');
    expect(lines.at(-1)).toContain('the certificate\'s common name \\"someone\\" is not one of --peer-cert-allowed-cn');
  });
  test('by host name', async () => {
    await open({ allowedHostnames: ['m1.example'] });
    expect((await call(await leaf('a', ['m0.example', 'm1.example']))).end).toBe('taken');
    expect((await call(await leaf('b', ['m1.other']))).end).toBe('closed');
  });
  test.each([
    [true, 'closed'],
    [false, 'taken'],
  ])('with verifiesAddress %s, a peer with the certificate of another address is %s', async (verifiesAddress, end) => {
    await open({ verifiesAddress });
    const request = { commonName: 'member', ipAddresses: ['192.0.2.1'], notBeforeMs, notAfterMs };
    expect((await call(await createCertificate(ca, { ...request, usages: ['client auth'] }))).end).toBe(end);
  });
  test('serves what a peer has sent during the lookup of its name', async () => {
    await open();
    const request = { commonName: 'member', dnsNames: ['localhost'], notBeforeMs, notAfterMs };
    expect((await call(await createCertificate(ca, { ...request, usages: ['client auth'] }))).end).toBe('taken');
  });
  test('follows a revocation list at once, even an expired one, and rejects all if it is unreadable', async () => {
    const member = await leaf('member');
    const revoked = await leaf('revoked');
    revoke();
    await open({ crlFile: file('crl') });
    expect((await call(revoked)).end).toBe('taken');
    revoke(revoked);
    expect((await call(revoked)).end).toBe('closed');
    expect((await call(member)).end).toBe('taken');
    writeFileSync(file('crl'), new X509Certificate(member.certPem).raw);
    expect((await call(member)).end).toBe('closed');
    expect(lines.at(-1)).toContain('cannot be read as a revocation list');
  });
  test.each([{ minVersion: 'TLSv1.3' }, { ciphers: 'ECDHE-ECDSA-AES256-GCM-SHA384' }] as const)(
    'enforces %j',
    async (limit) => {
      await open({ protocol: { ...defaultPeerPolicy.protocol, ...limit } });
      const member = await leaf('member');
      expect((await call(member)).end).toBe('taken');
      expect((await call(member, { maxVersion: 'TLSv1.2', ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' })).end).toBe(
        'closed',
      );
    },
  );

  const listMembers = (rules: Partial<TlsPolicy>) =>
    fetchRemoteCluster({
      urls: [`https://127.0.0.1:${number}`],
      credentialsFor: (url) => peerCredentials(url, policy(rules)),
      clock: new SystemClock(),
      responseMaxMs: 60_000,
    });
  test.each<[Partial<TlsPolicy>, string]>([
    [{ protocol: { minVersion: 'TLSv1.3', maxVersion: 'TLSv1.3' } }, 'protocol version'],
    [{ allowedCommonNames: ['other'] }, '--peer-cert-allowed-cn'],
    [{ allowedHostnames: ['other'] }, '--peer-cert-allowed-hostname'],
  ])('outgoing connections enforce %j too', async (rules, error) => {
    await open({ protocol: { minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2' } });
    await expect(once(dialPeer(`https://127.0.0.1:${number}`, policy(rules)), 'secureConnect')).rejects.toThrow(error);
    await expect(listMembers(rules)).rejects.toThrow(error);
  });
  test('outgoing connections use the separate client certificate', async () => {
    await open({ allowedCommonNames: ['caller'] });
    const { certPem, keyPem } = await leaf('caller');
    const caller = file('caller.pem');
    writeFileSync(caller, certPem + keyPem);
    await expect(listMembers({})).rejects.toThrow('UNAVAILABLE');
    // This port has no services.
    await expect(listMembers({ clientCertFile: caller, clientKeyFile: caller })).rejects.toThrow('UNIMPLEMENTED');
  });
  test('uses a renewed certificate for the next connection, but not a partially written one', async () => {
    await open();
    const client = await leaf('member');
    expect((await call(client)).server).toBe('first');
    writeFileSync(file('tls.crt'), 'half');
    clock.advance(5000);
    expect((await call(client)).server).toBe('first');
    expect(lines.at(-1)).toContain('keeping the previous one');
    writeOwn(await leaf('second'));
    clock.advance(5000);
    expect(await call(client)).toEqual({ end: 'taken', server: 'second' });
  });
});

test('closes a silent connection after 10 seconds', async () => {
  const number = await freePort();
  const port = new PeerPort({
    url: new URL(`http://127.0.0.1:${number}`),
    tls: defaultPeerPolicy,
    grpc: new Server(),
    streams: {} as PeerStreams,
    clock: new VirtualClock(),
    logger: silentLogger,
  });
  await port.listen();
  const limits = jest.spyOn(Socket.prototype, 'setTimeout');
  const limited = new Promise<Socket>((resolve) => {
    limits.mockImplementation(function (this: Socket, ms, onTimeout) {
      if (onTimeout !== undefined) this.once('timeout', onTimeout);
      if (ms === 10_000) resolve(this);
      return this;
    });
  });
  const client = dial(number, '127.0.0.1').resume();
  const closed = new Promise((resolve) => {
    client.on('close', resolve);
  });
  (await limited).emit('timeout');
  await closed;
  limits.mockRestore();
  await port.close();
});
