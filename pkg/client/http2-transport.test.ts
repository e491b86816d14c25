import {
  constants,
  createSecureServer,
  type Http2SecureServer,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import { createServer as createHttps } from 'node:https';
import { writeFileSync, renameSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import path from 'node:path';
import { PerformanceObserver } from 'node:perf_hooks';
import type { TLSSocket } from 'node:tls';
import { SystemClock, VirtualClock } from '../base/clock.ts';
import { silentLogger } from '../base/log.ts';
import { temporaryDirectory } from '../base/testing/temporary-directory.ts';
import { createCa, createCertificate, type KeyPair } from '../base/pki/certificates.ts';
import { SeededRandom } from '../base/random.ts';
import { connectClient } from './connect-client.ts';
import { CredentialFiles } from './credentials.ts';
import { TlsTransport } from './http2-transport.ts';
import { nodes } from './resources.ts';
import { until } from '../base/testing/until.ts';

const clock = new SystemClock();
const deps = { clock, random: new SeededRandom(1), logger: silentLogger };
const span = { notBeforeMs: Date.UTC(2020, 0), notAfterMs: Date.UTC(2120, 0) };
let ca: KeyPair;
let serving: KeyPair;
let directory: string;

beforeAll(async () => {
  ca = await createCa('test-ca', span.notBeforeMs, span.notAfterMs);
  serving = await createCertificate(ca, {
    commonName: 'server',
    ipAddresses: ['127.0.0.1'],
    dnsNames: ['localhost'],
    usages: ['server auth'],
    ...span,
  });
  directory = temporaryDirectory('client-');
});

interface Http2Rig {
  readonly server: Http2SecureServer;
  readonly sessions: Set<ServerHttp2Session>;
  readonly sockets: Set<Socket>;
  readonly users: string[];
  readonly url: string;
}

async function http2Server(port = 0): Promise<Http2Rig> {
  const sessions = new Set<ServerHttp2Session>();
  const sockets = new Set<Socket>();
  const users: string[] = [];
  const server = createSecureServer({
    cert: serving.certPem,
    key: serving.keyPem,
    ca: ca.certPem,
    requestCert: true,
    rejectUnauthorized: false,
  });
  server.on('secureConnection', (socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  server.on('session', (session) => {
    sessions.add(session);
    session.once('close', () => sessions.delete(session));
  });
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    const subject = (stream.session?.socket as TLSSocket | undefined)?.getPeerCertificate().subject;
    users.push(subject?.CN?.toString() ?? '');
    stream.on('error', () => undefined);
    stream.respond({ ':status': 200, 'content-type': 'application/json' });
    if (String(headers[':path']).includes('watch=true'))
      stream.write('{"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"5"}}}\n');
    else stream.end(JSON.stringify({ items: [], metadata: { resourceVersion: '1' } }));
  });
  await new Promise<void>((resolve) => {
    server.listen(port, '127.0.0.1', resolve);
  });
  return { server, sessions, sockets, users, url: `https://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

async function close(rig: Http2Rig): Promise<void> {
  for (const session of rig.sessions) session.destroy();
  // Node may leave a session's socket open after the client disconnects.
  for (const socket of rig.sockets) socket.destroy();
  await new Promise<void>((resolve) => {
    rig.server.close(() => resolve());
  });
}

test('waits for a slow TLS handshake instead of restarting it', async () => {
  const virtual = new VirtualClock();
  const rig = await http2Server();
  const held: Socket[] = [];
  const gate = createServer((socket) => held.push(socket));
  await new Promise<void>((resolve) => {
    gate.listen(0, '127.0.0.1', resolve);
  });
  const server = `https://127.0.0.1:${(gate.address() as AddressInfo).port}`;
  const client = connectClient({ server, ca: inlineCa() }, { ...deps, clock: virtual });
  const reply = client.list(nodes, {}, { deadlineMs: 120_000 });
  await until('the connection', () => held.length > 0);
  await virtual.advanceAsync(30_000);
  rig.server.emit('connection', held[0]);
  expect((await reply).items).toEqual([]);
  client.close();
  gate.close();
  await close(rig);
});

const inlineCa = (): { kind: 'inline'; text: string } => ({ kind: 'inline', text: ca.certPem });

describe('TLS transport', () => {
  test('a complete response needs no further frame', async () => {
    const rig = await http2Server();
    const received: number[] = [];
    const observer = new PerformanceObserver((entries) => {
      for (const entry of entries.getEntries()) {
        const { detail } = entry as unknown as { readonly detail: { readonly type: string; framesReceived: number } };
        if (entry.name === 'Http2Session' && detail.type === 'server') received.push(detail.framesReceived);
      }
    });
    observer.observe({ entryTypes: ['http2'] });
    const client = connectClient({ server: rig.url, ca: inlineCa() }, deps);
    for (let i = 0; i < 50; i++) await client.list(nodes);
    client.close();
    await close(rig);
    // The figures of the previous test's connection may arrive first.
    await until('the figures of the connection', () => received.some((frames) => frames >= 50));
    observer.disconnect();
    // One for each request, and a few for the connection.
    expect(Math.max(...received)).toBeLessThan(65);
  });

  test('repeated headers are kept separate', async () => {
    const rig = await http2Server();
    rig.server.removeAllListeners('stream');
    rig.server.on('stream', (stream: ServerHttp2Stream) => {
      stream.respond({ ':status': 200, 'x-told': ['one', 'two'] });
      stream.end('{}');
    });
    const config = { server: rig.url, ca: inlineCa() };
    const transport = new TlsTransport(config, new CredentialFiles(config, clock), clock);
    const { signal } = new AbortController();
    const response = await transport.send({ method: 'GET', path: '/', headers: {}, signal });
    expect(response.headers('x-told')).toEqual(['one', 'two']);
    expect([response.header('x-told'), response.header('absent')]).toEqual(['one', undefined]);
    transport.close();
    await close(rig);
  });

  test('reassembles a response regardless of how it is framed', async () => {
    const rig = await http2Server();
    const name = 'Zürich €'.repeat(30_000);
    const text = Buffer.from(JSON.stringify({ metadata: { name } }));
    rig.server.removeAllListeners('stream');
    rig.server.on('stream', (stream: ServerHttp2Stream, headers) => {
      stream.on('error', () => undefined);
      expect(headers['authorization']).toBe(`Bearer ${'t'.repeat(40_000)}`);
      stream.additionalHeaders({ ':status': 103 });
      stream.respond({ ':status': 200, 'content-type': 'application/json' }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ checksum: '1' }));
      // Some chunks end in the middle of a character.
      for (let at = 0; at < text.length; at += 9_999) stream.write(text.subarray(at, at + 9_999));
      stream.end();
    });
    const token = { kind: 'inline' as const, text: 't'.repeat(40_000) };
    const client = connectClient({ server: rig.url, ca: inlineCa(), token }, deps);
    expect((await client.get(nodes, { name: 'n' })).metadata.name).toBe(name);
    client.close();
    await close(rig);
  });

  test('a response shorter than its Content-Length is an error', async () => {
    const rig = await http2Server();
    rig.server.removeAllListeners('stream');
    rig.server.on('stream', (stream: ServerHttp2Stream) => {
      stream.respond({ ':status': 200, 'content-type': 'application/json', 'content-length': 3 });
      stream.end('{}');
    });
    const client = connectClient({ server: rig.url, ca: inlineCa() }, deps);
    await expect(client.list(nodes)).rejects.toThrow('received only 2 of 3 bytes');
    client.close();
    await close(rig);
  });

  test('applies backpressure for a slow reader and then resumes', async () => {
    const rig = await http2Server();
    const line = `{"type":"MODIFIED","object":{"metadata":{"name":"${'n'.repeat(10_000)}"}}}\n`;
    const lines = 3000;
    let written = 0;
    rig.server.removeAllListeners('stream');
    rig.server.on('stream', (stream: ServerHttp2Stream) => {
      stream.on('error', () => undefined);
      stream.respond({ ':status': 200 });
      const write = (): void => {
        while (written < lines) {
          written++;
          if (!stream.write(line)) {
            stream.once('drain', write);
            return;
          }
        }
        stream.end();
      };
      write();
    });
    const client = connectClient({ server: rig.url, ca: inlineCa() }, deps);
    const watch = client.watch(nodes, { resourceVersion: '1' });
    await watch.next();
    let before = -1;
    await until('the server stops', async () => {
      const same = written === before;
      before = written;
      await new Promise((resolve) => {
        setTimeout(resolve, 200);
      });
      return same;
    });
    expect(written * line.length).toBeLessThan(8 * 1024 * 1024);
    let events = 1;
    for await (const { type } of watch) events += type === 'MODIFIED' ? 1 : 0;
    expect(events).toBe(lines);
    client.close();
    await close(rig);
  });

  test('retries a request that the server refused or did not process', async () => {
    const rig = await http2Server();
    const [reply] = rig.server.listeners('stream') as ((...args: readonly unknown[]) => void)[];
    rig.server.removeAllListeners('stream');
    let tries = 0;
    rig.server.on('stream', (stream, ...rest) => {
      tries++;
      stream.on('error', () => undefined);
      if (tries === 1) stream.close(constants.NGHTTP2_REFUSED_STREAM);
      else if (tries === 2) stream.session?.goaway(constants.NGHTTP2_NO_ERROR, 1);
      else reply?.(stream, ...rest);
    });
    const client = connectClient({ server: rig.url, ca: inlineCa() }, deps);
    expect((await client.list(nodes)).items).toEqual([]);
    expect(tries).toBe(3);
    client.close();
    await close(rig);
  });

  test('requests and watches share one HTTP/2 connection, which reconnects after a server restart', async () => {
    const rig = await http2Server();
    const client = connectClient({ server: rig.url, ca: inlineCa() }, deps);
    const watch = client.watch(nodes, { resourceVersion: '1' });
    expect((await watch.next()).value).toMatchObject({ type: 'BOOKMARK' });
    await Promise.all(Array.from({ length: 20 }, () => client.list(nodes)));
    expect(rig.sessions.size).toBe(1);
    await close(rig);
    await expect(watch.next()).rejects.toMatchObject({ code: 'unavailable', status: 0 });
    await expect(client.list(nodes)).rejects.toMatchObject({ code: 'unavailable' });
    const again = await http2Server(Number(new URL(rig.url).port));
    expect(await client.list(nodes)).toEqual({ items: [], resourceVersion: '1' });
    client.close();
    await close(again);
  });

  test('concurrent watches get a second connection when the first is full', async () => {
    const rig = await http2Server();
    rig.server.updateSettings({ maxConcurrentStreams: 100 });
    const started = new Set<string>();
    rig.server.on('stream', (_stream, headers) => started.add(String(headers[':path'])));
    const client = connectClient({ server: rig.url, ca: inlineCa() }, deps);
    const end = new AbortController();
    const watches = Array.from({ length: 130 }, async (_, i) => {
      const events = client.watch(nodes, { resourceVersion: String(i + 1) }, { signal: end.signal });
      for await (const _event of events) continue;
    });
    await until('all watches', () => started.size === watches.length);
    expect(rig.sessions.size).toBe(2);
    end.abort('enough');
    expect(new Set((await Promise.allSettled(watches)).map(({ status }) => status))).toEqual(new Set(['rejected']));
    client.close();
    await close(rig);
  });

  test('a connection is pinged when nothing has arrived for 15 seconds', async () => {
    const virtual = new VirtualClock();
    const rig = await http2Server();
    let pings = 0;
    rig.server.on('session', (session) => session.on('ping', () => pings++));
    const client = connectClient({ server: rig.url, ca: inlineCa() }, { ...deps, clock: virtual });
    for (let i = 0; i < 5; i++) {
      await client.list(nodes);
      virtual.advance(10_000);
    }
    await client.list(nodes);
    expect(pings).toBe(0);
    virtual.advance(30_000);
    await until('a ping', () => pings === 1);
    client.close();
    await close(rig);
  });

  test('rejects a certificate from an unknown CA', async () => {
    const rig = await http2Server();
    const client = connectClient({ server: rig.url }, deps);
    await expect(client.list(nodes)).rejects.toMatchObject({ code: 'unavailable' });
    client.close();
    await close(rig);
  });

  test('a request without a response fails at its deadline', async () => {
    const server = createSecureServer({ cert: serving.certPem, key: serving.keyPem });
    server.on('stream', (stream) => stream.on('error', () => undefined));
    const sessions = new Set<ServerHttp2Session>();
    server.on('session', (session) => sessions.add(session));
    await new Promise<void>((resolve) => {
      server.listen(0, '127.0.0.1', resolve);
    });
    const client = connectClient(
      { server: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, ca: inlineCa() },
      deps,
    );
    await expect(client.list(nodes, {}, { deadlineMs: 50 })).rejects.toMatchObject({ code: 'unavailable', status: 0 });
    client.close();
    for (const session of sessions) session.destroy();
    server.close();
  });

  test.each([{}, { serverName: '127.0.0.1' }])('falls back to HTTP/1.1 without HTTP/2, with %j', async (name) => {
    const server = createHttps({ cert: serving.certPem, key: serving.keyPem }, (_, response) => {
      response.setHeader('content-type', 'application/json');
      response.end('{"items":[],"metadata":{"resourceVersion":"9"}}');
    });
    await new Promise<void>((resolve) => {
      server.listen(0, '127.0.0.1', resolve);
    });
    const client = connectClient(
      { server: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, ca: inlineCa(), ...name },
      deps,
    );
    expect((await client.list(nodes)).resourceVersion).toBe('9');
    client.close();
    server.closeAllConnections();
    await new Promise<void>((resolve) => {
      server.close(() => resolve());
    });
  });

  test('a rotated client certificate is used by the next request and closes watches of the old one', async () => {
    const rig = await http2Server();
    const certFile = path.join(directory, 'client.pem');
    const write = async (commonName: string): Promise<void> => {
      const pair = await createCertificate(ca, { commonName, usages: ['client auth'], ...span });
      writeFileSync(`${certFile}.new`, pair.certPem + pair.keyPem);
      renameSync(`${certFile}.new`, certFile);
    };
    await write('first');
    const time = new VirtualClock();
    const file = { kind: 'file' as const, path: certFile };
    const client = connectClient({ server: rig.url, ca: inlineCa(), cert: file, key: file }, { ...deps, clock: time });
    const watch = client.watch(nodes, { resourceVersion: '1' });
    await watch.next();
    await write('second');
    time.advance(11_000);
    await client.list(nodes);
    await expect(watch.next()).rejects.toMatchObject({ code: 'unavailable' });
    expect(rig.users).toEqual(['first', 'second']);
    client.close();
    await until('sessions end', () => rig.sessions.size === 0);
    await close(rig);
  });
});
