import { existsSync, readFileSync } from 'node:fs';
import { readdir, rmdir } from 'node:fs/promises';
import path from 'node:path';
import { toolboxFor } from '../drivers/namespaces/toolbox.ts';
import { ClusterError } from '../cluster-error.ts';

interface OwnedDirectory {
  /** The entries that the cluster writes. */
  readonly names: RegExp;
  /** Entries that only a cluster creates, and that mark the directory as its own. They are written first. */
  readonly markers: RegExp;
  /** Entries that a purge by an earlier release left behind. */
  readonly leftBehind?: RegExp;
}

/**
 * The subdirectories of a state directory. It can be any directory, including one in which the user has a `bin`,
 * `cache` or `lab`, so entries are written and removed only by name.
 */
const directories = {
  bin: {
    names:
      /^(coxswain\.cjs|programs|node|coxswain|kubeadm|kubelet|etcdutl|crictl|systemctl|service|journalctl|poweroff|halt|shutdown|sudo|etcdctl|crun-rootless|dockerd|docker|docker-proxy|docker-init)(\.new)?$/,
    markers: /^coxswain\.cjs(\.new)?$/,
    leftBehind: /^(sudo|etcdctl)$/,
  },
  cache: {
    names:
      /^(debs|layout|containerd|rootfs(-\w+)?(\.new)?|images\.new|node-docker(\.new)?|pulled|state|.+\.inputs|coxswain-base\.tar(\.gz|\.new)?|busybox-.+|docker|docker-images|node|node\.tar(\.new)?|node-layout|\.build-\w+|\.(docker|node)\.\w{6})$/,
    markers: /^(debs|layout)$/,
  },
  lab: {
    names:
      /^(cgroup|pid|mounts\.json|ready|fstab|hosts|host-port|(begun|quick|machines|registry)\.json|runtime|registry\.key|local-registry|network-notice|nodes(\.new|\.former)?|saved(\.new)?|saving|ports\.json(\.new)?|page\.json|uplink\.(pid|ready|sock)|(lab|forward|page|uplink)\.log)$/,
    markers: /^(cgroup|host-port)$/,
  },
} as const satisfies Readonly<Record<string, OwnedDirectory>>;

export type DirectoryName = keyof typeof directories;

async function namesIn(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory);
  } catch (err) {
    if ((err as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw err;
  }
}

/** Throws if a directory that the cluster would write to contains the user's files. */
export async function claimDirectories(stateDirectory: string, ...wanted: readonly DirectoryName[]): Promise<void> {
  for (const name of wanted) {
    const present = await namesIn(path.join(stateDirectory, name));
    const { markers, leftBehind }: OwnedDirectory = directories[name];
    if (present.some((entry) => markers.test(entry)) || present.every((entry) => leftBehind?.test(entry))) continue;
    throw new ClusterError(
      'boot-failed',
      `${path.join(stateDirectory, name)} contains files that do not belong to the cluster, such as ${present[0]}`,
      'use a dedicated state directory (--state-dir=DIR)',
    );
  }
}

/** Returns the mount points in this process's mount namespace. */
function mountPoints(): readonly string[] {
  if (!existsSync('/proc/self/mounts')) return [];
  const decode = (text: string): string =>
    text.replace(/\\([0-7]{3})/g, (_, digits: string) => String.fromCharCode(parseInt(digits, 8)));
  return readFileSync('/proc/self/mounts', 'latin1')
    .split('\n')
    .map((line) => Buffer.from(decode(line.split(' ')[1] ?? ''), 'latin1').toString());
}

/**
 * Removes the cluster's entries from a subdirectory, and then the subdirectory if it is empty. Throws before removing
 * anything if a file system is mounted below it, because its files would be deleted too.
 */
export async function removeOwnedFiles(stateDirectory: string, name: DirectoryName): Promise<void> {
  const directory = path.join(stateDirectory, name);
  const { names, markers } = directories[name];
  const present = await namesIn(directory);
  if (present.length > 0 && !present.some((entry) => markers.test(entry))) return;
  const mounted = mountPoints().find((place) => place.startsWith(`${directory}/`));
  if (mounted !== undefined)
    throw new ClusterError(
      'command-failed',
      `cannot remove ${directory}: a file system is mounted at ${mounted}`,
      `run "umount ${mounted}", then run the command again`,
    );
  // The root filesystem is removed last, because it has the tools that remove the other entries.
  const isTools = (entry: string): number => Number(entry.startsWith('rootfs')) + Number(entry === 'rootfs');
  const own = present.filter((entry) => names.test(entry)).sort((a, b) => isTools(a) - isTools(b));
  // The marker entries are removed last, so that an interrupted removal can be resumed.
  for (const entry of [...own.filter((row) => !markers.test(row)), ...own.filter((row) => markers.test(row))])
    await toolboxFor(directory).remove(path.join(directory, entry));
  await removeEmpty(directory);
}

/** Removes a directory only if it is empty. */
export async function removeEmpty(directory: string): Promise<void> {
  await rmdir(directory).catch((err: NodeJS.ErrnoException) => {
    if (!['ENOENT', 'ENOTEMPTY', 'EEXIST', 'ENOTDIR'].includes(err.code ?? '')) throw err;
  });
}

/** Reports whether "up" wrote a kubeconfig: it is for this server, or for a cluster administrator at 127.0.0.1. */
export function isOwnKubeconfig(text: string, server?: string): boolean {
  const found = /^ *server: *(\S+)/m.exec(text)?.[1];
  if (found === undefined) return text.trim() === '';
  return (
    found === server || (/^https:\/\/127\.0\.0\.1:\d+$/.test(found) && /kubernetes-admin|admin@embedded/.test(text))
  );
}

/** Returns the environment for kubectl on the host: the cluster's kubeconfig, and a discovery cache outside ~/.kube. */
export function kubectlEnvironment(stateDirectory: string): Readonly<Record<string, string>> {
  return { KUBECONFIG: path.join(stateDirectory, 'kubeconfig'), KUBECACHEDIR: kubectlCache(stateDirectory) };
}

export function kubectlCache(stateDirectory: string): string {
  return path.join(stateDirectory, 'kubectl-cache');
}
