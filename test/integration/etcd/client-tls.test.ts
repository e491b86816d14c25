import { execFileSync } from 'node:child_process';
import { appendFileSync, copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { connect } from 'node:tls';
import { credentials, makeGenericClientConstructor, type Client } from '@grpc/grpc-js';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { serviceDefinition } from '../../../pkg/etcd/wire/codec.ts';
import { eventually } from './test-cluster.ts';
import { TestServer } from './test-servers.ts';

/** A CA with a revocation list. */
class TestCa {
  readonly directory = mkdtempSync(path.join(tmpdir(), 'etcd-tls-'));
  constructor() {
    writeFileSync(
      this.file('ca.cnf'),
      '[ca]\ndefault_ca=d\n[d]\ndatabase=index.txt\ncrlnumber=crlnumber\ndefault_md=sha256\ndefault_crl_days=30\n',
    );
    writeFileSync(this.file('index.txt'), '');
    writeFileSync(this.file('crlnumber'), '01\n');
    this.#run(
      'req',
      '-x509',
      '-newkey',
      'ec',
      '-pkeyopt',
      'ec_paramgen_curve:prime256v1',
      '-nodes',
      '-keyout',
      'ca.key',
      '-out',
      'ca.crt',
      '-subj',
      '/CN=ca',
      '-days',
      '2',
      '-addext',
      'keyUsage=critical,keyCertSign,cRLSign',
    );
  }
  file(name: string): string {
    return path.join(this.directory, name);
  }
  issue(name: string, commonName: string, alternatives: string): void {
    writeFileSync(this.file('ext'), `subjectAltName=${alternatives}\nextendedKeyUsage=serverAuth,clientAuth\n`);
    this.#run(
      'req',
      '-new',
      '-newkey',
      'ec',
      '-pkeyopt',
      'ec_paramgen_curve:prime256v1',
      '-nodes',
      '-keyout',
      `${name}.key`,
      '-out',
      'csr',
      '-subj',
      `/CN=${commonName}`,
    );
    this.#run(
      'x509',
      '-req',
      '-in',
      'csr',
      '-CA',
      'ca.crt',
      '-CAkey',
      'ca.key',
      '-CAcreateserial',
      '-days',
      '2',
      '-extfile',
      'ext',
      '-out',
      `${name}.crt`,
    );
  }
  revoke(...names: readonly string[]): void {
    for (const name of names)
      this.#run('ca', '-config', 'ca.cnf', '-cert', 'ca.crt', '-keyfile', 'ca.key', '-revoke', `${name}.crt`);
    this.#run('ca', '-config', 'ca.cnf', '-cert', 'ca.crt', '-keyfile', 'ca.key', '-gencrl', '-out', 'crl.pem');
    this.#run('crl', '-in', 'crl.pem', '-outform', 'DER', '-out', 'crl.der');
  }
  #run(...args: readonly string[]): void {
    execFileSync('openssl', args, { cwd: this.directory, stdio: 'ignore' });
  }
}

type Call = (
  request: object,
  options: { readonly deadline: number },
  callback: (err: Error | null, response: unknown) => void,
) => void;

function callOnce<T>(
  server: Pick<TestServer, 'endpoint'>,
  ca: TestCa,
  certificate: string,
  service: string,
  method: string,
  request: object,
): Promise<T> {
  const read = (name: string): Buffer => readFileSync(ca.file(name));
  const client: Client = new (makeGenericClientConstructor(serviceDefinition(service), service))(
    server.endpoint,
    credentials.createSsl(read('ca.crt'), read(`${certificate}.key`), read(`${certificate}.crt`)),
    // grpc-js would send the IP address as the server name, which Node.js 26 refuses.
    { 'grpc.use_local_subchannel_pool': 1, 'grpc.ssl_target_name_override': 'localhost' },
  );
  return new Promise<T>((resolve, reject) => {
    (client as unknown as Record<string, Call>)[method]?.call(
      client,
      request,
      { deadline: Date.now() + 60_000 },
      (err, response) => {
        if (err === null) resolve(response as T);
        else reject(err);
      },
    );
  }).finally(() => client.close());
}

const key = Buffer.from('k');

