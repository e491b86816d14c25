/** Says what a rollback may do to each path of a node. The entry of a path's nearest ancestor decides. */
import { readdirSync } from 'node:fs';
import { lstat } from 'node:fs/promises';
import path from 'node:path';
import { attempt, ignoreErrno } from '../../../base/errors.ts';
import { isAtOrBelow } from '../../../cluster/model/config/cluster-settings.ts';
import { checkpointsRoot } from '../../../kubelet/contracts/checkpoint-images.ts';
import { entriesIn } from '../../../kubelet/contracts/directory-entries.ts';
import { kubeletRoot } from '../../saved/volume-paths.ts';

export type PathRole =
  /** A rollback restores it, if a pod has mounted it or a directory above it. */
  | 'data'
  /** The node keeps its own files here too, so a rollback restores only what a pod has mounted by name. */
  | 'shared'
  /** The node's programs and their configuration. They belong to the installed release, so a write fails a rollback. */
  | 'system'
  /** The node's components write to it all the time, so no one can tell what a pod has done. */
  | 'busy'
  /** A mount of the user's own files. */
  | 'host'
  /** No pod can change it, or it has the label. */
  | 'fixed'
  /** It has no lasting files, or another part of a rollback restores them. */
  | 'ignored';

export type PathRoles = ReadonlyMap<string, PathRole>;

function below(directory: string, names: string): readonly string[] {
  return names.split(/\s+/).map((name) => path.join(directory, name));
}

const pathsByRole: Readonly<Partial<Record<PathRole, readonly string[]>>> = {
  data: ['/'],
  shared: ['/etc', '/run', '/usr/local'],
  system: [
    ...below('/', 'usr boot bin sbin lib lib64 dev/shm .coxswain-contents'),
    ...below('/etc', 'kubernetes containerd docker cni coxswain systemd'),
    ...below('/opt', 'cni containerd coxswain'),
    ...below('/var', 'run lock'),
    kubeletRoot,
  ],
  busy: [
    ...below('/var/lib', 'containerd containerd.images docker docker.images etcd etcd-recovery cni coxswain'),
    checkpointsRoot,
  ],
  ignored: [
    ...below('/', 'proc sys dev'),
    ...below('/var/log', 'pods containers journal'),
    ...below(kubeletRoot, 'pods pki image_manager device-plugins plugins/kubernetes.io'),
    ...below('/run', 'containerd crun runc docker cri-docker netns cni-ipam nri mount lock xtables.lock'),
    ...below('/run', 'services systemd shutdown-inhibitors coxswain-checkpoints coxswain-images coxswain-volumes'),
  ],
};

function namesIn(directory: string): readonly string[] {
  return attempt(() => readdirSync(directory)) ?? [];
}

/** Finds the components' files whose names vary. */
function listComponentFiles(): readonly string[] {
  const services = new Set([...namesIn('/run/services'), 'checkpoint-agent']);
  const matching = (directory: string, matches: (name: string) => boolean): readonly string[] =>
    namesIn(directory)
      .filter(matches)
      .map((name) => path.join(directory, name));
  return [
    ...matching('/var/log', (name) => services.has(name.replace(/\.log.*/, ''))),
    ...matching('/run', (name) => /^(commands-|checkpoint-agent)/.test(name)),
    ...matching(kubeletRoot, (name) => name.includes('_state')),
  ];
}

export function readNodeRoles(): PathRoles {
  const roles = new Map<string, PathRole>(listComponentFiles().map((file) => [file, 'ignored']));
  for (const [role, paths] of Object.entries(pathsByRole)) {
    for (const each of paths) roles.set(each, role as PathRole);
  }
  return roles;
}

export function roleOf(roles: PathRoles, file: string): PathRole {
  return roles.get(file) ?? (file === '/' ? 'data' : roleOf(roles, path.dirname(file)));
}

export function hasInnerRoles(roles: PathRoles, directory: string): boolean {
  return roles.keys().some((inner) => inner !== directory && isAtOrBelow(inner, directory));
}

/**
 * Divides a path into the largest parts that have one role each. `formerRoot` has an earlier copy of the node's files,
 * whose names count too.
 */
export async function splitByRole(roles: PathRoles, file: string, formerRoot?: string): Promise<readonly string[]> {
  if (!hasInnerRoles(roles, file)) return [file];
  const role = roleOf(roles, file);
  const stats = await lstat(file).catch(ignoreErrno('ENOENT', 'ENOTDIR'));
  const innerNames = roles
    .keys()
    .filter((inner) => inner !== file && isAtOrBelow(inner, file))
    .map((inner) => path.relative(file, inner).replace(/\/.*/s, ''));
  const names = new Set(innerNames);
  if (stats?.isDirectory() !== false && !['ignored', 'busy', 'fixed'].includes(role)) {
    const copies = formerRoot === undefined ? [file] : [file, path.join(formerRoot, file)];
    for (const directory of copies) for (const name of await entriesIn(directory)) names.add(name);
  }
  const parts = await Promise.all([...names].map((name) => splitByRole(roles, path.join(file, name), formerRoot)));
  return parts.flat();
}
