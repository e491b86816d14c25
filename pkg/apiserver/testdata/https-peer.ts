import { createServer, type Server } from 'node:https';
import type { IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { closeServer, listen } from '../../base/http/listen.ts';
import { createCa, createCertificate, type KeyPair } from '../../base/pki/certificates.ts';

export interface PeerRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: unknown;
  /** Common name of the client certificate, '' without one. */
  readonly client: string;
}

export interface PeerResponse {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: unknown;
}

/** A loopback HTTPS server that acts as the remote peer in tests. */
export class HttpsPeer {
  readonly requests: PeerRequest[] = [];
  readonly ca: KeyPair;
  readonly url: string;
  readonly server: Server;
  handle: (request: PeerRequest) => PeerResponse | Promise<PeerResponse> = () => ({ status: 404, body: {} });
  constructor(ca: KeyPair, server: Server) {
    this.ca = ca;
    this.server = server;
    this.url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  static async start(): Promise<HttpsPeer> {
    const life = { notBeforeMs: Date.now() - 3_600_000, notAfterMs: Date.now() + 3_600_000 };
    const ca = await createCa('peer-ca', life.notBeforeMs, life.notAfterMs);
    const serving = await createCertificate(ca, {
      commonName: 'peer',
      dnsNames: ['localhost', 'api.ns.svc'],
      ipAddresses: ['127.0.0.1'],
      usages: ['server auth'],
      ...life,
    });
    const server = createServer({
      cert: serving.certPem,
      key: serving.keyPem,
      requestCert: true,
      rejectUnauthorized: false,
    });
    await listen(server, { host: '127.0.0.1', port: 0 });
    const peer = new HttpsPeer(ca, server);
    server.on('request', (request, response) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        const text = Buffer.concat(chunks).toString();
        const { CN: client = '' } =
          ((request.socket as TLSSocket).getPeerCertificate() as { readonly subject?: { readonly CN?: string } })
            .subject ?? {};
        const seen: PeerRequest = {
          method: request.method ?? '',
          url: request.url ?? '',
          headers: request.headers,
          body: text === '' ? undefined : (JSON.parse(text) as unknown),
          client,
        };
        peer.requests.push(seen);
        void Promise.resolve(peer.handle(seen)).then(({ status = 200, headers = {}, body }) => {
          response.writeHead(status, { 'content-type': 'application/json', ...headers });
          response.end(JSON.stringify(body));
        });
      });
    });
    return peer;
  }

  /** Returns a kubeconfig for this server with the given fields of the user. */
  kubeconfig(user: object = {}, path = ''): string {
    return JSON.stringify({
      kind: 'Config',
      apiVersion: 'v1',
      'current-context': 'c',
      clusters: [
        {
          name: 'peer',
          cluster: {
            server: `${this.url}${path}`,
            'certificate-authority-data': Buffer.from(this.ca.certPem).toString('base64'),
          },
        },
      ],
      users: [{ name: 'me', user }],
      contexts: [{ name: 'c', context: { cluster: 'peer', user: 'me' } }],
    });
  }

  async stop(): Promise<void> {
    await closeServer(this.server);
  }
}
