/** Passes Docker's API to the engine. A request that names an image ends only when all nodes have that image. */
import { request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import type { IncomingHttpHeaders } from 'node:http2';
import { dirname } from 'node:path';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { errorMessage } from '../../../base/errors.ts';
import { responseTo } from '../../../base/http/client-response.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import type { BuildEngine } from './build-engine.ts';
import { editTransferredFiles } from './file-transfer.ts';
import { relayGrpc, type CallHooks } from './grpc-relay.ts';
import { withoutLongHeaders } from './long-headers.ts';

export interface DockerApiOptions {
  readonly useEngine: (work: (engine: BuildEngine) => Promise<void>) => Promise<void>;
  readonly editDockerfile: (text: string) => string;
  readonly afterBuild: (engine: BuildEngine) => void;
}

const namingRoute = /^POST \/(build|images\/(load|create|.+\/tag))$/;
const solveMethod = '/moby.buildkit.v1.Control/Solve';
const noContainersMessage =
  'the engine of "coxswain docker-env" only builds images; use "kubectl run", or see "coxswain docker-env --unset"';

const requestUrl = ({ url = '/' }: IncomingMessage): URL => new URL(url, 'http://docker');

/** Returns the method and the path, without the version of the API. */
function routeName(request: IncomingMessage): string {
  return `${request.method} ${requestUrl(request).pathname.replace(/^\/v[\d.]+\//, '/')}`;
}

function sendJson(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}

/** Reports an error as dockerd does. Once a stream of progress messages has begun, the error is its last message. */
export function sendDockerError(response: ServerResponse, status: number, message: string): void {
  if (response.headersSent) {
    response.end(`${JSON.stringify({ errorDetail: { message }, error: message })}\n`);
  } else {
    sendJson(response, status, { message });
  }
}

function beginChange(engine: BuildEngine): () => Promise<void> {
  const finish = engine.images.beginChange();
  return () =>
    finish().catch((cause: unknown) => {
      const fix = cause instanceof ClusterError ? `; ${cause.fix}` : '';
      throw new Error(`cannot load the image on the nodes: ${errorMessage(cause)}${fix}`, { cause });
    });
}

function forward(engine: BuildEngine, request: IncomingMessage, response: ServerResponse): Promise<IncomingMessage> {
  const url = requestUrl(request);
  // The classic builder would connect its steps to the engine's bridge, which leads nowhere.
  if (routeName(request) === 'POST /build' && url.searchParams.get('networkmode') !== 'none') {
    url.searchParams.set('networkmode', 'host');
  }
  const { method, headers } = request;
  const path = url.pathname + url.search;
  const upstream = httpRequest({ socketPath: engine.socket, path, method, headers, agent: false });
  response.on('close', () => upstream.destroy());
  return responseTo(upstream, request);
}

async function relayChange(engine: BuildEngine, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const finishChange = beginChange(engine);
  const upstream = await forward(engine, request, response);
  // The headers go out with the first message. Without a length, the client waits for the end.
  response.statusCode = upstream.statusCode ?? 502;
  for (const [name, value] of Object.entries(upstream.headers)) {
    if (name !== 'content-length' && value !== undefined) {
      response.setHeader(name, value);
    }
  }
  await pipeline(upstream, response, { end: false }).finally(finishChange);
  response.end();
}

async function relayRequest(engine: BuildEngine, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const [, registry] = /^POST \/images\/([^/]+)\/.+\/push$/.exec(routeName(request)) ?? [];
  if (registry !== undefined) {
    await engine.gateway.admitRegistry(registry);
  }
  const upstream = await forward(engine, request, response);
  response.writeHead(upstream.statusCode ?? 502, upstream.headers).flushHeaders();
  await pipeline(upstream, response);
}

/**
 * Tilt cannot tell that an engine belongs to this cluster. Unless that has a local registry, Tilt pushes each build to
 * the registry in the image's name, which is usually Docker Hub, only so that the nodes get it.
 */
function isPushForNodes(request: IncomingMessage): boolean {
  const isRemotePush = /^POST \/images\/(?!(localhost|127\.0\.0\.1)[:/]).+\/push$/.test(routeName(request));
  return isRemotePush && /^tilt-[0-9a-f]{16}$/.test(String(requestUrl(request).searchParams.get('tag')));
}

export async function serveDockerRequest(
  request: IncomingMessage,
  response: ServerResponse,
  options: DockerApiOptions,
): Promise<void> {
  const route = routeName(request);
  if (route === 'POST /containers/create') {
    return sendDockerError(response, 501, noContainersMessage);
  }
  // Pulls look for registries among the containers of DOCKER_HOST, which must not start the engine.
  if (route === 'GET /containers/json') {
    return sendJson(response, 200, []);
  }
  if (isPushForNodes(request)) {
    return sendJson(response, 200, { stream: 'Coxswain skips this push, because every node has the image.\n' });
  }
  await options.useEngine(async (engine) => {
    if (route === 'POST /build' || route.includes(' /images/')) {
      await engine.images.reconcile();
    }
    if (!response.destroyed) {
      await (namingRoute.test(route) ? relayChange : relayRequest)(engine, request, response);
    }
    if (route === 'POST /build') {
      options.afterBuild(engine);
    }
  });
}

function upgradeAtEngine({ socket: socketPath }: BuildEngine, request: IncomingMessage): Promise<Duplex> {
  const { url: path, method, rawHeaders: headers } = request;
  return new Promise((resolve, reject) => {
    httpRequest({ socketPath, path, method, headers, agent: false })
      .on('upgrade', (_, connection, head) => {
        connection.unshift(head);
        resolve(connection);
      })
      .on('response', (response) => reject(new Error(`dockerd responded with ${response.resume().statusCode}`)))
      .on('error', reject)
      .end();
  });
}

/** Serves the two connections of a build: on /grpc the client calls BuildKit, and on /session BuildKit calls back. */
export async function serveDockerUpgrade(
  request: IncomingMessage,
  client: Duplex,
  options: DockerApiOptions,
): Promise<void> {
  const route = routeName(request);
  if (route !== 'POST /grpc' && route !== 'POST /session') {
    client.end(`HTTP/1.1 501 Not Implemented\r\nconnection: close\r\n\r\n${noContainersMessage}`);
    return;
  }
  await options.useEngine(async (engine) => {
    let hasBuilt = false;
    const hooksFor = (headers: IncomingHttpHeaders): CallHooks => {
      if (headers[':path'] === solveMethod) {
        hasBuilt = true;
        return { beforeSuccess: beginChange(engine) };
      }
      const isDockerfile = headers['dir-name'] === 'dockerfile';
      return isDockerfile ? { responseFilter: editTransferredFiles(options.editDockerfile) } : {};
    };
    // BuildKit waits only five seconds for a session, so that must not wait for a load.
    if (route === 'POST /grpc') {
      await engine.images.reconcile();
    }
    const upgraded = await upgradeAtEngine(engine, request);
    const daemon = route === 'POST /grpc' ? await withoutLongHeaders(upgraded, dirname(engine.socket)) : upgraded;
    if (!client.readable) {
      daemon.destroy();
      client.destroy();
      return;
    }
    client.write('HTTP/1.1 101 Switching Protocols\r\nconnection: Upgrade\r\nupgrade: h2c\r\n\r\n');
    await (route === 'POST /grpc' ? relayGrpc(client, daemon, hooksFor) : relayGrpc(daemon, client, hooksFor));
    if (hasBuilt) {
      options.afterBuild(engine);
    }
  });
}
