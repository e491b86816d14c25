import { must } from '../../base/assert.ts';
import { writeRecord } from '../model/state/cluster-record.ts';
import { sandboxFiles, sandboxOf } from '../model/state/layout.ts';
import type { LocalCluster } from '../cluster.ts';
import { syncFiles } from '../drivers/namespaces/backend/sandbox-files.ts';

/** Makes a temporary cluster an ordinary one. Its owner and its reaper delete only a cluster whose record names them. */
export function keepCluster(cluster: LocalCluster): Promise<void> {
  return cluster.locked(async () => {
    const { owner, ...record } = must(cluster.record, 'a running cluster has a record');
    if (owner === undefined) return;
    await writeRecord(cluster.stateDirectory, record);
    // Nothing else has been synced so far.
    if (sandboxFiles.nodeList.existsIn(sandboxOf(cluster.stateDirectory))) await syncFiles(cluster.stateDirectory);
  });
}
