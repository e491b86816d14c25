import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { connect } from 'node:net';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { blobFile, digestOf, type OciManifest } from '../../../pkg/cluster/images/oci/oci.ts';
import { imageName, layoutImages } from '../../../pkg/cluster/images/oci/layout-index.ts';
import {
  sampleBlob,
  sampleImage,
  sampleLayer,
  tarOf,
  type SampleBlob,
  type SampleLayer,
} from '../../../pkg/cluster/images/testing/sample-images.ts';

interface Rules {
  /** The host of the token server. */
  readonly realm?: string;
  /** The credential that the token server requires. */
  readonly demands?: 'password' | 'refresh token';
  readonly isBasic?: boolean;
  readonly isLimited?: boolean;
  /** The host to which blobs, or all requests, are redirected. */
  readonly blobsAt?: string;
  readonly allAt?: string;
}

/** How each registry challenges and redirects, after the public one's documentation. Other hosts are open. */
const registries: Readonly<Record<string, Rules>> = {
  'registry-1.docker.io': { realm: 'auth.docker.io', blobsAt: 'production.cloudflare.docker.com' },
  'ghcr.io': { realm: 'ghcr.io', blobsAt: 'pkg-containers.githubusercontent.com' },
  'quay.io': { realm: 'quay.io', blobsAt: 'cdn01.quay.io' },
  'registry.k8s.io': { allAt: 'backend.test' },
  'ecr.test': { isBasic: true, blobsAt: 's3.test' },
  'private.test': { realm: 'private.test', demands: 'password' },
  'scheme.test': { realm: 'scheme.test', demands: 'password' },
  'helper.test': { realm: 'helper.test', demands: 'password' },
  'acr.test': { realm: 'acr.test', demands: 'refresh token' },
  'limited.test': { isLimited: true },
  'evil.test': { blobsAt: 'loopback.test:5003' },
};

/** The names that the host must resolve to the mocks' address. The proxy also knows behind-proxy.test. */
export const mockNames: readonly string[] = [
  ...new Set(
    Object.entries(registries).flatMap(([host, { realm, blobsAt, allAt }]) =>
      [host, realm, blobsAt, allAt].filter((name): name is string => name !== undefined && !name.includes(':')),
    ),
  ),
  'plain.test',
  'mirror.test',
];

export interface MockOptions {
  /** An OCI layout with Coxswain's busybox, the base of every image. */
  readonly layout: string;
  /** Has key.pem and cert.pem. Once it has a file "moved", the tag "moving" names another image. */
  readonly directory: string;
  /** The registries listen at port 443 of this address. */
  readonly address: string;
  readonly log: (line: string) => void;
  /** Full names of images in the layout that Docker Hub serves as they are. */
  readonly realImages?: readonly string[];
}

const basic = `Basic ${btoa('user:secret')}`;

export function busyboxLayers(layout: string): readonly SampleLayer[] {
  const read = (digest: string): Buffer => readFileSync(blobFile(path.join(layout, 'blobs/sha256'), digest));
  const row = layoutImages(layout).find((image) => imageName(image) === 'docker.io/library/busybox:latest');
  const { config, layers = [] } = JSON.parse(String(read(row?.digest ?? ''))) as OciManifest;
  const { rootfs } = JSON.parse(String(read(config?.digest ?? ''))) as { rootfs: { diff_ids: readonly string[] } };
  return layers.map((layer, at) => ({ ...layer, bytes: read(layer.digest), diffId: rootfs.diff_ids[at] ?? '' }));
}

/** Every name is an image: busybox, and a file /id that holds the name at the host that served it. */
class MockRegistries {
  readonly #options: MockOptions;
  readonly #base: readonly SampleLayer[];
  readonly #blobs = new Map<string, SampleBlob>();
  /** Images whose names contain "twin" share it, and it downloads slowly. */
  readonly #shared = sampleLayer({ shared: createHash('shake128', { outputLength: 2 ** 20 }).digest() });
  constructor(options: MockOptions) {
    this.#options = options;
    this.#base = busyboxLayers(options.layout);
  }

