/** Decides which variables of the user's shell reach the processes of a cluster. */
import type { Environment } from './host-user.ts';

/**
 * Returns an environment with only TERM, TZ, COXSWAIN_* and `names` of this process's. The user's proxies, credentials
 * and options for other programs are undefined in it, so that it also replaces them in `runCommand`.
 */
export function inheritOnly(...names: readonly string[]): Environment {
  const isInherited = (name: string): boolean => /^(TERM|TZ|COXSWAIN_\w+)$/.test(name) || names.includes(name);
  return Object.fromEntries(
    Object.entries(process.env).map(([name, value]) => [name, isInherited(name) ? value : undefined]),
  );
}

/**
 * Returns the environment of a background process that acts for the user on the host. It needs the proxies, and whatever
 * credential helpers read. The user's NODE_OPTIONS can load a project's files, or wait for a debugger.
 */
export function hostServiceEnvironment(env: Environment): Environment {
  return { ...env, NODE_OPTIONS: undefined };
}
