/** Answers the credential helper of Buildx, so that the user's own helpers run only for the registries of a build. */
import { createServer } from 'node:http';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { serveInOrder } from '../../base/http/http-order.ts';
import { closeServer, listen } from '../../base/http/listen.ts';
import type { NetworkSettings } from '../model/config/cluster-settings.ts';
import { invokingUser, type Environment } from '../host/host-user.ts';
import { fullImageName } from '../images/oci/layout-index.ts';
import { hostCredentials, hostLogins, hubServer } from '../images/outbound/host-credentials.ts';
import { mirrorApi } from '../images/outbound/hosts-files.ts';
import { registryListener } from '../images/registry/registry-api.ts';
import type { BuildRequest } from './build-request.ts';
import { customFrontend } from './dockerfile/adapt-dockerfile.ts';
import { dockerfileImages } from './dockerfile/dockerfile-images.ts';
import { withShortPath } from './socket-paths.ts';

export const loginSocket = 'logins.sock';

export interface LoginSources extends Pick<BuildRequest, 'logins'> {
  readonly network: Pick<NetworkSettings, 'offline' | 'mirrors'>;
  readonly env: Environment;
}

/** Adds the logins for the images that a build names, because a cluster's container has only those of its nodes. */
export async function withHostLogins(request: BuildRequest, env: Environment): Promise<BuildRequest> {
  const { dockerfile, namedContexts } = request;
  const buildArgs = Object.fromEntries(request.buildArgs.map((text) => text.split(/=(.*)/s, 2) as [string, string]));
  const images = [
    ...dockerfileImages(dockerfile, buildArgs),
    ...namedContexts.flatMap((context) => ('image' in context ? [context.image] : [])),
    customFrontend(dockerfile) ?? '',
  ];
  const registries = images.flatMap((image) => fullImageName(image)?.split('/', 1) ?? []);
  return { ...request, logins: await hostLogins(registries, invokingUser(env)) };
}

/** Returns the response of a credential helper. A mirror receives the credentials of its registry. */
async function findLogin(server: string, { network, env, logins }: LoginSources): Promise<object> {
  const host = server === hubServer ? 'docker.io' : server;
  const mirror = network.mirrors.find((each) => mirrorApi(each).host === host);
  if (network.offline && mirror === undefined) {
    return {};
  }
  const registry = mirror?.registry ?? host;
  const login = logins?.[registry] ?? (await hostCredentials(registry, invokingUser(env)));
  if (login?.identitytoken !== undefined) {
    return { Username: '<token>', Secret: login.identitytoken };
  }
  return { Username: login?.username, Secret: login?.password };
}

/** Serves the user's logins on a socket in `directory` while `work` runs. The body of a request names the server. */
export function withLoginServer<T>(directory: string, sources: LoginSources, work: () => Promise<T>): Promise<T> {
  const listener = registryListener(async (request, response) => {
    response.end(JSON.stringify(await findLogin(await text(request), sources)));
  });
  const server = serveInOrder(createServer(listener));
  return withShortPath(directory, async (shortPath) => {
    await listen(server, { path: path.join(shortPath, loginSocket) });
    return work().finally(() => closeServer(server));
  });
}
