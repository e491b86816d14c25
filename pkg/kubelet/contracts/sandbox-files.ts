/** Where the runtimes keep the files that all containers of a sandbox share, and can write to. */

export const containerdSandboxes = '/var/lib/containerd/io.containerd.grpc.v1.cri/sandboxes';
const dockerContainers = '/var/lib/docker/containers';

export const sandboxFileNames = ['resolv.conf', 'hostname'];

/** Returns the file's path under each runtime. At most one of them exists. */
export function sandboxFilePaths(sandboxId: string, name: string): readonly string[] {
  return [containerdSandboxes, dockerContainers].map((root) => `${root}/${sandboxId}/${name}`);
}

/** The mode of a new /dev/shm, which belongs to root. */
export const shmMode = 0o1777;

/** Returns undefined for a sandbox with `hostIPC`, which has no mount of its own. */
export function findShmMount(mountPoints: readonly string[], sandboxId: string): string | undefined {
  return mountPoints.find((mount) => mount.endsWith('/shm') && mount.includes(`/${sandboxId}/`));
}
