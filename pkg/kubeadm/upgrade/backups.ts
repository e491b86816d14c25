import { sleep } from '../../base/clock.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { errorCode } from '../../base/errors.ts';
import { explain, KubeadmError } from '../config/kubeadm-error.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { waitFor } from '../connections/api.ts';
import type { EtcdPlan } from '../control-plane/etcd-plan.ts';
import { manifestFile } from '../control-plane/static-pods.ts';
import type { UpgradeContext } from './upgrade-context.ts';

const copyAttempts = 5;

/** Returns a new directory name, such as /etc/kubernetes/tmp/kubeadm-backup-etcd-2026-06-01-12-00-00. */
export function backupDirectory(name: string, { clock, files }: Pick<UpgradeContext, 'clock' | 'files'>): string {
  const dated = `${kubeadmPaths.temporary}/${name}-${new Date(clock.nowMs()).toISOString().slice(0, 19).replace(/[T:]/g, '-')}`;
  for (let count = 1; ; count++) {
    const directory = count === 1 ? dated : `${dated}.${count}`;
    if (!files.exists(directory)) return directory;
  }
}

export interface EtcdBackup {
  readonly plan: EtcdPlan;
  readonly dataDirectory: string;
  readonly directory: string;
}

/** Copies the data of this node's etcd members while they run. Returns undefined if there is none. */
export async function backUpEtcd(plan: EtcdPlan, context: UpgradeContext): Promise<EtcdBackup | undefined> {
  const { files, node, clock, printLine } = context;
  const dataDirectory = plan.data?.hostPath ?? node.cluster.etcd.local?.dataDir ?? kubeadmPaths.etcdData;
  if (!files.exists(dataDirectory)) return undefined;
  const directory = backupDirectory('kubeadm-backup-etcd', context);
  printLine(`[upgrade/staticpods] Backing up the etcd data in "${dataDirectory}" to "${directory}"`);
  for (let attempt = 1; ; attempt++)
    try {
      await files.copyDirectory(dataDirectory, directory);
      return { plan, dataDirectory, directory };
    } catch (cause) {
      await files.remove(directory);
      // etcd deletes old log segments after each snapshot.
      if (errorCode(cause) !== 'ENOENT' || attempt === copyAttempts)
        throw new KubeadmError('failed', `failed to back up etcd data to ${directory}: ${explain(cause)}`);
      await sleep(clock, 200);
    }
}

/** Stops etcd, restores its data, and starts it from `manifest`. The replaced data is kept beside the backup. */
export async function restoreEtcd(backup: EtcdBackup, manifest: string, context: UpgradeContext): Promise<void> {
  const { files, host, clock, printLine, timeouts } = context;
  const { plan, dataDirectory, directory } = backup;
  printLine(`[upgrade/etcd] Rolling back etcd data from "${directory}"`);
  const isStopped = async (): Promise<true | undefined> =>
    (await Promise.all(plan.members.map(({ peerPort }) => host.isPortFree(peerPort)))).every(Boolean) || undefined;
  await files.remove(manifestFile('etcd'));
  try {
    await waitFor('etcd to stop', isStopped, { timeoutMs: parseDurationMs(timeouts.upgradeManifests), clock });
    await files.copyDirectory(dataDirectory, `${directory}-replaced`);
    for (const name of await files.list(dataDirectory)) await files.remove(`${dataDirectory}/${name}`);
    await files.copyDirectory(directory, dataDirectory);
  } finally {
    await files.write(manifestFile('etcd'), manifest);
  }
}
