/** Answers the credential helper of Buildx, so that the user's own helpers run only for the registries of a build. */
import { createServer } from 'node:http';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { serveInOrder } from '../../base/http/http-order.ts';
import { closeServer, listen } from '../../base/http/listen.ts';
import type { NetworkSettings } from '../config/cluster-settings.ts';
import { invokingUser, type Environment } from '../host/host-user.ts';
import { hostCredentials } from '../images/outbound/host-credentials.ts';
import { mirrorApi } from '../images/outbound/hosts-files.ts';
import { registryListener } from '../images/registry/registry-api.ts';
import { withShortPath } from './socket-paths.ts';

export const loginSocket = 'logins.sock';
const dockerHubServer = 'https://index.docker.io/v1/';

export interface LoginSources {
  readonly network: Pick<NetworkSettings, 'offline' | 'mirrors'>;
  readonly env: Environment;
}

/** Returns the response of a credential helper. A mirror receives the credentials of its registry. */
async function findLogin(server: string, { network, env }: LoginSources): Promise<object> {
  const host = server === dockerHubServer ? 'docker.io' : server;
  const mirror = network.mirrors.find((each) => mirrorApi(each).host === host);
  if (network.offline && mirror === undefined) {
    return {};
  }
  const login = await hostCredentials(mirror?.registry ?? host, invokingUser(env));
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
