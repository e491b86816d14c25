import { chownSync } from 'node:fs';
import path from 'node:path';
import { settingsOf } from '../../pkg/cluster/settings/cluster-spec.ts';
import type { DriverChoice } from '../../pkg/cluster/lifecycle/drivers.ts';
import type { RunningCluster } from '../../pkg/cluster/lifecycle/local-cluster.ts';
import { invokingUser } from '../../pkg/cluster/host/host-user.ts';
import { networkNotice } from '../../pkg/cluster/drivers/namespaces/sandbox-network.ts';
import { notices } from '../../pkg/cluster/operations/print-status.ts';
import type { Reports, Session } from './session.ts';
import { driverTraits } from '../../pkg/cluster/contracts/driver-features.ts';
import { builtInCommand } from '../../pkg/cluster/host/built-in-kubectl.ts';
import { findExecutable } from '../../pkg/cluster/host/find-executable.ts';
import { shellArgument } from '../../pkg/base/shell/quote.ts';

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
function reportNotices(session: Session, { nodes, spec, options }: RunningCluster): void {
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

export const namedReports: Reports = {
  running(session, cluster, name) {
    reportNotices(session, cluster);
    const seconds = cluster.options.progress.totalSeconds.toFixed(1);
    session.print(`The cluster${name === undefined ? '' : ` "${name}"`} is ready (${seconds} s).`);
  },
  dashboard: (url) => url,
  upgraded: (seconds, version) =>
    version === undefined
      ? `Upgraded the cluster (${seconds} s).`
      : `The cluster runs Kubernetes ${version} (${seconds} s).`,
  restoreCommand: (file) => `coxswain create NAME --from ${shellArgument(file)}`,
};

/** Scripts parse these lines, so do not reword them. */
export const directoryReports: Reports = {
  running(session, cluster) {
    const { stateDirectory, progress, bundle } = cluster.options;
    const kubeconfig = path.join(stateDirectory, 'kubeconfig');
    giveToUser(kubeconfig);
    reportNotices(session, cluster);
    const builtIn = builtInCommand(bundle, ['kubectl']).map(shellArgument).join(' ');
    const kubectl = findExecutable('kubectl') === undefined ? builtIn : 'kubectl';
    session.print(
      `up in ${progress.totalSeconds.toFixed(1)} s; try: export KUBECONFIG=${shellArgument(kubeconfig)}; ${kubectl} get pods -A`,
    );
  },
  dashboard: (url) => url ?? 'run "coxswain dashboard"',
  upgraded: (seconds) => `upgraded in ${seconds} s`,
  restoreCommand: (file) => `coxswain cluster up --from ${file}`,
};
