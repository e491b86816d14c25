import { open } from 'node:fs/promises';
import type { IncomingMessage, OutgoingHttpHeaders, RequestListener, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { CodedError, errorMessage } from '../../../base/errors.ts';

/** A request that a registry rejects. `code` is an error code of the OCI distribution specification. */
export class RegistryError extends CodedError<string> {
  override readonly name = 'RegistryError';
  readonly status: number;
  constructor(status: number, code: string, message: string) {
    super(code, message);
    this.status = status;
  }
}

/** A request for a manifest or a blob. */
export interface ContentRequest {
  /** Undefined if the client does not name one. */
  readonly registry: string | undefined;
  readonly repository: string;
  readonly kind: 'manifests' | 'blobs';
  /** A tag or a digest. */
  readonly reference: string;
}

/** A manifest or a blob on disk. */
export interface Content {
  readonly file: string;
  readonly digest: string;
  readonly mediaType?: string | undefined;
}

/** A blob that is still being downloaded, so its size is unknown. The client verifies its digest. */
export interface ArrivingContent {
  readonly digest: string;
  readonly chunks: AsyncIterable<Buffer>;
}

export function isRepositoryName(name: string): boolean {
  return name.length <= 255 && name.split('/').every((part) => /^[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*$/.test(part));
}

/** Makes a message safe for a status line, the only text that a response to HEAD or CONNECT can carry. */
export function statusText(message: string): string {
  return message.replace(/[^ -~]+/g, ' ').slice(0, 900);
}

export function sendJson(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}

/** Returns a request listener that sends an error response if `handle` throws. */
export function registryListener(
  handle: (request: IncomingMessage, response: ServerResponse) => Promise<void>,
): RequestListener {
  return (request, response) => {
    response.setHeader('docker-distribution-api-version', 'registry/2.0');
    handle(request, response).catch((err: unknown) => {
      if (response.headersSent) {
        response.destroy();
        return;
      }
      const { status, code } = err instanceof RegistryError ? err : { status: 500, code: 'UNKNOWN' };
      const message = errorMessage(err);
      response
        .writeHead(status, statusText(message), { 'content-type': 'application/json' })
        .end(JSON.stringify({ errors: [{ code, message }] }));
    });
  };
}

/** Responds to GET or HEAD with a file, also to the range requests of resumed downloads, or to GET with a whole stream. */
export async function sendContent(
  request: IncomingMessage,
  response: ServerResponse,
  content: Content | ArrivingContent,
): Promise<void> {
  if ('chunks' in content) {
    response.writeHead(200, { 'content-type': 'application/octet-stream', 'docker-content-digest': content.digest });
    response.flushHeaders();
    return pipeline(content.chunks, response);
  }
  await using file = await open(content.file);
  const { size } = await file.stat();
  const [, first, last] = /^bytes=(\d+)-(\d*)$/.exec(request.headers.range ?? '') ?? [];
  const start = Number(first ?? 0);
  const end = Math.min(Number(last || Infinity), size - 1);
  if (first !== undefined && start > end) throw new RegistryError(416, 'RANGE_INVALID', 'invalid range');
  const headers: OutgoingHttpHeaders = {
    'content-type': content.mediaType ?? 'application/octet-stream',
    'content-length': end - start + 1,
    'docker-content-digest': content.digest,
    ...(first !== undefined && { 'content-range': `bytes ${start}-${end}/${size}` }),
  };
  response.writeHead(first === undefined ? 200 : 206, headers);
  if (request.method === 'HEAD' || size === 0) response.end();
  else await pipeline(file.createReadStream({ start, end, autoClose: false, highWaterMark: 256 * 1024 }), response);
}
