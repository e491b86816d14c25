import { chownSync } from 'node:fs';
import { advice, coxswain } from '../../pkg/base/advice.ts';
import { type ClusterSpec, ignoredSettings } from '../../pkg/cluster-model/settings/cluster-spec.ts';
import { privilegedPortsFix } from '../../pkg/cluster/host-ports.ts';
import type { RunningCluster } from '../../pkg/cluster/cluster.ts';
import { invokingUser } from '../../pkg/host/host-user.ts';
import { protectStateDirectory } from '../../pkg/host/private-state.ts';
import { mountOwnersNotice } from '../../pkg/cluster/operations/mount-owners.ts';
import { notices } from '../../pkg/cluster/operations/print-status.ts';
import type { Reports, Session } from './session.ts';
import { driverTraits } from '../../pkg/cluster-model/contracts/driver-features.ts';
import { builtInCommand } from '../../pkg/host/built-in-kubectl.ts';
import { findExecutable } from '../../pkg/host/find-executable.ts';
import { shellArgument } from '../../pkg/base/shell/quote.ts';
import { hostWarnings, type DriverChoice } from '../../pkg/cluster/drivers/drivers.ts';
import { kubeconfigOf } from '../../pkg/cluster-model/state/layout.ts';

export function driverTitle(driver: DriverChoice['driver']): string {
  const { nodeKind, isSelfContained } = driverTraits[driver];
  return `${driver} (${nodeKind}${isSelfContained && process.getuid?.() !== 0 ? ', rootless' : ''})`;
}

/** The commands whose checks of the host have already said what the nodes lack. */
const warnedOfNodes = new WeakSet<Session>();

export function reportDriver(session: Session, choice: DriverChoice, request: ClusterSpec): void {
  const { driver, checks, skipped } = choice;
  for (const reason of skipped) session.print(`Skipping driver ${reason}`);
  session.print(`Using driver ${driverTitle(driver)}`);
  if (request.driver === undefined) ignoredSettings({ ...request, driver }).forEach(session.warn);
  hostWarnings(choice).forEach(session.warn);
  const warnings = checks.filter(({ status }) => status === 'warning');
  if (warnings.some(({ name }) => name === 'cgroups' || name === 'subordinate IDs')) warnedOfNodes.add(session);
}

/** Prints the limitations and the registry address of a cluster that has started. */
function reportNotices(session: Session, { nodes, spec, notice }: RunningCluster): void {
  if (!warnedOfNodes.has(session)) session.write(notices(nodes));
  if (notice !== undefined) session.warn(notice);
  const owners = mountOwnersNotice(spec);
  if (owners !== undefined) session.print(owners);
  const hasOwnSources = (spec.mirrors ?? []).length > 0 || spec.registryPort !== undefined;
  if (spec.offline)
    session.print(
      advice`The cluster is offline. Only nginx, busybox and images from ${coxswain('load', 'IMAGE')}${hasOwnSources ? ' or its own registry and mirrors' : ''} are available.\nTo pull from registries, run ${coxswain('start', '--offline=false')}.`,
    );
  if (spec.registryPort !== undefined) session.print(`Registry: localhost:${spec.registryPort}`);
}

/** Call this last. It prints even with --quiet: the user's script is about to fail without these ports. */
export async function reportPrivilegedPorts({ backend }: RunningCluster): Promise<void> {
  const fix = await privilegedPortsFix(backend);
  if (fix !== undefined) process.stderr.write(`${fix}\n`);
}

/** Under sudo, makes the invoking user the owner of a file, which only its owner can read. */
export function giveToUser(file: string): void {
  const { ids } = invokingUser(process.env);
  if (ids !== undefined) chownSync(file, ids.uid, ids.gid);
}

/** Under sudo, lets the invoking user read the kubeconfig of a state directory. */
export function giveKubeconfigToUser(stateDirectory: string): void {
  giveToUser(kubeconfigOf(stateDirectory));
  protectStateDirectory(stateDirectory);
}

export const namedReports: Reports = {
  running(session, cluster, name) {
    reportNotices(session, cluster);
    const seconds = session.host().progress.totalSeconds.toFixed(1);
    session.print(`The cluster${name === undefined ? '' : ` "${name}"`} is ready (${seconds} s).`);
  },
  upgraded: (seconds, version) =>
    version === undefined
      ? `Upgraded the cluster (${seconds} s).`
      : `The cluster runs Kubernetes ${version} (${seconds} s).`,
  restoreCommand: (file) => `coxswain create NAME --from ${shellArgument(file)}`,
};

/** Scripts parse these lines, so do not reword them. */
export const directoryReports: Reports = {
  running(session, cluster) {
    const { progress, bundle } = session.host();
    const kubeconfig = kubeconfigOf(cluster.stateDirectory);
    giveKubeconfigToUser(cluster.stateDirectory);
    reportNotices(session, cluster);
    const builtIn = builtInCommand(bundle, ['kubectl']).map(shellArgument).join(' ');
    const kubectl = findExecutable('kubectl') === undefined ? builtIn : 'kubectl';
    session.print(
      `up in ${progress.totalSeconds.toFixed(1)} s; try: export KUBECONFIG=${shellArgument(kubeconfig)}; ${kubectl} get pods -A`,
    );
  },
  upgraded: (seconds) => `upgraded in ${seconds} s`,
  restoreCommand: (file) => `coxswain cluster up --from ${shellArgument(file)}`,
};
