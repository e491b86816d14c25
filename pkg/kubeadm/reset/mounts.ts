import { KubeadmError } from '../config/kubeadm-error.ts';
import type { RunContext } from '../node/run-context.ts';

type MountContext = Pick<RunContext, 'files' | 'host' | 'warn'>;

/** Lists the mounts below a directory, innermost first. A mount at the directory itself is excluded. */
async function mountsBelow(directory: string, { files, host }: MountContext): Promise<readonly string[]> {
  const real = await files.realPath(directory);
  if (real === undefined) return [];
  const { code, stdout, stderr } = await host.run('findmnt', ['-rno', 'TARGET']);
  if (code !== 0) throw new KubeadmError('failed', `cannot list the mounts below ${directory}: ${stderr.trim()}`);
  return stdout
    .split('\n')
    .map((line) =>
      line.replace(/(\\x[0-9a-f]{2})+/g, (bytes) => Buffer.from(bytes.replaceAll('\\x', ''), 'hex').toString()),
    )
    .filter((target) => target.startsWith(`${real}/`))
    .reverse();
}

/** Deleting a directory would also delete the contents of its mounts, such as the only copy of files on a server. */
export async function rejectMounts(directory: string, context: MountContext): Promise<void> {
  const mounts = await mountsBelow(directory, context);
  if (mounts.length > 0)
    throw new KubeadmError(
      'failed',
      `the contents of ${directory} are not deleted, since file systems are mounted there: ${mounts.join(', ')}; unmount them and run "kubeadm reset" again`,
    );
}

export async function unmountBelow(
  directory: string,
  unmountFlags: readonly string[],
  context: MountContext,
): Promise<void> {
  const { host, warn } = context;
  const flags = unmountFlags.map((flag) => (flag === 'MNT_FORCE' ? '-f' : '-l'));
  for (const target of await mountsBelow(directory, context)) {
    const { code, stderr } = await host.run('umount', [...flags, target]);
    if (code !== 0) warn(`[reset] WARNING: failed to unmount ${target}: ${stderr.trim()}`);
  }
}
