import { existsSync } from 'node:fs';
import type { CompleteSpec } from '../settings/cluster-spec.ts';
import type { ClusterRecord } from './formats.ts';
import { sandboxFiles, sandboxOf, stateFiles } from './layout.ts';
import { setDisposable } from '../../../base/files/disposable-files.ts';

export function hasRecord(stateDirectory: string): boolean {
  return existsSync(stateFiles.record.pathIn(stateDirectory));
}

/** Whether a directory has a cluster, even one whose record is lost. */
export function hasCluster(stateDirectory: string): boolean {
  return hasRecord(stateDirectory) || existsSync(sandboxFiles.nodeList.pathIn(sandboxOf(stateDirectory)));
}

/** Writes the record, unless the directory holds the record of another driver's cluster. */
export async function writeRecord(stateDirectory: string, record: ClusterRecord): Promise<void> {
  const present = stateFiles.record.read(stateDirectory);
  if (present?.isComplete === true && present.spec.driver !== record.spec.driver) return;
  // After a power cut, the record still says that a temporary cluster can be deleted.
  setDisposable(stateDirectory, false);
  await stateFiles.record.write(stateDirectory, record);
  setDisposable(stateDirectory, record.owner !== undefined);
}

/** Returns the settings that a cluster starts with now. */
export function currentSpec(
  { spec, followsOfflineVariable }: ClusterRecord,
  isOfflineEnvironment: boolean,
): CompleteSpec {
  return followsOfflineVariable === true && isOfflineEnvironment ? { ...spec, offline: true } : spec;
}