describeWith(installed('openssl'))('TLS for clients', () => {
  let ca: TestCa;
  let server: TestServer;
  beforeAll(async () => {
    ca = new TestCa();
    ca.issue('server', 'server', 'IP:127.0.0.1,DNS:localhost');
    ca.issue('root', 'root', 'DNS:good.example');
    ca.issue('guest', 'guest', 'DNS:good.example');
    ca.issue('revoked', 'root', 'DNS:good.example');
    ca.issue('stranger', 'root', 'DNS:bad.example');
    ca.revoke('revoked');
    server = await TestServer.start(
      'ours',
      [
        '--cert-file',
        ca.file('server.crt'),
        '--key-file',
        ca.file('server.key'),
        '--trusted-ca-file',
        ca.file('ca.crt'),
        '--client-cert-auth',
        '--client-crl-file',
        ca.file('crl.pem'),
        '--client-cert-allowed-hostname',
        'good.example',
        '--tls-min-version',
        'TLS1.3',
        '--bcrypt-cost',
        '4',
      ],
      'https',
    );
  });
  afterAll(async () => {
    await server.destroy();
    rmSync(ca.directory, { recursive: true });
  });

  test('rejects revoked certificates, certificates for another name, and old TLS versions', async () => {
    await callOnce(server, ca, 'root', 'etcdserverpb.KV', 'Put', { key, value: key });
    await expect(callOnce(server, ca, 'revoked', 'etcdserverpb.KV', 'Range', { key })).rejects.toThrow();
    await expect(callOnce(server, ca, 'stranger', 'etcdserverpb.KV', 'Range', { key })).rejects.toThrow();
    const failure = await new Promise<Error>((resolve, reject) => {
      const socket = connect(
        { port: server.clientPort, host: '127.0.0.1', rejectUnauthorized: false, maxVersion: 'TLSv1.2' },
        () => reject(new Error('TLS 1.2 was accepted')),
      );
      socket.on('error', resolve);
    });
    expect(failure.message).toMatch(/protocol version/i);
  });

  test('serves browsers and curl, which offer HTTP/2 and HTTP/1.1', async () => {
    const read = (name: string): Buffer => readFileSync(ca.file(name));
    const page = await new Promise<string>((resolve, reject) => {
      const options = {
        host: '127.0.0.1',
        port: server.clientPort,
        path: '/health',
        ca: read('ca.crt'),
        cert: read('root.crt'),
        key: read('root.key'),
        ALPNProtocols: ['h2', 'http/1.1'],
      };
      get(options, (response) => {
        response.setEncoding('utf8');
        response.on('data', resolve);
      }).on('error', reject);
    });
    expect(page).toContain('"health":"true"');
  });

  test('with auth enabled, the common name of the certificate is the user', async () => {
    const auth = (method: string, request: object): Promise<unknown> =>
      callOnce(server, ca, 'root', 'etcdserverpb.Auth', method, request);
    await auth('UserAdd', { name: 'root', options: { no_password: true } });
    await auth('UserGrantRole', { user: 'root', role: 'root' });
    await auth('RoleAdd', { name: 'reader' });
    await auth('RoleGrantPermission', { name: 'reader', perm: { permType: 'READ', key } });
    await auth('UserAdd', { name: 'guest', options: { no_password: true } });
    await auth('UserGrantRole', { user: 'guest', role: 'reader' });
    await auth('AuthEnable', {});
    try {
      expect(await callOnce(server, ca, 'guest', 'etcdserverpb.KV', 'Range', { key })).toMatchObject({
        count: '1',
      });
      await expect(callOnce(server, ca, 'guest', 'etcdserverpb.KV', 'Put', { key, value: key })).rejects.toThrow(
        'permission denied',
      );
      await callOnce(server, ca, 'root', 'etcdserverpb.KV', 'Put', { key, value: key });
    } finally {
      await auth('AuthDisable', {});
    }
  });

  describe('with other flags', () => {
    let member: TestServer;
    afterEach(() => member.destroy());
    const start = async (...flags: readonly string[]): Promise<void> => {
      const files = [
        `--cert-file=${ca.file('server.crt')}`,
        `--key-file=${ca.file('server.key')}`,
        `--trusted-ca-file=${ca.file('ca.crt')}`,
      ];
      member = await TestServer.start('ours', [...files, ...flags], 'https');
    };
    const range = (endpoint: string, certificate: string): Promise<unknown> =>
      callOnce({ endpoint }, ca, certificate, 'etcdserverpb.KV', 'Range', { key });

    test('a CA file alone requires certificates on every https port', async () => {
      const metricsEndpoint = `127.0.0.1:${await freePort()}`;
      await start(`--listen-metrics-urls=https://${metricsEndpoint}`);
      const read = (name: string): Buffer => readFileSync(ca.file(name));
      const status = (endpoint: string, pair = {}): Promise<number | undefined> =>
        new Promise((resolve, reject) => {
          const options = { ca: read('ca.crt'), agent: false, ...pair };
          get(`https://${endpoint}/version`, options, (response) => resolve(response.resume().statusCode)).on(
            'error',
            reject,
          );
        });
      for (const endpoint of [member.endpoint, metricsEndpoint]) {
        expect(await status(endpoint, { cert: read('root.crt'), key: read('root.key') })).toBe(200);
        await expect(status(endpoint)).rejects.toThrow();
      }
    });

    test('reads a revocation list in DER', async () => {
      await start('--client-cert-auth', `--client-crl-file=${ca.file('crl.der')}`);
      await expect(range(member.endpoint, 'root')).resolves.toHaveProperty('header');
      await expect(range(member.endpoint, 'revoked')).rejects.toThrow();
    });

    test('serves http and https on one port only if both are listed', async () => {
      const endpoint = `127.0.0.1:${await freePort()}`;
      await start(
        `--listen-client-urls=http://${endpoint},https://${endpoint}`,
        '--client-cert-auth',
        '--client-cert-allowed-hostname=good.example',
      );
      expect((await fetch(`http://${endpoint}/health`)).status).toBe(200);
      await expect(range(endpoint, 'root')).resolves.toHaveProperty('header');
      await expect(range(endpoint, 'stranger')).rejects.toThrow();
      await expect(fetch(`http://${server.endpoint}/health`)).rejects.toThrow();
    });

    test('moves HTTP to --listen-client-http-urls', async () => {
      const grpcEndpoint = `127.0.0.1:${await freePort()}`;
      const httpEndpoint = `127.0.0.1:${await freePort()}`;
      await start(
        `--listen-client-urls=http://${grpcEndpoint},https://${grpcEndpoint}`,
        `--listen-client-http-urls=http://${httpEndpoint},https://${httpEndpoint}`,
      );
      const request = { method: 'POST', body: '{"key":"aw=="}' };
      expect((await fetch(`http://${httpEndpoint}/v3/kv/range`, request)).status).toBe(200);
      expect((await fetch(`http://${grpcEndpoint}/v3/kv/range`, request)).status).toBe(404);
      await expect(range(grpcEndpoint, 'root')).resolves.toHaveProperty('header');
      await expect(range(httpEndpoint, 'root')).rejects.toThrow();
    });
  });

  test('uses a renewed certificate and revocation list without a restart', async () => {
    const serial = (): Promise<string> =>
      new Promise((resolve, reject) => {
        const socket = connect(
          {
            port: server.clientPort,
            host: '127.0.0.1',
            ca: readFileSync(ca.file('ca.crt')),
            cert: readFileSync(ca.file('root.crt')),
            key: readFileSync(ca.file('root.key')),
          },
          () => {
            resolve(socket.getPeerCertificate().serialNumber);
            socket.destroy();
          },
        );
        socket.on('error', reject);
      });
    const before = await serial();
    copyFileSync(ca.file('server.crt'), ca.file('old.crt'));
    ca.issue('server', 'server', 'IP:127.0.0.1,DNS:localhost');
    ca.revoke('guest');
    appendFileSync(ca.file('crl.pem'), '\n');
    await eventually(async () => {
      expect(await serial()).not.toBe(before);
    });
    await expect(callOnce(server, ca, 'guest', 'etcdserverpb.KV', 'Range', { key })).rejects.toThrow();
    await callOnce(server, ca, 'root', 'etcdserverpb.KV', 'Range', { key });
  });
});
