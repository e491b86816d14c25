/** Passes Docker's API to the engine. A request that names an image ends only when all nodes have that image. */
import { request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import type { IncomingHttpHeaders } from 'node:http2';
import { dirname } from 'node:path';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { readTextResponse } from '../../../base/http/client-response.ts';
import { parseJsonObject, textOrEmpty } from '../../../base/json.ts';
import { fullImageName } from '../../images/oci/layout-index.ts';
import { adaptDockerfile } from '../dockerfile/adapt-dockerfile.ts';
import { buildCallHooks } from './build-calls.ts';
import type { BuildEngine } from './build-engine.ts';
import { forwardToDockerd, requestUrl, routeName } from './dockerd-requests.ts';
import { editTransferredFiles } from './file-transfer.ts';
import { relayGrpc, type CallHooks } from './grpc-relay.ts';
import { withoutLongHeaders } from './long-headers.ts';
import { namingAction, serveNamingRequest } from './naming-request.ts';
import { sendJson } from '../../images/registry/registry-api.ts';

export interface DockerApiOptions {
  readonly useEngine: (work: (engine: BuildEngine) => Promise<void>) => Promise<void>;
  readonly clusterHas: (fullName: string) => boolean;
  /** Whether the client's context is that of this cluster. */
  readonly deploysToCluster: (request: IncomingMessage) => boolean;
  /** Is called after each request that can make the engine's data grow. */
  readonly afterChange: (engine: BuildEngine) => void;
}

const removalRoute = /^(DELETE \/images\/.+|POST \/images\/prune)$/;
const registryRoute = /^(?:POST \/images|GET \/distribution)\/([^/]+)\/.+\/(?:push|json)$/;
const loginBytesMax = 2 ** 20;
const noContainersMessage =
  'the engine of "coxswain docker-env" only builds images; use "kubectl run", or see "coxswain docker-env --unset"';

/** Reports an error as dockerd does. Once a stream of progress messages has begun, the error is its last message. */
export function sendDockerError(response: ServerResponse, status: number, message: string): void {
  if (response.headersSent) {
    response.end(`${JSON.stringify({ errorDetail: { message }, error: message })}\n`);
  } else {
    sendJson(response, status, { message });
  }
}

async function relayRequest(engine: BuildEngine, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const route = routeName(request);
  const login = route === 'POST /auth' ? (await readTextResponse(request, loginBytesMax)).text : undefined;
  const loginServer = textOrEmpty(parseJsonObject(login ?? '')?.['serveraddress']).replace(/^https?:\/\/|\/.*/g, '');
  const [, registry = loginServer] = registryRoute.exec(route) ?? [];
  await engine.gateway.admitRegistry(registry);
  const upstream = await forwardToDockerd(engine.socket, request, response, login);
  response.writeHead(upstream.statusCode ?? 502, upstream.headers).flushHeaders();
  await pipeline(upstream, response);
}

/**
 * Tilt cannot tell that an engine belongs to this cluster. Unless that has a local registry, Tilt pushes each build to
 * the registry in the image's name, which is usually Docker Hub, only so that the nodes get it.
 */
function isPushForNodes(request: IncomingMessage, options: DockerApiOptions): boolean {
  const [, repository] = /^POST \/images\/(?!(?:localhost|127\.0\.0\.1)[:/])(.+)\/push$/.exec(routeName(request)) ?? [];
  const tag = String(requestUrl(request).searchParams.get('tag'));
  const name = repository !== undefined && /^tilt-[0-9a-f]{16}$/.test(tag) && fullImageName(`${repository}:${tag}`);
  return typeof name === 'string' && options.clusterHas(name) && options.deploysToCluster(request);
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
  if (isPushForNodes(request, options)) {
    return sendJson(response, 200, { stream: 'Coxswain skips this push, because every node has the image.\n' });
  }
  await options.useEngine(async (engine) => {
    const action = namingAction(request);
    if (action !== undefined || route.includes(' /images/') || route === 'GET /system/df') {
      await engine.names.followCluster();
    }
    if (response.destroyed) {
      return;
    }
    if (action !== undefined) {
      await serveNamingRequest(engine, action, request, response).finally(() => options.afterChange(engine));
    } else if (removalRoute.test(route)) {
      await engine.names.withRemoval(() => relayRequest(engine, request, response));
    } else {
      await relayRequest(engine, request, response);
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
    const sessionHooks = (headers: IncomingHttpHeaders): CallHooks => {
      const isDockerfile = headers['dir-name'] === 'dockerfile';
      return isDockerfile ? { responseFilter: editTransferredFiles(adaptDockerfile) } : {};
    };
    // BuildKit waits only five seconds for a session, so that must not wait for a load.
    if (route === 'POST /grpc') {
      await engine.names.followCluster();
    }
    const upgraded = await upgradeAtEngine(engine, request);
    const daemon = route === 'POST /grpc' ? await withoutLongHeaders(upgraded, dirname(engine.socket)) : upgraded;
    if (!client.readable) {
      daemon.destroy();
      client.destroy();
      return;
    }
    client.write('HTTP/1.1 101 Switching Protocols\r\nconnection: Upgrade\r\nupgrade: h2c\r\n\r\n');
    if (route === 'POST /session') {
      return relayGrpc(daemon, client, sessionHooks);
    }
    const afterChange = (): void => options.afterChange(engine);
    await relayGrpc(client, daemon, buildCallHooks(engine, afterChange));
    // BuildKit keeps the steps of a build in use for a moment after its call.
    afterChange();
  });
}
