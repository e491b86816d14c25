import { once } from 'node:events';
import { createReadStream, statSync, writeFileSync } from 'node:fs';
import { createServer as createProxy } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { imageName, layoutImages } from '../../../pkg/cluster/images/oci/layout-index.ts';
import { createCa, createCertificate } from '../../../pkg/base/pki/certificates.ts';

export interface MockHub {
  /** The environment of a host that reaches this Docker Hub through a proxy, with a private CA and a login. */
  readonly env: Readonly<Record<string, string>>;
  readonly proxyPort: number;
  close(): void;
}

/** A Docker Hub that needs a login, and serves the built-in nginx 1.22.1 under every name. */
export async function startMockHub(directory: string): Promise<MockHub> {
  const layout = path.resolve('.coxswain/cache/layout');
  const image = layoutImages(layout).find((row) => imageName(row).endsWith('/nginx:1.22.1'));
  const life = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 3_600_000 };
  const ca = await createCa('company', life.notBeforeMs, life.notAfterMs);
  const names = { commonName: 'hub', dnsNames: ['registry-1.docker.io'] };
  const { certPem, keyPem } = await createCertificate(ca, { ...names, ...life, usages: ['server auth'] });
  const auth = Buffer.from('me:secret').toString('base64');
  const hub = createServer({ cert: certPem, key: keyPem }, ({ url = '', method, headers }, response) => {
    if (headers.authorization !== `Basic ${auth}`) {
      response.writeHead(401, { 'www-authenticate': 'Basic realm="hub"' }).end();
      return;
    }
    const digest = /sha256:\w+/.exec(url)?.[0] ?? image?.digest ?? '';
    const file = path.join(layout, 'blobs', ...digest.split(':'));
    const type = url.includes('/manifests/') ? image?.mediaType : 'application/octet-stream';
    response.writeHead(200, {
      'content-type': type,
      'content-length': statSync(file).size,
      'docker-content-digest': digest,
    });
    if (method === 'HEAD') response.end();
    else createReadStream(file).pipe(response);
  });
  const proxy = createProxy((_, response) => response.end('outside'));
  proxy.on('connect', (_, socket) => {
    socket.on('error', () => undefined).write('HTTP/1.1 200 OK\r\n\r\n');
    hub.emit('connection', socket);
  });
  await once(proxy.listen(0, '0.0.0.0'), 'listening');
  const proxyPort = (proxy.address() as AddressInfo).port;
  writeFileSync(path.join(directory, 'ca.pem'), ca.certPem);
  writeFileSync(
    path.join(directory, 'config.json'),
    JSON.stringify({ auths: { 'https://index.docker.io/v1/': { auth } } }),
  );
  return {
    env: {
      COXSWAIN_OFFLINE: '0',
      HTTPS_PROXY: `http://localhost:${proxyPort}`,
      NO_PROXY: 'localhost',
      SSL_CERT_FILE: path.join(directory, 'ca.pem'),
      DOCKER_CONFIG: directory,
    },
    proxyPort,
    close: () => {
      proxy.close().closeAllConnections();
    },
  };
}