  /** Returns the manifest's digest if `id` names one of the real images. */
  #realImage(id: string): string | undefined {
    const { layout, realImages = [] } = this.#options;
    const name = id.replace(/^registry-1\./, '');
    const row = realImages.includes(name) ? layoutImages(layout).find((image) => imageName(image) === name) : undefined;
    if (row === undefined) return undefined;
    const add = (digest: string, mediaType: string): Buffer => {
      const blob = sampleBlob(readFileSync(blobFile(path.join(layout, 'blobs/sha256'), digest)), mediaType);
      this.#blobs.set(digest, blob);
      return blob.bytes;
    };
    const { config, layers = [] } = JSON.parse(
      String(add(row.digest, 'application/vnd.oci.image.manifest.v1+json')),
    ) as OciManifest;
    for (const part of [...(config === undefined ? [] : [config]), ...layers])
      add(part.digest, 'application/octet-stream');
    return row.digest;
  }

  #image(id: string): string {
    const tar = tarOf({ id });
    const zstd = (): SampleLayer => ({
      ...sampleBlob(execFileSync('zstd', ['-q'], { input: tar }), 'application/vnd.oci.image.layer.v1.tar+zstd'),
      diffId: digestOf(tar),
    });
    const { index, blobs } = sampleImage(id, {
      below: [...this.#base, ...(id.includes('twin') ? [this.#shared] : [])],
      isUntyped: id.includes('untyped'),
      ...(id.includes('zstd') && { layer: zstd() }),
    });
    for (const blob of blobs) this.#blobs.set(blob.digest, blob);
    return index.digest;
  }

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { host = '', authorization } = request.headers;
    const { pathname } = new URL(request.url ?? '/', 'https://mock');
    const { realm, demands, isBasic, isLimited, blobsAt, allAt } = registries[host] ?? {};
    const end = (status: number, headers: OutgoingHttpHeaders = {}, body: string | Buffer = ''): void => {
      this.#options.log(`${status} ${request.method} ${host}${pathname} ${request.headers['user-agent'] ?? '-'}`);
      response.writeHead(status, { 'content-length': Buffer.byteLength(body), ...headers }).end(body);
    };
    if (pathname === '/token') {
      const form = new URLSearchParams(await text(request));
      const hasPassword = authorization === basic || form.get('password') === 'secret';
      const isKnown = demands === 'password' ? hasPassword : form.get('refresh_token') === 'refresh';
      return demands !== undefined && !isKnown ? end(401) : end(200, {}, '{"token":"t","access_token":"t"}');
    }
    const [, repository, kind, reference = ''] = /^\/v2\/(.+)\/(manifests|blobs)\/(.+)$/.exec(pathname) ?? [];
    const challenge = `Bearer realm="https://${realm}/token",service="${host}",scope="repository:${repository}:pull"`;
    if (realm !== undefined && authorization !== 'Bearer t') return end(401, { 'www-authenticate': challenge });
    if (isBasic && authorization !== basic) return end(401, { 'www-authenticate': 'Basic realm="registry"' });
    if (isLimited) return end(429, { 'retry-after': '3600' }, '{"errors":[{"code":"TOOMANYREQUESTS"}]}');
    const other = allAt ?? (kind === 'blobs' ? blobsAt : undefined);
    const scheme = other?.includes(':') === true ? 'http' : 'https';
    if (other !== undefined) return end(307, { location: `${scheme}://${other}${pathname}?signature=x` });
    if (kind === undefined) return end(pathname === '/v2/' ? 200 : 404);
    const push = existsSync(path.join(this.#options.directory, 'moved')) ? ' (second push)' : ' (first push)';
    const id = `${host}/${repository}:${reference}${reference === 'moving' ? push : ''}`;
    const digest = reference.startsWith('sha256:') ? reference : (this.#realImage(id) ?? this.#image(id));
    const blob = this.#blobs.get(digest);
    if (blob === undefined) return end(404);
    if (blob === this.#shared) await delay(1000);
    end(200, { 'content-type': blob.mediaType, 'docker-content-digest': digest }, blob.bytes);
  }
}

/**
 * Starts the registries at ADDRESS:443, one without TLS at 127.0.0.1:5003, and at 127.0.0.1:3128 a proxy that demands a
 * login and leads every name to the registries. Call it only in a network namespace of the test's own.
 */
export async function startMockRegistries(options: MockOptions): Promise<void> {
  const { directory, address, log } = options;
  const mocks = new MockRegistries(options);
  const answer = (request: IncomingMessage, response: ServerResponse): void => void mocks.answer(request, response);
  const [key, cert] = ['key.pem', 'cert.pem'].map((name) => readFileSync(path.join(directory, name)));
  const proxy = createServer().on('connect', ({ url, headers }: IncomingMessage, client: NodeJS.ReadWriteStream) => {
    client.on('error', () => undefined);
    log(`CONNECT ${url}`);
    if (headers['proxy-authorization'] !== basic) return void client.end('HTTP/1.1 407 Log in\r\n\r\n');
    const server = connect(443, address, () => client.write('HTTP/1.1 200 OK\r\n\r\n')).on('error', () => undefined);
    client.pipe(server).pipe(client);
  });
  const servers = [
    createSecureServer({ key, cert }, answer).listen(443, address),
    createServer(answer).listen(5003, '127.0.0.1'),
    proxy.listen(3128, '127.0.0.1'),
  ];
  await Promise.all(servers.map((server) => once(server, 'listening')));
}
