import { existsSync } from 'node:fs';
import { chmod, mkdir, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Random } from '../../base/random.ts';
import type { MountPropagation } from '../../generated/grpc/cri.ts';
import type { Container, Pod, VolumeMount } from '../../generated/types/core-v1.ts';
import type { ContainerConfig, Mount } from '../../cri/client/messages.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { podUid } from '../contracts/labels.ts';
import { expandSubPath } from '../pod/expand.ts';
import type { ImageMounts } from '../volumes/image-volumes.ts';
import type { Mounter } from '../volumes/mounts.ts';
import { isLive } from '../volumes/pod-volumes.ts';
import type { SeLinuxLabels } from '../volumes/selinux-labels.ts';
import { bindSubPath } from '../volumes/sub-path.ts';

export const messagePathDefault = '/dev/termination-log';

const propagations: Readonly<Record<string, MountPropagation>> = {
  None: 'PROPAGATION_PRIVATE',
  HostToContainer: 'PROPAGATION_HOST_TO_CONTAINER',
  Bidirectional: 'PROPAGATION_BIDIRECTIONAL',
};

/**
 * Image volumes are overlay mounts, which the kernel cannot ID-map. With mappings the container would not start, so in
 * a user namespace their files are owned by `nobody`.
 */
const unmapped: Pick<Mount, 'uidMappings' | 'gidMappings'> = { uidMappings: [], gidMappings: [] };

export interface MountInputs {
  readonly pod: Pod;
  readonly container: Container;
  /** Volumes by name, with their paths on the node. */
  readonly volumes: ReadonlyMap<string, string>;
  /** The names of the PersistentVolumes behind volumes, which upstream uses for their directories. */
  readonly persistentNames: ReadonlyMap<string, string>;
  readonly images: ImageMounts;
  readonly environment: ReadonlyMap<string, string>;
  readonly podDir: string;
  readonly hostsFile: string;
  readonly mounter: Mounter;
  readonly random: Random;
  readonly seLinux?: Pick<SeLinuxLabels, 'needsRelabel'> | undefined;
}

/** Whether the volume is read-only: its files are managed by the kubelet, or its source says so. */
function isReadOnly({ spec }: Pod, name: string): boolean {
  const volume = spec.volumes?.find((candidate) => candidate.name === name);
  return (
    volume !== undefined &&
    (isLive(volume) ||
      volume.image !== undefined ||
      [volume.persistentVolumeClaim, volume.csi, volume.nfs].some((source) => source?.readOnly === true))
  );
}

/** Returns a recursively read-only bind mount of a directory. Only recent runtimes can do this themselves. */
async function readOnlyTree({ podDir, mounter }: MountInputs, source: string, name: string): Promise<string> {
  const target = path.join(podDir, 'volume-readonly', name);
  for (const point of await mounter.below(target)) await mounter.unmount(point);
  if ((await stat(source)).isDirectory()) await mkdir(target, { recursive: true });
  else {
    await mkdir(path.dirname(target), { recursive: true });
    await writeFile(target, '');
  }
  await mounter.bindReadOnly(source, target);
  return target;
}

/** Returns the devices of one container: its volumes with volumeMode Block. */
export function blockDevices({
  pod,
  container,
  volumes,
}: Pick<MountInputs, 'pod' | 'container' | 'volumes'>): NonNullable<ContainerConfig['devices']> {
  return (container.volumeDevices ?? []).map(({ name, devicePath }) => {
    if (!path.isAbsolute(devicePath))
      throw new KubeletError('configError', `error DevicePath \`${devicePath}\` must be an absolute path`);
    const device = volumes.get(name);
    if (device === undefined)
      throw new KubeletError('configError', `cannot find volume "${name}" to pass into container "${container.name}"`);
    return { container_path: devicePath, host_path: device, permissions: isReadOnly(pod, name) ? 'r' : 'mrw' };
  });
}

/** The API server cannot validate the result of an expression. */
function subPathOf({ subPath = '', subPathExpr = '' }: VolumeMount, environment: MountInputs['environment']): string {
  const found = subPathExpr === '' ? subPath : expandSubPath(subPathExpr, environment);
  if (path.isAbsolute(found))
    throw new KubeletError('configError', `error SubPath \`${found}\` must not be an absolute path`);
  if (found.split('/').includes('..'))
    throw new KubeletError('configError', `unable to provision SubPath \`${found}\`: must not contain '..'`);
  return found;
}

/** Returns all mounts of one container: its volumes, /etc/hosts, and the file for its termination message. */
export async function containerMounts(inputs: MountInputs): Promise<readonly Mount[]> {
  const { pod, container, podDir, seLinux } = inputs;
  const mounts: Mount[] = [];
  const relabel = seLinux && { selinux_relabel: true };
  for (const [index, mount] of (container.volumeMounts ?? []).entries()) {
    const volume = inputs.volumes.get(mount.name);
    if (volume === undefined)
      throw new KubeletError(
        'configError',
        `cannot find volume "${mount.name}" to mount into container "${container.name}"`,
      );
    const subPath = subPathOf(mount, inputs.environment);
    const image = inputs.images.get(mount.name);
    if (image !== undefined) {
      mounts.push({
        container_path: path.resolve('/', mount.mountPath),
        host_path: '',
        image,
        image_sub_path: subPath,
        readonly: true,
        ...unmapped,
      });
      continue;
    }
    let hostPath = volume;
    if (subPath !== '') {
      if (inputs.images.has(mount.name) && !existsSync(path.join(volume, subPath)))
        throw new KubeletError(
          'volume',
          `ImageVolumeMountFailed: the image of volume "${mount.name}" has no "${subPath}"`,
        );
      const name = inputs.persistentNames.get(mount.name) ?? mount.name;
      hostPath = path.join(podDir, 'volume-subpaths', name, container.name, String(index));
      await bindSubPath(volume, subPath, hostPath, inputs.mounter);
    }
    if (mount.recursiveReadOnly === 'Enabled' || mount.recursiveReadOnly === 'IfPossible')
      hostPath = await readOnlyTree(inputs, hostPath, path.join(mount.name, container.name, String(index)));
    mounts.push({
      container_path: path.resolve('/', mount.mountPath),
      host_path: hostPath,
      readonly: mount.readOnly === true || isReadOnly(pod, mount.name),
      propagation: propagations[mount.mountPropagation ?? 'None'] ?? 'PROPAGATION_PRIVATE',
      ...(inputs.images.has(mount.name) && unmapped),
      ...(seLinux?.needsRelabel(podUid(pod), volume) === true && relabel),
    });
  }
  if (!mounts.some((mount) => mount.container_path === '/etc/hosts'))
    mounts.push({ container_path: '/etc/hosts', host_path: inputs.hostsFile, ...relabel });
  const messagePath = container.terminationMessagePath ?? messagePathDefault;
  if (messagePath !== '') {
    const directory = path.join(podDir, 'containers', container.name);
    const file = path.join(directory, inputs.random.bytes(4).toString('hex'));
    await mkdir(directory, { recursive: true, mode: 0o750 });
    await writeFile(file, '');
    await chmod(file, 0o666);
    mounts.push({ container_path: path.resolve('/', messagePath), host_path: file, ...relabel });
  }
  return mounts;
}
