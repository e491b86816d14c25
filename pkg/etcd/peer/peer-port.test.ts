import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { connect as dial, Socket } from 'node:net';
import { connect } from 'node:tls';
import { Server } from '@grpc/grpc-js';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger, type Logger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { createCa, createCertificate, type KeyPair } from '../../pki/certificates.ts';
import type { PeerCertRule } from '../cluster-config.ts';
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
  async function open(rule: PeerCertRule | undefined): Promise<void> {
    clock = new VirtualClock();
    number = await freePort();
    port = new PeerPort({
      url: new URL(`https://127.0.0.1:${number}`),
      tls: { certFile: file('tls.crt'), keyFile: file('tls.key'), trustedCaFile: file('ca.crt'), clientCertAuth: true },
      rule,
      grpc: new Server(),
      streams: {} as PeerStreams,
      clock,
      logger,
    });
    await port.listen();
  }
  /** Returns 'taken' when the server starts HTTP/2. */
  function call(pair: KeyPair | undefined): Promise<{ readonly end: 'taken' | 'closed'; readonly server: string }> {
    return new Promise((resolve) => {
      let server = '';
      const socket = connect({
        host: '127.0.0.1',
        port: number,
        ca: ca.certPem,
        ALPNProtocols: ['h2'],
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
    await open(undefined);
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
    await open({ commonNames: ['member'], hostnames: [] });
    expect((await call(await leaf('member'))).end).toBe('taken');
    expect((await call(await leaf('someone'))).end).toBe('closed');
    expect(lines.at(-1)).toContain('the certificate\'s common name \\"someone\\" is not one of --peer-cert-allowed-cn');
  });
  test('by host name', async () => {
    await open({ commonNames: [], hostnames: ['m1.example'] });
    expect((await call(await leaf('a', ['m0.example', 'm1.example']))).end).toBe('taken');
    expect((await call(await leaf('b', ['m1.other']))).end).toBe('closed');
  });
  test('uses a renewed certificate for the next connection, but not a partially written one', async () => {
    await open(undefined);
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
    tls: { certFile: undefined, keyFile: undefined, trustedCaFile: undefined, clientCertAuth: false },
    rule: undefined,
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
