import { provisionedBy } from '../../api/claim-directories.ts';
import { isStaticPod } from '../../api/pod.ts';
import type { PersistentVolume, Pod } from '../../generated/types/core-v1.ts';
import { remoteStorageUrl } from '../contracts/remote-storage.ts';
import { keepRunningLabel } from '../contracts/rollback-calls.ts';
import { writableVolumes } from '../contracts/writable-volumes.ts';
import { noteWrittenPath } from '../contracts/written-paths.ts';

/** Tells rollbacks where a volume's files are, unless the pod only reads them or is exempt from rollbacks. */
export async function noteWritableStorage(pod: Pod, volumeName: string, location: string | undefined): Promise<void> {
  if (location === undefined || isStaticPod(pod) || pod.metadata.labels?.[keepRunningLabel] === 'true') return;
  if (writableVolumes(pod).some(({ name }) => name === volumeName)) await noteWrittenPath(location);
}

/** Returns undefined for storage that a provisioner has created for one claim, because no later test can get it. */
export function lastingStorageUrl({ metadata, spec }: PersistentVolume): string | undefined {
  const isExempt = metadata.labels?.[keepRunningLabel] === 'true';
  const isProvisioned = metadata.annotations?.[provisionedBy] !== undefined;
  return isExempt || isProvisioned || spec.csi?.readOnly === true ? undefined : remoteStorageUrl(spec);
}
