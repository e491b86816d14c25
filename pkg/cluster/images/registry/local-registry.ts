import { createHash, randomUUID, type Hash } from 'node:crypto';
import { mkdir, open, rename, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import path from 'node:path';
import { serveInOrder } from '../../../base/http/http-order.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import { serveUntil, type ListenAddress } from '../../host/serve-until.ts';
import { hostnameOf, isLoopback } from '../outbound/host-proxy.ts';
import { blobFile, isDigest, manifestBytesMax } from '../oci/oci.ts';
import { PushedImages } from './pushed-images.ts';
import { isRepositoryName, RegistryError, registryListener, sendContent, sendJson } from './registry-api.ts';

/** One request, with its URL in parts. */
interface Call {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly query: URLSearchParams;
  readonly repository: string;
  /** A tag, a digest or the ID of an upload. */
  readonly reference: string;
}

interface Upload {
  readonly hash: Hash;
  size: number;
  isReceiving: boolean;
}

/** Beyond this, the oldest unfinished upload is dropped. */
const uploadsMax = 256;

/** Responds that a blob or a manifest is stored. */
function sendCreated({ response, repository }: Call, kind: 'blobs' | 'manifests', digest: string): void {
  response.writeHead(201, { location: `/v2/${repository}/${kind}/${digest}`, 'docker-content-digest': digest }).end();
}

/** Returns the page of a sorted list that the parameters `n` and `last` select, and links to the next page. */
function pageOf(
  names: readonly string[],
  { response, query }: Pick<Call, 'response' | 'query'>,
  url: string,
): string[] {
  const rest = names.filter((name) => name > (query.get('last') ?? ''));
  const page = rest.slice(0, /^\d+$/.test(query.get('n') ?? '') ? Number(query.get('n')) : undefined);
  const last = page.length < rest.length ? page.at(-1) : undefined;
  if (last !== undefined) response.setHeader('link', `<${url}?n=${page.length}&last=${last}>; rel="next"`);
  return page;
}

/** The registry of `--registry`: the push and pull API of the OCI distribution specification, without accounts. */
export class LocalRegistry implements Runnable {
  readonly name = 'local registry';
  readonly #images: PushedImages;
  readonly #uploadsDirectory: string;
  readonly #place: ListenAddress;
  readonly #uploads = new Map<string, Upload>();
  constructor(directory: string, place: ListenAddress) {
    this.#images = new PushedImages(directory);
    this.#uploadsDirectory = path.join(directory, 'uploads');
    this.#place = place;
  }

  async run(signal: AbortSignal): Promise<void> {
    await rm(this.#uploadsDirectory, { recursive: true, force: true });
    for (const directory of [this.#uploadsDirectory, this.#images.blobs]) await mkdir(directory, { recursive: true });
    const listener = registryListener((request, response) => this.#handle(request, response));
    // A large layer takes longer than the default allows for a request.
    await serveUntil(serveInOrder(createServer({ requestTimeout: 0 }, listener)), this.#place, signal);
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams: query } = new URL(request.url ?? '/', 'http://registry');
    const { host = '', origin } = request.headers;
    // A web page must not push images: it sends an Origin, or a Host of its own after rebinding its DNS name. A name
    // without a dot, or an address, is not one that a web site can rebind.
    const hostname = URL.canParse(`http://${host}`) ? hostnameOf(new URL(`http://${host}`)) : 'in.valid';
    const isOwnName = isLoopback(hostname) || /^[^.]+$|^[\d.]+$|^host\.(docker|containers)\.internal$/.test(hostname);
    if (origin !== undefined || !isOwnName)
      throw new RegistryError(
        403,
        'DENIED',
        'this registry accepts only requests for localhost, and none from web pages',
      );
    if (/^\/v2\/?$/.test(pathname)) return sendJson(response, 200, {});
    if (pathname === '/v2/_catalog')
      return sendJson(response, 200, {
        repositories: pageOf(await this.#images.repositories(), { response, query }, pathname),
      });
    const [, repository, kind, reference = ''] =
      /^\/v2\/(.+?)\/(blobs\/uploads|blobs|manifests|tags)(?:\/([^/]*))?$/.exec(pathname.replace(/%3a/gi, ':')) ?? [];
    if (repository === undefined) throw new RegistryError(404, 'UNSUPPORTED', 'not found');
    if (!isRepositoryName(repository)) throw new RegistryError(400, 'NAME_INVALID', 'invalid repository name');
    const call = { request, response, query, repository, reference };
    if (kind === 'blobs/uploads') return this.#upload(call);
    if (kind === 'manifests' && request.method === 'PUT') return this.#putManifest(call);
    if (!['GET', 'HEAD', ...(kind === 'manifests' ? ['DELETE'] : [])].includes(request.method ?? ''))
      throw new RegistryError(405, 'UNSUPPORTED', 'method not allowed');
    if (kind === 'tags') {
      if (!(await this.#images.repositories()).includes(repository))
        throw new RegistryError(404, 'NAME_UNKNOWN', 'repository name not known to registry');
      return sendJson(response, 200, {
        name: repository,
        tags: pageOf(await this.#images.tags(repository), call, pathname),
      });
    }
    return this.#content(call, kind === 'blobs' ? 'blobs' : 'manifests');
  }

  async #content({ request, response, repository, reference }: Call, kind: 'blobs' | 'manifests'): Promise<void> {
    const content = await this.#images.find({ repository, kind, reference });
    if (content === undefined && kind === 'blobs') throw new RegistryError(404, 'BLOB_UNKNOWN', 'blob unknown');
    if (content === undefined) throw new RegistryError(404, 'MANIFEST_UNKNOWN', 'manifest unknown');
    if (request.method !== 'DELETE') return sendContent(request, response, content);
    await this.#images.deleteManifest(repository, reference);
    response.writeHead(202).end();
  }

  async #putManifest(call: Call): Promise<void> {
    const { request, repository, reference } = call;
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      size += chunk.length;
      if (size <= manifestBytesMax) chunks.push(chunk);
    }
    if (size > manifestBytesMax) throw new RegistryError(413, 'SIZE_INVALID', 'a manifest can have at most 4 MiB');
    const type = request.headers['content-type'];
    const digest = await this.#images.putManifest(repository, reference, Buffer.concat(chunks), type);
    sendCreated(call, 'manifests', digest);
  }

  async #drop(id: string): Promise<void> {
    this.#uploads.delete(id);
    await rm(path.join(this.#uploadsDirectory, id), { force: true });
  }

  async #begin(): Promise<string> {
    const [oldest] = this.#uploads.keys();
    if (oldest !== undefined && this.#uploads.size >= uploadsMax) await this.#drop(oldest);
    const id = randomUUID();
    this.#uploads.set(id, { hash: createHash('sha256'), size: 0, isReceiving: false });
    return id;
  }

  async #upload(call: Call): Promise<void> {
    const { request, response, query, repository } = call;
    const [method, mount, digest] = [request.method, query.get('mount') ?? '', query.get('digest')];
    if (method === 'POST' && this.#images.hasBlob(mount)) return sendCreated(call, 'blobs', mount);
    const id = method === 'POST' ? await this.#begin() : call.reference;
    const upload = this.#uploads.get(id);
    if (upload === undefined) throw new RegistryError(404, 'BLOB_UPLOAD_UNKNOWN', 'blob upload unknown');
    const isLast = method === 'PUT' || (method === 'POST' && digest !== null);
    if (isLast && !isDigest(digest)) throw new RegistryError(400, 'DIGEST_INVALID', 'a SHA-256 digest is required');
    if (isLast || method === 'PATCH') await this.#receive(request, id, upload, isLast);
    if (isLast) return sendCreated(call, 'blobs', await this.#finish(id, upload, digest ?? ''));
    if (method === 'DELETE') await this.#drop(id);
    const location = `/v2/${repository}/blobs/uploads/${id}`;
    const headers = { location, range: `0-${Math.max(upload.size - 1, 0)}`, 'docker-upload-uuid': id };
    response.writeHead(method === 'POST' || method === 'PATCH' ? 202 : 204, headers).end();
  }

  async #receive(request: IncomingMessage, id: string, upload: Upload, isLast: boolean): Promise<void> {
    const start = /^(?:bytes[ =])?(\d+)-/.exec(request.headers['content-range'] ?? '')?.[1];
    if (upload.isReceiving || (start !== undefined && Number(start) !== upload.size))
      throw new RegistryError(416, 'BLOB_UPLOAD_INVALID', `the next chunk must begin at byte ${upload.size}`);
    upload.isReceiving = true;
    try {
      await using file = await open(path.join(this.#uploadsDirectory, id), 'a');
      for await (const chunk of request as AsyncIterable<Buffer>) {
        await file.appendFile(chunk);
        upload.hash.update(chunk);
        upload.size += chunk.length;
      }
      if (isLast) await file.sync();
    } catch (err) {
      // The file may end in a part of a chunk that the hash has not seen.
      await this.#drop(id);
      throw err;
    }
    upload.isReceiving = isLast;
  }

  async #finish(id: string, { hash }: Upload, digest: string): Promise<string> {
    try {
      const actual = `sha256:${hash.digest('hex')}`;
      if (actual !== digest)
        throw new RegistryError(400, 'DIGEST_INVALID', `digest mismatch: the content has the digest ${actual}`);
      await rename(path.join(this.#uploadsDirectory, id), blobFile(this.#images.blobs, digest));
      return digest;
    } finally {
      await this.#drop(id);
    }
  }
}
