import { existsSync } from 'node:fs';
import path from 'node:path';
import { invokingUser, ownHome, type Environment, type HostUser } from './host/host-user.ts';
import { makePrivate, protectUserCache } from './host/private-state.ts';

/** Returns the user who ran `sudo coxswain`. A shell or script that sudo started counts as root's own session. */
export function sudoUser(env: Environment): HostUser | undefined {
  const user = invokingUser(env);
  return user.ids !== undefined && (env['SUDO_COMMAND'] ?? 'coxswain').includes('coxswain') ? user : undefined;
}

/** Holds one state directory for each named cluster. The XDG specification says to ignore a relative path. */
export function clustersDirectory(env: Environment): string {
  const base = env['XDG_STATE_HOME'] ?? '';
  return path.join(path.isAbsolute(base) ? base : path.join(ownHome(env), '.local', 'state'), 'coxswain', 'clusters');
}

/** Closes the roots of all named clusters and of the cache to other users. */
export function protectHomeDirectories(env: Environment): void {
  const clusters = clustersDirectory(env);
  if (existsSync(clusters)) [path.dirname(clusters), clusters].forEach(makePrivate);
  protectUserCache(env);
}
