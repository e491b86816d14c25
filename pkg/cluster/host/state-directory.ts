import { existsSync, readFileSync } from 'node:fs';
import { readdir, rmdir } from 'node:fs/promises';
import path from 'node:path';
import { toolboxFor } from '../drivers/namespaces/toolbox.ts';
import { ClusterError } from '../cluster-error.ts';

interface OwnedDirectory {
  /** What is written there. */
  readonly names: RegExp;
  /** Those of them that nobody else has: a folder with one of them is the cluster's. They are written first. */
  readonly proof: RegExp;
  /** What a purge by earlier releases has left of the cluster's. */
  readonly leftBehind?: RegExp;
}

/**
 * Folders of the state directory. That may be any directory, also one where a person keeps a `bin`, a `cache` or a `lab`,
 * so that everything in them is written and removed by name.
 */
const folders = {
  bin: {
    names:
      /^(coxswain\.cjs|programs|node|coxswain|kubeadm|kubelet|etcdutl|crictl|systemctl|service|journalctl|poweroff|halt|shutdown|sudo|etcdctl|crun-rootless|dockerd|docker|docker-proxy|docker-init)(\.new)?$/,
    proof: /^coxswain\.cjs(\.new)?$/,
    leftBehind: /^(sudo|etcdctl)$/,
  },
  cache: {
    names:
      /^(debs|layout|containerd|rootfs(-\w+)?(\.new)?|images\.new|node-docker(\.new)?|pulled|state|.+\.inputs|coxswain-base\.tar(\.gz|\.new)?|busybox-.+|docker|docker-images|node|node\.tar(\.new)?|node-layout|\.(docker|node)\.\w{6})$/,
    proof: /^(debs|layout)$/,
  },
  lab: {
    names:
      /^(cgroup|pid|mounts\.json|ready|fstab|hosts|host-port|(begun|quick|machines|registry)\.json|runtime|registry\.key|local-registry|network-notice|nodes(\.new|\.former)?|saved(\.new)?|saving|ports\.json(\.new)?|page\.json|uplink\.(pid|ready|sock)|(lab|forward|page|uplink)\.log)$/,
    proof: /^(cgroup|host-port)$/,
  },
} as const satisfies Readonly<Record<string, OwnedDirectory>>;

export type DirectoryName = keyof typeof folders;

async function namesIn(folder: string): Promise<readonly string[]> {
  try {
    return await readdir(folder);
  } catch (err) {
    if ((err as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw err;
  }
}

/** Throws when a folder that the cluster would write to is somebody else's. */
export async function claimDirectories(stateDirectory: string, ...wanted: readonly DirectoryName[]): Promise<void> {
  for (const name of wanted) {
    const present = await namesIn(path.join(stateDirectory, name));
    const { proof, leftBehind }: OwnedDirectory = folders[name];
    if (present.some((entry) => proof.test(entry)) || present.every((entry) => leftBehind?.test(entry))) continue;
    throw new ClusterError(
      'boot-failed',
      `${path.join(stateDirectory, name)} has files that are not the cluster's, such as ${present[0]}`,
      'keep the cluster in a directory of its own (--state-dir=DIR)',
    );
  }
}

/** Where file systems are mounted, as this process sees it. */
function mountPoints(): readonly string[] {
  if (!existsSync('/proc/self/mounts')) return [];
  const decode = (text: string): string =>
    text.replace(/\\([0-7]{3})/g, (_, digits: string) => String.fromCharCode(parseInt(digits, 8)));
  return readFileSync('/proc/self/mounts', 'latin1')
    .split('\n')
    .map((line) => Buffer.from(decode(line.split(' ')[1] ?? ''), 'latin1').toString());
}

/**
 * Removes what the cluster has written to one of its folders, and the folder if nothing else is in it. Throws, before
 * anything is removed, when a file system is mounted in it: its files would go, too.
 */
export async function removeOwnedFiles(stateDirectory: string, name: DirectoryName): Promise<void> {
  const folder = path.join(stateDirectory, name);
  const { names, proof } = folders[name];
  const present = await namesIn(folder);
  if (present.length > 0 && !present.some((entry) => proof.test(entry))) return;
  const mounted = mountPoints().find((place) => place.startsWith(`${folder}/`));
  if (mounted !== undefined)
    throw new ClusterError(
      'command-failed',
      `${folder} is not removed: a file system is mounted at ${mounted}`,
      `run "umount ${mounted}" and the command again`,
    );
  // The root filesystem has the tools that remove the others.
  const isTools = (entry: string): number => Number(entry.startsWith('rootfs')) + Number(entry === 'rootfs');
  const own = present.filter((entry) => names.test(entry)).sort((a, b) => isTools(a) - isTools(b));
  // Without its proof, what is left after an interruption would be a stranger's.
  for (const entry of [...own.filter((row) => !proof.test(row)), ...own.filter((row) => proof.test(row))])
    await toolboxFor(folder).remove(path.join(folder, entry));
  await removeEmpty(folder);
}

/** Leaves a directory that has files. */
export async function removeEmpty(folder: string): Promise<void> {
  await rmdir(folder).catch((err: NodeJS.ErrnoException) => {
    if (!['ENOENT', 'ENOTEMPTY', 'EEXIST', 'ENOTDIR'].includes(err.code ?? '')) throw err;
  });
}

/** Whether a kubeconfig is one that "up" wrote: for this server, or of kubeadm's administrator at 127.0.0.1. */
export function isOwnKubeconfig(text: string, server?: string): boolean {
  const found = /^ *server: *(\S+)/m.exec(text)?.[1];
  if (found === undefined) return text.trim() === '';
  return (
    found === server || (/^https:\/\/127\.0\.0\.1:\d+$/.test(found) && /kubernetes-admin|admin@embedded/.test(text))
  );
}

/** For kubectl on this machine: the cluster's own kubeconfig, and what it remembers of the API, which lies in ~/.kube otherwise. */
export function kubectlEnvironment(stateDirectory: string): Readonly<Record<string, string>> {
  return { KUBECONFIG: path.join(stateDirectory, 'kubeconfig'), KUBECACHEDIR: kubectlCache(stateDirectory) };
}

export function kubectlCache(stateDirectory: string): string {
  return path.join(stateDirectory, 'kubectl-cache');
}
