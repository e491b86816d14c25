import { existsSync } from 'node:fs';
import type { ClusterSpec } from '../settings/cluster-spec.ts';
import { addOnsOfPhases } from '../settings/setting-types.ts';
import type { ClusterRecord } from './formats.ts';
import { sandboxFiles, sandboxOf, stateFiles } from './layout.ts';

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
  await stateFiles.record.write(stateDirectory, record);
}

/** Reconstructs the record of a cluster from release 1.36.0, which kept only its flags, and was offline by default. */
export function migratedRecord(stateDirectory: string): ClusterRecord | undefined {
  const root = sandboxOf(stateDirectory);
  if (!sandboxFiles.nodeList.existsIn(root)) return undefined;
  const flags = sandboxFiles.creationFlags.read(root) ?? [];
  const value = (name: string): string | undefined =>
    flags.find((flag) => flag.startsWith(`--${name}=`))?.split('=')[1];
  const spec: ClusterSpec = {
    driver: 'namespaces',
    allInOne: value('all-in-one') === 'true',
    disable: addOnsOfPhases(value('skip-phases')?.split(',') ?? []),
    podNetworkCidr: value('pod-network-cidr'),
    offline: !sandboxFiles.uplinkPid.existsIn(root),
  };
  return { version: 1, spec, isComplete: true };
}

/** Returns the driver whose files are in a state directory. It identifies a cluster whose record is lost. */
export function driverOfFiles(stateDirectory: string): ClusterSpec['driver'] {
  if (stateFiles.engine.existsIn(stateDirectory)) return 'docker';
  if (stateFiles.vms.existsIn(stateDirectory)) return 'vagrant';
  return existsSync(sandboxOf(stateDirectory)) ? 'namespaces' : undefined;
}
