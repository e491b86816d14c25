import { statSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';
import path from 'node:path';
import { readRows, readValue } from './proc.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The user who ran the command. Under sudo, that is not the user of this process. */
export interface HostUser {
  readonly home: string;
  /** Set only when this process runs as another user. */
  readonly ids?: { readonly uid: number; readonly gid: number };
  /** The environment in which this user's credential helpers run. */
  readonly env: Environment;
}

/** Whether this process is the host's root, and not only root of a user namespace. */
function isHostRoot(): boolean {
  const map = readValue('/proc/self/uid_map');
  return process.getuid?.() === 0 && (map === '' || /^0\s+0\s/.test(map));
}

/** Returns the user's cache directory. deploy/build/share.sh follows the same rules. */
export function cacheDirectory(env: Environment): string {
  const base = env['XDG_CACHE_HOME'] ?? '';
  if (base !== '') return path.join(base, 'coxswain');
  return isHostRoot() ? '/var/cache/coxswain' : path.join(env['HOME'] ?? homedir(), '.cache', 'coxswain');
}

/**
 * Returns the effective user's home. `sudo -E` keeps HOME, where root-owned files would break the user's own commands.
 */
export function ownHome(env: Environment): string {
  const [home, { ids }] = [env['HOME'] ?? homedir(), invokingUser(env)];
  return ids !== undefined && statSync(home, { throwIfNoEntry: false })?.uid === ids.uid ? userInfo().homedir : home;
}

/** Returns the directory for files that clusters run on, and that must therefore outlast the cache. */
export function dataDirectory(env: Environment): string {
  const base = env['XDG_DATA_HOME'] ?? '';
  return path.join(path.isAbsolute(base) ? base : path.join(ownHome(env), '.local', 'share'), 'coxswain');
}

export function invokingUser(env: Environment, isRoot = isHostRoot(), passwdFile = '/etc/passwd'): HostUser {
  const [uid, gid, name] = [Number(env['SUDO_UID']), Number(env['SUDO_GID']), env['SUDO_USER']];
  if (!isRoot || name === undefined || !(uid > 0) || !(gid >= 0)) return { home: env['HOME'] ?? homedir(), env };
  const entry = readRows(passwdFile).find((fields) => fields[0] === name);
  // Users of a directory service are not in that file.
  const home = env['SUDO_HOME'] ?? entry?.[5] ?? path.join(process.platform === 'darwin' ? '/Users' : '/home', name);
  const runtime = `/run/user/${uid}`;
  return {
    home,
    ids: { uid, gid },
    // sudo removes the variables that credential helpers need to find their executables and the user's keyring.
    env: {
      XDG_RUNTIME_DIR: runtime,
      DBUS_SESSION_BUS_ADDRESS: `unix:path=${runtime}/bus`,
      ...env,
      HOME: home,
      USER: name,
      LOGNAME: name,
      PATH: [env['PATH'] ?? '/usr/bin:/bin', path.join(home, '.local/bin'), path.join(home, 'bin')].join(':'),
    },
  };
}
