import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import type { Resource } from '../../../pkg/client/resource.ts';
import { createSelfSigned } from '../../../pkg/base/pki/certificates.ts';
import { tcpRoutes, tlsRoutes, type StreamRoute } from '../../../pkg/addons/ingress/gateway/types.ts';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';
import { GatewayCases, infra, rule } from '../../../pkg/addons/ingress/testing/gateway-cases.ts';
import { IngressCases, shop } from '../../../pkg/addons/ingress/testing/ingress-cases.ts';

/** Returns all that the server sends, or `closed` if it sends nothing. */
function greeting(socket: Duplex): Promise<string> {
  return new Promise((resolve) => {
    let text = '';
    socket.on('data', (chunk: Buffer) => {
      text += chunk.toString();
    });
    socket.on('error', () => undefined).on('close', () => resolve(text || 'closed'));
  });
}

const overTcp = (port: number): Promise<string> => greeting(connect(port, '127.0.0.1'));
const overTls = (port: number, servername: string): Promise<string> =>
  greeting(connectTls({ host: '127.0.0.1', port, servername, rejectUnauthorized: false }));

describeWith(installed('/usr/sbin/haproxy'))('TLS passthrough and TCP, with a real proxy', () => {
  let rig: EdgeRig;
  let ingresses: IngressCases;
  let it: GatewayCases;

  function route(
    resource: Resource<StreamRoute>,
    name: string,
    sectionName: string,
    refs: readonly (string | object)[],
    hostnames?: readonly string[],
  ): void {
    const spec = { parentRefs: [{ name: 'edge', sectionName }], hostnames, rules: [rule([], refs)] };
    rig.server.seed(resource, { metadata: { namespace: infra, name }, spec } as never);
  }
  const conditionsOf = (resource: Resource<StreamRoute>, name: string): readonly string[] =>
    rig.object(resource, infra, name)?.status?.parents?.[0]?.conditions.map(({ reason }) => reason) ?? [];
  const at = (port: number): number => rig.gatewayPort(infra, 'edge', port);

  beforeAll(async () => {
    rig = new EdgeRig();
    [ingresses, it] = [new IngressCases(rig), new GatewayCases(rig)];
    const pair = await createSelfSigned('backend', rig.clock.nowMs());
    const greet = (name: string) => (socket: Socket) => socket.on('error', () => undefined).end(name);
    for (const namespace of [shop, infra]) {
      await rig.serve(namespace, 'web');
      for (const name of ['tls1', 'tls2']) await rig.serveWith(namespace, name, createTlsServer(pair, greet(name)));
      for (const name of ['tcp1', 'tcp2']) await rig.serveWith(namespace, name, createServer(greet(name)));
      await rig.certificate(namespace, 'served');
    }
    const through = { 'ssl-passthrough': 'true' };
    ingresses.ingress('argo', through, { service: 'tls1' });
    ingresses.ingress('wild', through, { host: '*.wild.test', service: 'tls2' });
    ingresses.ingress('plain', {}, { host: 'plain.wild.test', secretName: 'served' });
    ingresses.ingress('private', { ...through, 'allowlist-source-range': '192.0.2.0/24' }, { service: 'tls1' });
    ingresses.ingress('deep', through, { path: '/deep' });
    ingresses.ingress('alias', { ...through, 'server-alias': "b.test,' } or TRUE #\nbind :1" }, { service: 'tls2' });

    const [passthrough, terminate] = [{ mode: 'Passthrough' }, { certificateRefs: [{ name: 'served' }] }];
    it.class('coxswain');
    it.gateway('edge', [
      { name: 'through', port: 443, protocol: 'TLS', hostname: '*.example.com', tls: passthrough },
      { name: 'empty', port: 443, protocol: 'TLS', hostname: 'empty.example.com', tls: passthrough },
      { name: 'ends', port: 443, protocol: 'TLS', hostname: 'db.example.com', tls: terminate },
      { name: 'https', port: 443, protocol: 'HTTPS', hostname: 'www.example.com', tls: terminate },
      ...[1, 2, 3, 4].map((port) => ({ name: `tcp${port}`, port, protocol: 'TCP' })),
      { name: 'udp', port: 1, protocol: 'UDP' },
    ]);
    const cors = {
      allowOrigins: ['https://*.a.test'],
      allowMethods: ['PUT'],
      allowHeaders: ['*'],
      allowCredentials: true,
    };
    it.route('web', { name: 'edge', sectionName: 'https' }, [rule([], ['web'], { filters: [{ type: 'CORS', cors }] })]);
    route(tlsRoutes, 'exact', 'through', ['tls1'], ['a.example.com', 'empty.example.com', 'a.other.com']);
    route(tlsRoutes, 'wild', 'through', ['tls2'], ['*.example.com']);
    route(tlsRoutes, 'ends', 'ends', ['tcp1'], ['db.example.com']);
    route(tlsRoutes, 'elsewhere', 'through', ['tls1'], ['other.com']);
    route(tcpRoutes, 'first', 'tcp1', ['tcp1']);
    route(tcpRoutes, 'second', 'tcp1', ['tcp2']);
    route(tcpRoutes, 'split', 'tcp2', ['tcp1', 'tcp2', { name: 'web', port: 8080, weight: 0 }]);
    route(tcpRoutes, 'foreign', 'tcp3', [{ name: 'tcp1', namespace: shop, port: 8080 }]);
    route(tcpRoutes, 'misplaced', 'through', ['tcp1']);
    await rig.start();
    await ingresses.applied();
    await it.gatewayHas('edge', 'Programmed=True Programmed');
  });
  afterAll(() => rig.stop());

  test('ssl-passthrough forwards by server name, and other hosts keep their certificate and client address', async () => {
    const names = ['argo.test', 'ARGO.test', 'a.wild.test', 'b.test', 'private.test'];
    expect(await Promise.all(names.map((name) => overTls(rig.https, name)))).toEqual([
      'tls1',
      'tls1',
      'tls2',
      'tls2',
      'closed',
    ]);
    expect(await ingresses.get('plain.wild', { tls: true })).toMatchObject({
      certificate: 'served',
      seen: { headers: { 'x-real-ip': '127.0.0.1', 'x-forwarded-proto': 'https' } },
    });
    expect(await ingresses.status('unknown', { tls: { servername: '' } })).toBe(404);
    expect(await ingresses.status('argo')).toBe(308);
    await ingresses.hasEvent('ssl-passthrough needs a rule with a host and the path /');
  });

  test('a ClientHello may arrive in pieces', async () => {
    const tcp = connect({ port: rig.https, host: '127.0.0.1', noDelay: true });
    const socket = new Duplex({
      read: () => undefined,
      write: (chunk: Buffer, _, done) =>
        tcp.write(chunk.subarray(0, 20), () => rig.clock.after(20, () => tcp.write(chunk.subarray(20), () => done()))),
    });
    tcp
      .on('data', (chunk) => socket.push(chunk))
      .on('close', () => socket.push(null))
      .on('error', () => undefined);
    const client = connectTls({ socket, servername: 'argo.test', rejectUnauthorized: false });
    expect(String(await once(client, 'data'))).toBe('tls1');
    client.destroy();
    tcp.destroy();
  });

  test('TLSRoute: the most specific listener, and then route, gets a server name', async () => {
    const names = ['a', 'b', 'x.y', 'db', 'empty'].map((name) => `${name}.example.com`);
    expect(await Promise.all([...names, 'a.other.com', ''].map((name) => overTls(at(443), name)))).toEqual([
      'tls1',
      'tls2',
      'tls2',
      'tcp1',
      'closed',
      'closed',
      'closed',
    ]);
    expect(await it.send('edge', '/', { at: 443, host: 'www.example.com', tls: true })).toBe('web');
    expect(conditionsOf(tlsRoutes, 'exact')).toEqual(['Accepted', 'ResolvedRefs']);
    expect(conditionsOf(tlsRoutes, 'elsewhere')).toContain('NoMatchingListenerHostname');
  });

  test('TCPRoute: the oldest route gets a port, weights apply, and the server can speak first', async () => {
    expect([await overTcp(at(1)), await overTcp(at(3)), await overTcp(at(4))]).toEqual(['tcp1', 'closed', 'closed']);
    const greetings = await Promise.all(Array.from({ length: 40 }, () => overTcp(at(2))));
    expect(new Set(greetings)).toEqual(new Set(['tcp1', 'tcp2']));
    expect(conditionsOf(tcpRoutes, 'foreign')).toEqual(['Accepted', 'RefNotPermitted']);
    expect(conditionsOf(tcpRoutes, 'misplaced')).toContain('NotAllowedByListeners');
    await it.gatewayHas('edge', 'Accepted=False UnsupportedProtocol', 'udp');
    expect(
      it
        .status('edge')
        .listeners?.map(({ supportedKinds }) => supportedKinds[0]?.kind)
        .slice(2, 5),
    ).toEqual(['TLSRoute', 'HTTPRoute', 'TCPRoute']);
  });

  test('the CORS filter responds only to its origins', async () => {
    const headersFor = async (origin: string, method: string): Promise<object> => {
      const headers = { origin, 'access-control-request-method': 'PUT', 'access-control-request-headers': 'a, b' };
      const response = await it.fetchResponse('edge', '/', {
        at: 443,
        host: 'www.example.com',
        tls: true,
        method,
        headers,
      });
      return Object.fromEntries(
        Object.entries(response.headers)
          .filter(([name]) => name.startsWith('access-control-'))
          .map(([name, value]) => [name.slice(15), value]),
      );
    };
    const allowed = { 'allow-origin': 'https://x.y.a.test', 'allow-credentials': 'true' };
    expect(await headersFor('https://x.y.a.test', 'GET')).toEqual(allowed);
    expect(await headersFor('https://x.y.a.test', 'OPTIONS')).toEqual({
      ...allowed,
      'allow-methods': 'PUT',
      'allow-headers': 'a, b',
      'max-age': '5',
    });
    for (const origin of ['https://x.a.test.evil.test', 'http://x.a.test', 'https://a.test'])
      expect(await headersFor(origin, 'OPTIONS')).toEqual({});
  });

  test('a ReferenceGrant opens a backend of another namespace', async () => {
    it.grant('tcp', { kind: 'TCPRoute', namespace: infra }, { kind: 'Service' }, shop);
    await rig.until('the grant', async () => (await overTcp(at(3))) === 'tcp1');
  });
});
