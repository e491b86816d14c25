/** Keeps the context of a cluster in the user's kubeconfig files. The caller holds the cluster's lock for a change. */
import { existsSync } from 'node:fs';
import { errorMessage } from '../../base/errors.ts';
import { hasSetting } from '../model/settings/cluster-spec.ts';
import { writeRecord } from '../model/state/cluster-record.ts';
import type { ClusterRecord, StoredRecord } from '../model/state/formats.ts';
import { readConnection } from '../host/connection.ts';
import type { Environment } from '../host/host-user.ts';
import { isKindCluster, readableRecord, type ClusterLocation } from '../directories.ts';
import { contextServer, isContextServer } from './context-server.ts';
import {
  entriesOf,
  entryNames,
  withContext,
  withoutContext,
  type ContextEntries,
  type EntryNames,
} from './kubeconfig-text.ts';
import { kubeconfigFiles, updateKubeconfig } from './user-kubeconfig.ts';

export function recordedServer(record: StoredRecord | undefined): string | undefined {
  if (record?.spec.apiPort === undefined || !hasSetting(record.spec, 'apiPort')) return undefined;
  return `https://127.0.0.1:${record.spec.apiPort}`;
}

/** The context of a cluster without a name is called after its directory. */
export function contextNames(location: ClusterLocation): EntryNames {
  return entryNames(location.name ?? location.stateDirectory, isKindCluster(location));
}

function contextEntries(location: ClusterLocation, server: string | undefined): ContextEntries {
  const { stateDirectory } = location;
  const chosen = server ?? contextServer(stateDirectory, readableRecord(location)?.spec ?? {});
  return entriesOf(readConnection(stateDirectory), contextNames(location), chosen);
}

/** Returns a kubeconfig that contains only this cluster. */
export function standaloneKubeconfig(location: ClusterLocation, server?: string): string {
  return withContext('', contextEntries(location, server), true);
}

export interface ContextUpdate {
  readonly files: readonly string[];
  /** Makes the context the current one. */
  readonly selects: boolean;
  readonly server?: string | undefined;
}

export async function addContext(
  location: ClusterLocation,
  record: ClusterRecord | undefined,
  { files, selects, server }: ContextUpdate,
  env: Environment,
): Promise<void> {
  if (files.length === 0 && location.name === undefined) return;
  const entries = contextEntries(location, server);
  // Record the files first, so that a deletion never misses a context.
  if (record !== undefined) {
    const kubeconfigs = [...new Set([...(record.kubeconfigs ?? []), ...files])];
    await writeRecord(location.stateDirectory, { ...record, kubeconfigs });
  }
  for (const file of files) await updateKubeconfig(file, (text) => withContext(text, entries, selects), env);
}

/** Removes the context from the files to which it was added, and from `otherFiles`. Returns warnings. */
export async function removeContext(
  location: ClusterLocation,
  otherFiles: readonly string[],
  env: Environment,
): Promise<readonly string[]> {
  const record = readableRecord(location);
  const userFiles = location.name !== undefined && record?.owner === undefined ? kubeconfigFiles(env) : [];
  const files = [...new Set([...(record?.kubeconfigs ?? []), ...userFiles, ...otherFiles])];
  const names = contextNames(location);
  const ownServer = recordedServer(record);
  const isOwn = (server: unknown): boolean =>
    ownServer === undefined || server === ownServer || isContextServer(server, record?.spec ?? {});
  const warnings: string[] = [];
  for (const file of files.filter((each) => existsSync(each))) {
    await updateKubeconfig(file, (text) => withoutContext(text, names, isOwn), env).catch((err: unknown) =>
      warnings.push(errorMessage(err)),
    );
  }
  return warnings;
}
