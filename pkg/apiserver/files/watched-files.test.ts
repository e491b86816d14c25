import type { X509Certificate } from 'node:crypto';
import { connect, type TLSSocket } from 'node:tls';
import { SystemClock, VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { createCa, createCertificate, type KeyPair } from '../../base/pki/certificates.ts';
import { SystemRandom } from '../../base/random.ts';
import { Listener, type ListenerOptions, type ServingCertificates } from '../request/listener.ts';
import { WatchedFiles } from './watched-files.ts';

function watch(files: Map<string, string>): { readonly clock: VirtualClock; readonly watched: WatchedFiles } {
  const clock = new VirtualClock();
  return {
    clock,
    watched: new WatchedFiles(
      (name) => (files.has(name) ? Promise.resolve(files.get(name) as string) : Promise.reject(new Error('gone'))),
      { clock, logger: silentLogger },
    ),
  };
}

test('a set is reloaded as a whole at each change; after a failure the previous contents stay in use', async () => {
  const files = new Map([
    ['a', '1'],
    ['b', '1'],
  ]);
  const { clock, watched } = watch(files);
  const seen: (readonly string[])[] = [];
  await watched.add(['a', 'b'], (texts) => {
    if (texts[0] === 'bad') throw new Error('bad');
    seen.push(texts);
  });
  const stop = new AbortController();
  const running = watched.run(stop.signal);
  await clock.advanceAsync(60_000);
  expect(seen).toEqual([['1', '1']]);
  files.set('b', '2');
  await clock.advanceAsync(30_000);
  files.set('a', 'bad');
  await clock.advanceAsync(30_000);
  files.delete('a');
  await clock.advanceAsync(30_000);
  files.set('a', '3');
  await clock.advanceAsync(30_000);
  expect(seen).toEqual([
    ['1', '1'],
    ['1', '2'],
    ['3', '2'],
  ]);
  stop.abort();
  await running;
  await expect(watched.add(['none'], () => undefined)).rejects.toThrow('gone');
});

async function makeCertificates(): Promise<{
  readonly authority: KeyPair;
  readonly tls: readonly [ServingCertificates['tls'], ServingCertificates['tls']];
}> {
  const now = Date.now();
  const life = { notBeforeMs: now - 3_600_000, notAfterMs: now + 3_600_000 };
  const authority = await createCa('ca', life.notBeforeMs, life.notAfterMs);
  const make = async (commonName: string): Promise<ServingCertificates['tls']> => {
    const usages = ['server auth'] as const;
    const pair = await createCertificate(authority, { commonName, ipAddresses: ['127.0.0.1'], usages, ...life });
    return { cert: pair.certPem, key: pair.keyPem };
  };
  return { authority, tls: [await make('first'), await make('second')] };
}

/**
 * Runs a listener for the duration of `use`, passing it a function that connects and returns the certificate's subject.
 */
async function serve(
  options: Pick<ListenerOptions, 'tls' | 'tlsAtFirstClient'>,
  use: (listener: Listener, name: () => Promise<string>) => Promise<void>,
): Promise<void> {
  const listener = new Listener({ address: '127.0.0.1', port: 0, clientCas: [], ...options }, () => Promise.resolve(), {
    clock: new SystemClock(),
    logger: silentLogger,
    random: new SystemRandom(),
  });
  const stop = new AbortController();
  const running = listener.run(stop.signal);
  const port = await listener.listening();
  await use(
    listener,
    () =>
      new Promise((resolve, reject) => {
        const socket: TLSSocket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false }, () => {
          resolve((socket.getPeerX509Certificate() as X509Certificate).subject);
          socket.destroy();
        });
        socket.on('error', reject);
      }),
  );
  stop.abort();
  await running;
}

test.each([false, true])(
  'a listener uses a new certificate without restarting; the first one read with the first client: %s',
  async (tlsAtFirstClient) => {
    const { authority, tls } = await makeCertificates();
    const [first, second] = tls;
    await serve({ tls: first, tlsAtFirstClient }, async (listener, name) => {
      expect(await name()).toBe('CN=first');
      listener.useCertificates({ tls: second, named: [], clientCas: [authority.certPem] });
      expect(await name()).toBe('CN=second');
      const mixed = { cert: first.cert, key: second.key };
      expect(() => listener.useCertificates({ tls: mixed, named: [], clientCas: [] })).toThrow();
      expect(await name()).toBe('CN=second');
    });
  },
);

test('a certificate that is read with the first client, and does not match its key, fails the handshake only', async () => {
  const { tls } = await makeCertificates();
  await serve({ tls: { cert: tls[0].cert, key: tls[1].key }, tlsAtFirstClient: true }, async (listener, name) => {
    await expect(name()).rejects.toThrow();
    listener.useCertificates({ tls: tls[1], named: [], clientCas: [] });
    expect(await name()).toBe('CN=second');
  });
});

test('certificates that change before the first client are the ones that it sees', async () => {
  const { tls } = await makeCertificates();
  await serve({ tls: tls[0], tlsAtFirstClient: true }, async (listener, name) => {
    listener.useCertificates({ tls: tls[1], named: [], clientCas: [] });
    expect(await name()).toBe('CN=second');
  });
});
