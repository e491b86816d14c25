/** Upstream's file `userns` in a pod's directory has the IDs of the pod's user namespace. */
import path from 'node:path';
import { readStateFile } from './state-file.ts';

export interface Mapping {
  readonly hostId: number;
  readonly containerId: number;
  readonly length: number;
}

export interface Mappings {
  readonly uidMappings: readonly Mapping[];
  readonly gidMappings: readonly Mapping[];
}

export function mappingsPath(podDirectory: string): string {
  return path.join(podDirectory, 'userns');
}

export async function readMappings(podDirectory: string): Promise<Mappings | undefined> {
  return (await readStateFile(mappingsPath(podDirectory))) as Mappings | undefined;
}

/** Returns the node's ID for the pod's root user, if the pod has a user namespace. */
export async function readRootId(podDirectory: string): Promise<number | undefined> {
  return (await readMappings(podDirectory))?.uidMappings[0]?.hostId;
}
