import { existsSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import { shareNode, type HostMount } from '../../model/config/cluster-settings.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { sandboxFiles } from '../../model/state/layout.ts';

/** A mount at or above one of these would hide what the node needs, or have all nodes write to the same files. */
const reserved = [
  ...['/usr/bin', '/usr/sbin', '/usr/lib', '/usr/local/bin', '/bin', '/sbin', '/lib', '/lib64', '/opt/cni/bin'],
  ...['/proc', '/sys', '/dev', '/var/run', '/run/containerd', '/var/run/containerd'],
  ...['/etc/kubernetes', '/etc/containerd'],
  ...['/var/lib/kubelet', '/var/lib/containerd', '/var/lib/etcd', '/var/log'],
];

/** With the docker driver, the host's /dev has another path. */
function isDeviceDirectory(directory: string): boolean {
  return statSync(directory).isDirectory() && existsSync(path.join(directory, 'null'));
}

function hiddenPathFix(target: string, hidden: string): string {
  if (target === '/proc' || target === '/sys') return `mount it at another path, such as /host${target}`;
  if (target === hidden && target.startsWith('/var/'))
    return 'remove the mount: nodes keep this directory on the host already, until the cluster is deleted';
  return 'mount single files or subdirectories, or choose another path on the nodes, such as /src';
}

/** Resolves symbolic links, and orders the mounts so that none hides another. Throws for one that cannot work. */
export function checkedMounts(mounts: readonly HostMount[], bin: string): readonly HostMount[] {
  const checked = mounts.map(({ hostPath, nodePath, readOnly, node, followsHost }): HostMount => {
    if (!existsSync(hostPath))
      throw new ClusterError('bad-file', `cannot mount ${hostPath}: it does not exist`, 'create it first');
    const target = path.resolve('/', nodePath);
    // Nodes have Coxswain's programs at the same paths as the host, which a mount at its own path preserves.
    const programs = target === path.resolve(hostPath) ? [] : [bin];
    const hidden = [...reserved, ...programs].find((needed) => target === '/' || `${needed}/`.startsWith(`${target}/`));
    const keepsDevices = target === '/dev' && isDeviceDirectory(hostPath);
    if (hidden !== undefined && !keepsDevices)
      throw new ClusterError(
        'bad-file',
        `cannot mount ${hostPath} at ${target}: it would hide ${hidden}, which nodes need`,
        hiddenPathFix(target, hidden),
      );
    const options = { readOnly, ...(node !== undefined && { node }), ...(followsHost && { followsHost }) };
    return { hostPath: realpathSync(hostPath), nodePath: target, ...options };
  });
  const repeated = checked.find(
    (mount, index) =>
      checked.findIndex((other) => other.nodePath === mount.nodePath && shareNode(other, mount)) < index,
  );
  if (repeated !== undefined)
    throw new ClusterError('bad-file', `two mounts use ${repeated.nodePath}`, 'give each its own path on the nodes');
  return checked.sort((a, b) => a.nodePath.length - b.nodePath.length);
}

/** Returns the mounts with which the nodes boot. */
export function savedMounts(root: string): readonly HostMount[] {
  return sandboxFiles.mounts.read(root) ?? [];
}

/** As with kind, nodes can read the kernel's modules. A user's mount at the same path goes on top. */
export function moduleMounts(): readonly HostMount[] {
  const nodePath = '/lib/modules';
  return existsSync(nodePath) ? [{ hostPath: realpathSync(nodePath), nodePath, readOnly: true }] : [];
}
