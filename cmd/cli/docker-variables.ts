/** The variables that `coxswain docker-env` sets and restores. One without a value is unset. */
import path from 'node:path';
import { shellQuote } from '../../pkg/base/shell/quote.ts';
import { BuildCache, cacheParts } from '../../pkg/cluster/builder/build-cache.ts';
import type { Environment } from '../../pkg/cluster/host/host-user.ts';

export const envShells = ['bash', 'zsh', 'sh', 'fish', 'none'] as const;

/** Each can lead a client to another engine. */
const engineSelectors = ['DOCKER_HOST', 'DOCKER_CONTEXT', 'DOCKER_TLS_VERIFY', 'DOCKER_CERT_PATH', 'BUILDX_BUILDER'];
/** Has their earlier values, in the form of a query. */
const savedVariable = 'COXSWAIN_SAVED_DOCKER_ENV';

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

/** Returns the changes that undo those of `coxswain docker-env`. They need no cluster, which may be gone. */
export function restoringVariables(env: Environment): Environment {
  const saved = env[savedVariable];
  if (saved === undefined) {
    return {};
  }
  const clientDirectory = new BuildCache('/').pathOf(cacheParts.bin);
  const directories = env['PATH']?.split(path.delimiter).filter((directory) => !directory.endsWith(clientDirectory));
  const PATH = directories?.join(path.delimiter);
  return {
    DOCKER_HOST: undefined,
    ...Object.fromEntries([...new URLSearchParams(saved)].filter(([name]) => engineSelectors.includes(name))),
    [savedVariable]: undefined,
    ...(PATH !== env['PATH'] && { PATH }),
  };
}

/** Returns the command that sets or unsets a variable. */
export function assignment(shell: (typeof envShells)[number], name: string, value: string | undefined): string {
  if (shell === 'none') {
    return `${name}=${value ?? ''}`;
  }
  if (shell === 'fish') {
    return value === undefined ? `set -e ${name};` : `set -gx ${name} '${value.replace(/['\\]/g, '\\$&')}';`;
  }
  // Without quotes around it, eval gets all commands on one line.
  return value === undefined ? `unset ${name};` : `export ${name}=${shellQuote(value)};`;
}
