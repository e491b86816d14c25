import path from 'node:path';
import type { Mounter } from './mounts.ts';

export interface LocalDevice {
  readonly device: string;
  readonly fsType: string;
  readonly options: readonly string[];
}

/**
 * Mounts the file system of a local block device at `directory`, which is below `podDir`. If another pod has mounted
 * it, that mount is shared: the kernel does not mount a device both read-only and writable.
 */
export async function mountLocalDevice(
  mounter: Pick<Mounter, 'below' | 'bind' | 'device'>,
  { device, fsType, options }: LocalDevice,
  podDir: string,
  directory: string,
): Promise<void> {
  const pods = path.dirname(podDir);
  const inPod = (point: string): string => path.relative(pods, point).replace(/^[^/]*/, '');
  const shared = (await mounter.below(pods)).find((point) => inPod(point) === inPod(directory));
  if (shared === undefined) return mounter.device(device, directory, fsType, options);
  // A bind mount inherits the other pod's read-only flag unless it is given its own.
  return mounter.bind(shared, directory, [options.includes('ro') ? 'ro' : 'rw']);
}
