/** Output that `coxswain cluster` shares with the commands for named clusters. */
import { chownSync } from 'node:fs';
import path from 'node:path';
import { settingsOf } from '../../pkg/cluster/settings/cluster-spec.ts';
import type { DriverChoice } from '../../pkg/cluster/lifecycle/drivers.ts';
import type { LocalCluster, RunningCluster } from '../../pkg/cluster/lifecycle/local-cluster.ts';
import { discardSave } from '../../pkg/cluster/lifecycle/snapshots.ts';
import { invokingUser } from '../../pkg/cluster/host/host-user.ts';
import { networkNotice } from '../../pkg/cluster/drivers/namespaces/sandbox-network.ts';
import { notices } from '../../pkg/cluster/operations/print-status.ts';
import { onInterruption } from './interruption.ts';
import type { Session } from './session.ts';
import { driverTraits } from '../../pkg/cluster/contracts/driver-features.ts';

export function driverTitle(driver: DriverChoice['driver']): string {
  const { nodeKind, isSelfContained } = driverTraits[driver];
  return `${driver} (${nodeKind}${isSelfContained && process.getuid?.() !== 0 ? ', rootless' : ''})`;
}

export function reportDriver(session: Session, { driver, checks, skipped }: DriverChoice): void {
  for (const reason of skipped) session.print(`Skipping driver ${reason}`);
  session.print(`Using driver ${driverTitle(driver)}`);
  for (const { name, status, detail } of checks)
    if (status === 'warning') session.warn(`${name}: ${detail} ("coxswain doctor" explains the fix)`);
}

/** Prints the limitations and the registry address of a cluster that has started. */
export function reportNotices(session: Session, { nodes, spec, options }: RunningCluster): void {
  session.write(notices(nodes));
  const notice = driverTraits[options.driver.name].isSelfContained ? networkNotice(options.stateDirectory) : undefined;
  if (notice !== undefined) session.warn(notice);
  if (settingsOf(spec, process.env).network.offline)
    session.print(
      'The cluster is offline. Only nginx, busybox and images from "coxswain load IMAGE" are available.\nTo pull from registries, run "coxswain start --offline=false".',
    );
  if (spec.registryPort !== undefined) session.print(`Registry: localhost:${spec.registryPort}`);
}

/** Under sudo, makes the invoking user the owner of a file, which only its owner can read. */
export function giveToUser(file: string): void {
  const { ids } = invokingUser(process.env);
  if (ids !== undefined) chownSync(file, ids.uid, ids.gid);
}

export async function saveAndReport(session: Session, cluster: LocalCluster, name: string): Promise<void> {
  const file = path.resolve(name);
  const { bytes, pausedMs } = await cluster.locked(() => {
    const release = onInterruption(() => {
      discardSave(cluster.stateDirectory, file);
      return undefined;
    });
    return cluster.save(file).finally(release);
  });
  giveToUser(file);
  session.print(
    `Saved ${name} (${(bytes / 2 ** 20).toFixed(1)} MB, cluster paused for ${pausedMs} ms). It contains the cluster's private keys.`,
  );
}

export async function stopAndReport(
  session: Session,
  cluster: LocalCluster,
  options: { readonly force: boolean },
): Promise<void> {
  const { isForced } = await cluster.stop(options);
  if (isForced) session.warn('the nodes were powered off without waiting for pods, which may have lost unsaved data');
  session.print('Stopped the cluster and kept its data. Run "coxswain start" to start it again.');
}
