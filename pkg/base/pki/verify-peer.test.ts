import type { KeyObject } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { derInteger, numberedList, sequence, time, yes } from '../x509/der.ts';
import { oids, writeExtensions, type Extension } from '../x509/extensions.ts';
import { pemText } from '../x509/pem.ts';
import { writeSubject } from '../x509/subject.ts';
import { generateKeys, privateKeyPem } from './keys.ts';
import { hostNames, nameExtensions, publicKeyInfo, signed, writeAlgorithm } from './syntax.ts';
import { usageExtensions } from './usages.ts';
import { clientCertificateError, connectVerified, noResumption } from './verify-peer.ts';

interface Made {
  readonly name: Uint8Array;
  readonly key: KeyObject;
  readonly pem: string;
}

/** A certificate without key identifiers. Without `issuer` it signs itself. */
async function make(
  commonName: string,
  extensions: readonly Extension[],
  issuer?: Made,
  lifetimeMs = 3_600_000,
): Promise<Made> {
  const { publicKey, privateKey: key } = await generateKeys();
  const name = commonName === '' ? sequence() : writeSubject({ commonName, organizations: [] });
  const by = issuer ?? { name, key };
  const validity = sequence(time(Date.now() - 3_600_000), time(Date.now() + lifetimeMs));
  const head = [numberedList(0, derInteger(Buffer.of(2))), derInteger(Buffer.of(7)), writeAlgorithm(by.key)];
  const content = sequence(
    ...head,
    by.name,
    validity,
    name,
    publicKeyInfo(publicKey),
    numberedList(3, writeExtensions(extensions)),
  );
  return { name, key, pem: pemText('CERTIFICATE', signed(content, by.key)) };
}

const authority: readonly Extension[] = [{ oid: oids.basicConstraints, critical: true, value: sequence(yes) }];
const local = nameExtensions(hostNames([], ['127.0.0.1']));
const filesOf = (chain: readonly Made[]) => ({
  cert: chain.map(({ pem }) => pem).join(''),
  key: privateKeyPem((chain[0] as Made).key),
});

/** Returns the result of verifying this chain as a server certificate and as a client certificate. */
async function verdicts(chain: readonly Made[], ca: string): Promise<readonly string[]> {
  const server = createServer({
    ...filesOf(chain),
    ...noResumption,
    requestCert: true,
    rejectUnauthorized: false,
  }).listen(0, '127.0.0.1');
  let received = '';
  server.on('secureConnection', (socket: TLSSocket) => {
    socket
      .on('error', () => undefined)
      .once('data', (data: Buffer) => {
        received += data.toString();
        // Verify twice, because the kubelet verifies on each request.
        socket.end(clientCertificateError(socket, ca)?.message ?? clientCertificateError(socket, ca)?.message ?? 'ok');
      });
  });
  await once(server, 'listening');
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const response = (socket: TLSSocket, text: string): Promise<string> => {
    socket.write(text);
    return once(socket, 'data')
      .then(String)
      .finally(() => socket.destroy());
  };
  const ofServer = await response(connectVerified({ ...address, ca }), 'secret').then(
    () => 'ok',
    (err: Error) => err.message,
  );
  const ofClient = await response(connect({ ...address, ...filesOf(chain), rejectUnauthorized: false }), '.');
  await new Promise((resolve) => {
    server.close(resolve);
  });
  expect(received).toBe(ofServer === 'ok' ? 'secret.' : '.');
  return [ofServer, ofClient];
}

const unknown = 'x509: certificate signed by unknown authority';

test.each(['root', ''])('a certificate may have the subject %j of its CA', async (name) => {
  const [root, other] = [await make(name, authority), await make(name, authority)];
  const leaf = await make(name, local, root);
  expect(await verdicts([leaf], other.pem + root.pem)).toEqual(['ok', 'ok']);
  expect(await verdicts([leaf], other.pem)).toEqual([unknown, unknown]);
  expect(await verdicts([leaf, root], other.pem)).toEqual([unknown, unknown]);
});

test('issuers may be sent in any order, and any certificate of the chain may be the trusted one', async () => {
  const root = await make('root', authority);
  const upper = await make('upper', authority, root);
  const lower = await make('lower', authority, upper);
  const leaf = await make('leaf', local, lower);
  for (const { pem } of [root, lower, leaf]) expect(await verdicts([leaf, upper, lower], pem)).toEqual(['ok', 'ok']);
  expect(await verdicts([leaf, upper], root.pem)).toEqual([unknown, unknown]);
});

test('only a CA can sign', async () => {
  const root = await make('root', usageExtensions(['cert sign']));
  expect(await verdicts([await make('leaf', local, root)], root.pem)).toEqual([unknown, unknown]);
});

test('dates, usages and names are checked', async () => {
  const root = await make('root', authority);
  const expired = 'x509: certificate has expired or is not yet valid';
  expect(await verdicts([await make('root', local, root, -60_000)], root.pem)).toEqual([expired, expired]);
  const client = await make('root', [...local, ...usageExtensions(['client auth'])], root);
  expect(await verdicts([client], root.pem)).toEqual([unknown, 'ok']);
  const elsewhere = await make('root', nameExtensions(hostNames([], ['127.0.0.2'])), root);
  expect(await verdicts([elsewhere], root.pem)).toEqual([
    'x509: certificate is valid for 127.0.0.2, not 127.0.0.1',
    'ok',
  ]);
});

test.each([true, false])(
  'a client sends only its own certificates, not those that it trusts (verifying: %j)',
  async (rejectUnauthorized) => {
    const root = await make('root', authority);
    const leaf = await make('leaf', local, root);
    const server = createServer({ ...filesOf([leaf]), requestCert: true, rejectUnauthorized: false });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const client = connectVerified({ host: '127.0.0.1', port, ca: root.pem, ...filesOf([leaf]), rejectUnauthorized });
    const [[socket]] = (await Promise.all([once(server, 'secureConnection'), once(client, 'secureConnect')])) as [
      [TLSSocket],
      unknown,
    ];
    const sent = socket.getPeerX509Certificate();
    for (const end of [socket, client]) end.on('error', () => undefined).destroy();
    await once(server.close(), 'close');
    expect([sent?.subject, sent?.issuerCertificate?.subject]).toEqual(['CN=leaf', undefined]);
  },
);

test('a server name that is an IP address is verified, but not sent', async () => {
  const root = await make('root', authority);
  const leaf = await make('leaf', nameExtensions(hostNames([], ['127.0.0.2'])), root);
  const server = createServer(filesOf([leaf]), (socket) => {
    socket.on('error', () => undefined).end(String(Reflect.get(socket, 'servername')));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const options = { host: '127.0.0.1', port: (server.address() as AddressInfo).port, ca: root.pem };
  const nameSentFor = (servername: string) => once(connectVerified({ ...options, servername }), 'data').then(String);
  try {
    expect(await nameSentFor('127.0.0.2')).toBe('false');
    await expect(nameSentFor('127.0.0.3')).rejects.toThrow('valid for 127.0.0.2, not 127.0.0.3');
  } finally {
    server.close();
  }
});
