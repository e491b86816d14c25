/** The variables with which `coxswain docker-env` points Docker's clients at a builder. One without a value is unset. */
import type { Environment } from './host-user.ts';

/** Each can lead a client to another engine. */
const engineSelectors = ['DOCKER_HOST', 'DOCKER_CONTEXT', 'DOCKER_TLS_VERIFY', 'DOCKER_CERT_PATH', 'BUILDX_BUILDER'];
/** Has their earlier values, in the form of a query. */
export const savedVariable = 'COXSWAIN_SAVED_DOCKER_ENV';

/** The socket of the namespaces driver, that of the docker driver, and the substitute of `usableSocketPath`. */
const builderAddress =
  /^unix:\/\/.*\/(cache\/builder\/sockets\/docker|docker-forward|coxswain-sockets-\d+\/[0-9a-f]+)\.sock$/;

/** Returns the changes that point clients at a socket. */
export function activatingVariables(env: Environment, socket: string): Environment {
  const saved = new URLSearchParams();
  const changes: Record<string, string | undefined> = {};
  for (const name of engineSelectors) {
    const value = env[name];
    if (value !== undefined) {
      saved.set(name, value);
      changes[name] = undefined;
    }
  }
  return { ...changes, DOCKER_HOST: `unix://${socket}`, [savedVariable]: saved.toString() };
}

/** Returns the changes that undo those of `activatingVariables`. */
export function deactivatingVariables(env: Environment): Environment {
  const saved = [...new URLSearchParams(env[savedVariable])].filter(([name]) => engineSelectors.includes(name));
  return { DOCKER_HOST: undefined, ...Object.fromEntries(saved), [savedVariable]: undefined };
}

/** Whether DOCKER_HOST names the builder of a cluster, which may be gone. A builder runs no containers. */
export function selectsBuilder(env: Environment): boolean {
  return builderAddress.test(env['DOCKER_HOST'] ?? '');
}
