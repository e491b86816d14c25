import { isStaticPod } from '../../api/pod.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { keepRunningLabel } from '../contracts/rollback-calls.ts';
import { noteWrittenPath } from '../contracts/written-paths.ts';
import { writableVolumes } from '../contracts/writable-volumes.ts';

/** Tells rollbacks of a volume that is a path of the node, unless the pod only reads it or is exempt from them. */
export async function noteNodePath(pod: Pod, volumeName: string, nodePath: string): Promise<void> {
  if (isStaticPod(pod) || pod.metadata.labels?.[keepRunningLabel] === 'true') return;
  if (writableVolumes(pod).some(({ name }) => name === volumeName)) await noteWrittenPath(nodePath);
}
