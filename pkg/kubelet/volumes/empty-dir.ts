import { chmod, mkdir } from 'node:fs/promises';
import { quantityToInteger } from '../../api/quantity.ts';
import { podRequests } from '../../api/resources.ts';
import type { EmptyDirVolumeSource, Pod } from '../../generated/types/core-v1.ts';
import { exists } from '../contracts/directory-entries.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import type { NodeFacts } from '../pod/downward.ts';
import { memoryBytes, podResources } from '../pod/resources.ts';
import type { Mounter } from './mounts.ts';
import { ownVolume } from './ownership.ts';

const hugePages = 'hugepages-';

export interface EmptyDirInputs {
  readonly pod: Pod;
  readonly source: EmptyDirVolumeSource;
  readonly facts: NodeFacts;
  readonly mounter: Mounter;
  /** Whether it was already set up for this pod. If so, its owners and modes are left as the containers set them. */
  readonly isSetUp: boolean;
}

/** Creates a world-writable directory with the pod's lifetime, on disk, in memory or in huge pages. */
export async function setUpEmptyDir(directory: string, inputs: EmptyDirInputs): Promise<void> {
  const { pod, source, facts, mounter, isSetUp } = inputs;
  const medium = source.medium ?? '';
  // tmpfs is lost on reboot, and a directory can be deleted manually.
  const isThere = async (): Promise<boolean> =>
    medium === '' ? exists(directory) : (await mounter.below(directory)).includes(directory);
  if (isSetUp && (await isThere())) return;
  await mkdir(directory, { recursive: true });
  if (medium !== '' && !(await mounter.below(directory)).includes(directory)) {
    if (medium === 'Memory') await mounter.tmpfs(directory, memoryVolumeBytes(pod, source, facts));
    else if (/^HugePages(-|$)/.test(medium)) await mounter.hugePages(directory, pageBytes(pod, medium));
    else throw new KubeletError('unsupported', `unknown storage medium ${JSON.stringify(medium)}`);
  }
  await chmod(directory, source.mode ?? (medium === 'Memory' ? 0o1777 : 0o777));
  await ownVolume(pod, directory);
}

/** A memory volume's size is the minimum of its own limit, the pod's memory limit and node allocatable. */
export function memoryVolumeBytes(
  pod: Pod,
  { sizeLimit }: EmptyDirVolumeSource,
  { allocatable }: Pick<NodeFacts, 'allocatable'>,
): number | undefined {
  const limits = [
    memoryBytes(allocatable),
    podResources(pod).memoryLimitBytes ?? 0,
    sizeLimit === undefined ? 0 : Number(quantityToInteger(String(sizeLimit))),
  ].filter((bytes) => bytes > 0);
  return limits.length === 0 ? undefined : Math.min(...limits);
}

/** `HugePages-2Mi` names the page size. `HugePages` means the only size that the pod requests. */
export function pageBytes(pod: Pod, medium: string): number {
  const sizes = Object.keys(podRequests(pod))
    .filter((name) => name.startsWith(hugePages))
    .map((name) => name.slice(hugePages.length));
  const bytesOf = (size: string): number => Number(quantityToInteger(size));
  const named = medium.slice('HugePages-'.length);
  const [bytes, other] = new Set(sizes.map(bytesOf).filter((each) => named === '' || each === bytesOf(named)));
  if (other !== undefined)
    throw new KubeletError('volume', `medium: ${medium} can't be used if container requests multiple huge page sizes`);
  if (bytes === undefined)
    throw new KubeletError(
      'volume',
      `medium ${medium}: hugePages storage requested, but there is no resource request for huge pages`,
    );
  return bytes;
}
