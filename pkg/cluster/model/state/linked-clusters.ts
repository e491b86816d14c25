import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { allClusters } from '../contracts/internal-server.ts';
import { stateFiles } from './layout.ts';

/** Returns the user's clusters whose API servers the pods of a cluster may reach now. They always reach their own. */
export async function listLinkedClusters(
  stateDirectory: string,
  clustersDirectory: string,
): Promise<readonly string[]> {
  const links = stateFiles.record.readUnlessDamaged(stateDirectory)?.spec.links ?? [];
  const clusters = await readdir(clustersDirectory).catch(() => []);
  if (links.includes(allClusters)) return clusters;
  return clusters.filter((name) => links.includes(name) || path.join(clustersDirectory, name) === stateDirectory);
}
