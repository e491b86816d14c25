import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import type { ClusterObjects } from '../cluster/cluster-objects.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import type { NodeFacts } from '../pod/downward.ts';
import { readVolumeFile } from '../volumes/sub-path.ts';
import { containerVariables } from './container-variables.ts';

const envFileBytesMax = 1024 * 1024;

/**
 * Returns the environment of one container. Env files are read on each call, because an earlier container of the pod
 * writes them. `volumes` maps volume names to paths on the node. Rejects like `containerVariables`.
 */
export function containerEnvironment(
  pod: Pod,
  container: Container,
  { objects, version }: { readonly objects: ClusterObjects; readonly version: KubernetesVersion },
  facts: NodeFacts,
  volumes: ReadonlyMap<string, string>,
): Promise<ReadonlyMap<string, string>> {
  const readFile = async (volumeName: string, path: string): Promise<string | undefined> => {
    const volume = volumes.get(volumeName);
    if (volume === undefined) throw new KubeletError('configError', `no container mounts the volume "${volumeName}"`);
    return readVolumeFile(volume, path, envFileBytesMax);
  };
  return containerVariables(pod, container, objects, facts, { readFile, version });
}
