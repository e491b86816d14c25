import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { Registry } from '../../base/metrics/registry.ts';
import { errorMessage } from '../../base/errors.ts';
import { MemberHealthChecks } from './health-checks.ts';
import { clusterVersion, type RpcMember } from './member.ts';

/** Serves further paths; `serve` returns false for an unknown one. */
export interface PathServer {
  serve(path: string, request: IncomingMessage, response: ServerResponse): boolean;
}

export interface HttpEndpointOptions {
  readonly member: RpcMember;
  readonly registry: Registry;
  /** Origins allowed by CORS; '*' allows any. */
  readonly cors: readonly string[];
  /**
   * Host names that clients without TLS may use for this member; '*' allows any. This protects against DNS rebinding.
   */
  readonly hostWhitelist: readonly string[];
  /** Absent on ports without the HTTP gateway. */
  readonly gateway?: PathServer;
}

/** Serves /health, /livez, /readyz, /metrics, /version and the paths of the gateway. */
export function httpEndpoints(options: HttpEndpointOptions): RequestListener {
  const checks = new MemberHealthChecks(options.member);
  return (request, response) => {
    reply(options, checks, request, response).catch((cause: unknown) => {
      response.statusCode = 500;
      response.end(`${errorMessage(cause)}\n`);
    });
  };
}

async function reply(
  options: HttpEndpointOptions,
  checks: MemberHealthChecks,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (!isHostAllowed(options.hostWhitelist, request)) {
    plain(response, 421, `etcd does not serve the host name "${request.headers.host ?? ''}" (--host-whitelist)\n`);
    return;
  }
  allowOrigin(options.cors, request, response);
  if (request.method === 'OPTIONS') {
    response.writeHead(200).end();
    return;
  }
  const url = new URL(request.url ?? '/', 'http://localhost');
  if (options.gateway?.serve(url.pathname, request, response) === true) return;
  await serveEndpoint(options, checks, url, request, response);
}

async function serveEndpoint(
  { member, registry }: HttpEndpointOptions,
  checks: MemberHealthChecks,
  url: URL,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const [, page = '', check, ...rest] = url.pathname.split('/');
  const known =
    page === 'livez' || page === 'readyz'
      ? rest.length === 0
      : ['health', 'metrics', 'version'].includes(page) && check === undefined;
  if (!known) return plain(response, 404, '404 page not found\n');
  if (page !== 'metrics' && request.method !== 'GET' && request.method !== 'HEAD') {
    response.setHeader('allow', 'GET');
    return plain(response, 405, 'Method Not Allowed\n');
  }
  switch (page) {
    case 'version':
      return json(response, 200, {
        etcdserver: member.version,
        etcdcluster: clusterVersion(member),
        storage: clusterVersion(member),
      });
    case 'metrics':
      response.setHeader('content-type', registry.contentType);
      response.end(await registry.metrics());
      return;
    case 'health': {
      const cause = await checks.overall(
        url.searchParams.get('serializable') === 'true',
        url.searchParams.getAll('exclude'),
      );
      // Upstream sets no content type, and Go's server detects this one.
      response.writeHead(cause === '' ? 200 : 503, { 'content-type': 'text/plain; charset=utf-8' });
      response.end(JSON.stringify({ health: String(cause === ''), reason: cause }));
      return;
    }
    default: {
      const { code, text } = await checks.page(page as 'livez' | 'readyz', check, {
        verbose: url.searchParams.has('verbose'),
        excluded: url.searchParams.getAll('exclude'),
        only: url.searchParams.getAll('allowlist'),
      });
      return plain(response, code, text);
    }
  }
}

function isHostAllowed(whitelist: readonly string[], request: IncomingMessage): boolean {
  if (whitelist.length === 0 || whitelist.includes('*') || 'encrypted' in request.socket) return true;
  const { host = '' } = request.headers;
  return (
    URL.canParse(`http://${host}`) && whitelist.includes(new URL(`http://${host}`).hostname.replace(/^\[|\]$/g, ''))
  );
}

function allowOrigin(cors: readonly string[], request: IncomingMessage, response: ServerResponse): void {
  const { origin = '' } = request.headers;
  const allowed = cors.includes('*') ? '*' : cors.includes(origin) ? origin : undefined;
  if (allowed === undefined) return;
  response.setHeader('access-control-allow-methods', 'POST, GET, OPTIONS, PUT, DELETE');
  response.setHeader('access-control-allow-origin', allowed);
  response.setHeader('access-control-allow-headers', 'accept, content-type, authorization');
}

function plain(response: ServerResponse, code: number, text: string): void {
  response.writeHead(code, { 'content-type': 'text/plain; charset=utf-8', 'x-content-type-options': 'nosniff' });
  response.end(text);
}

function json(response: ServerResponse, code: number, body: unknown): void {
  response.writeHead(code, { 'content-type': 'application/json' });
  response.end(JSON.stringify(body));
}
