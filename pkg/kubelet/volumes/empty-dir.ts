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
  /** It was set up completely for the same pod before: its owners and modes are what containers made of them. */
  readonly isSetUp: boolean;
}

/** Makes a folder that lives as long as the pod, on disk, in memory or in huge pages. Any user can write to it. */
export async function setUpEmptyDir(directory: string, inputs: EmptyDirInputs): Promise<void> {
  const { pod, source, facts, mounter, isSetUp } = inputs;
  const medium = source.medium ?? '';
  // Memory is gone after a restart of the machine, and a folder can be deleted by hand.
  const isThere = async (): Promise<boolean> =>
    medium === '' ? exists(directory) : (await mounter.below(directory)).includes(directory);
  if (isSetUp && (await isThere())) return;
  await mkdir(directory, { recursive: true });
  await chmod(directory, 0o777);
  if (medium !== '' && !(await mounter.below(directory)).includes(directory)) {
    if (medium === 'Memory') await mounter.tmpfs(directory, memoryVolumeBytes(pod, source, facts));
    else if (medium.startsWith('HugePages')) await mounter.hugePages(directory, pageBytes(pod, medium));
    else throw new KubeletError('unsupported', `emptyDir medium ${medium} is not supported by this kubelet`);
    await chmod(directory, 0o777);
  }
  await ownVolume(pod, directory);
}

/** A volume in memory is as large as the least of its own limit, the pod's memory limit and what the node can give. */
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

/** `HugePages-2Mi` names the size of the pages; `HugePages` means the only one that the pod asks for. */
export function pageBytes(pod: Pod, medium: string): number {
  const sizes = Object.keys(podRequests(pod))
    .filter((name) => name.startsWith(hugePages))
    .map((name) => name.slice(hugePages.length));
  const named = medium.slice('HugePages-'.length);
  if (named !== '' && !sizes.includes(named))
    throw new KubeletError('volume', `medium ${medium} needs a request for hugepages-${named} in the pod`);
  if (named === '' && sizes.length !== 1)
    throw new KubeletError(
      'volume',
      `medium HugePages needs requests for one size of huge pages in the pod, and it has ${sizes.length}`,
    );
  return Number(quantityToInteger(named === '' ? (sizes[0] as string) : named));
}
