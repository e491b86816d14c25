import { chownSync, existsSync } from 'node:fs';
import { advice, coxswain } from '../../pkg/base/advice.ts';
import { privilegedPortsFix } from '../../pkg/cluster/host-ports.ts';
import type { RunningCluster } from '../../pkg/cluster/cluster.ts';
import { invokingUser } from '../../pkg/cluster/host/host-user.ts';
import { protectStateDirectory } from '../../pkg/cluster/host/private-state.ts';
import { mountOwnersNotice } from '../../pkg/cluster/operations/mount-owners.ts';
import { notices, dashboardLine } from '../../pkg/cluster/operations/print-status.ts';
import type { Session } from './session.ts';
import { findExecutable } from '../../pkg/cluster/host/find-executable.ts';
import { shellArgument } from '../../pkg/base/shell/quote.ts';
import { kubeconfigOf } from '../../pkg/cluster/model/state/layout.ts';
import type { CreatedCluster, CreateRequest } from '../../pkg/cluster/create.ts';
import type { ClusterLocation } from '../../pkg/cluster/directories.ts';
import { contextNames } from '../../pkg/cluster/contexts/cluster-context.ts';
import { subordinateIdsCheck, tunCheck } from '../../pkg/cluster/host/namespace-checks.ts';
import { setVariable } from '../../pkg/base/shell/set-variable.ts';
import { WorkloadsNotReadyError } from '../../pkg/cluster/readiness/wait-for-pods.ts';
import { tunnelWarning, updateTunnel } from '../../pkg/cluster/network/tunnel/tunnel.ts';

type StartedCluster = RunningCluster & Partial<Pick<CreatedCluster, 'choice'>>;

/** Whether one of these checks of the host has already said what the cluster lacks. */
function hasWarned({ choice }: StartedCluster, ...names: readonly string[]): boolean {
  return choice?.checks.some(({ name, status }) => status === 'warning' && names.includes(name)) === true;
}

/** Prints the limitations and the registry address of a cluster that has started. */
function reportNotices(session: Session, cluster: StartedCluster): void {
  const { nodes, spec, notice } = cluster;
  if (!hasWarned(cluster, 'cgroups', subordinateIdsCheck)) session.write(notices(nodes));
  if (notice !== undefined && !hasWarned(cluster, tunCheck)) session.warn(notice);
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

/** Under sudo, lets the invoking user read the kubeconfig of a cluster that has no context. */
function giveKubeconfigToUser({ name, stateDirectory }: ClusterLocation): void {
  if (name !== undefined || !existsSync(kubeconfigOf(stateDirectory))) return;
  giveToUser(kubeconfigOf(stateDirectory));
  protectStateDirectory(stateDirectory);
}

export function reportReady(session: Session, { name }: ClusterLocation, cluster: StartedCluster): void {
  reportNotices(session, cluster);
  const seconds = session.host().progress.totalSeconds.toFixed(1);
  session.print(`The cluster${name === undefined ? '' : ` "${name}"`} is ready (${seconds} s).`);
}

function kubectlCommand(session: Session): string {
  if ((findExecutable('kubectl') ?? findExecutable('kubectl.exe')) !== undefined) return 'kubectl';
  return [...(session.program ?? ['coxswain']), 'kubectl'].map(shellArgument).join(' ');
}

/** Says how to reach a new cluster. */
export function reportAccess(session: Session, location: ClusterLocation, { kubeconfig }: CreateRequest): void {
  const kubectl = kubectlCommand(session);
  if (location.name === undefined && typeof kubeconfig !== 'string') {
    const variable = setVariable('KUBECONFIG', kubeconfigOf(location.stateDirectory));
    return session.print(`Try: ${variable}; ${kubectl} get nodes`);
  }
  const flag = typeof kubeconfig === 'string' ? ` --kubeconfig=${shellArgument(kubeconfig)}` : '';
  session.print(`The current context is ${contextNames(location).context}. Try: ${kubectl}${flag} get nodes`);
}

/** Starts a cluster with `start`, which Ctrl+C interrupts, and reports it. */
export async function starting<Started extends StartedCluster>(
  session: Session,
  location: ClusterLocation,
  start: () => Promise<Started>,
  reportMore?: (cluster: Started) => Promise<void>,
): Promise<void> {
  const cluster = await session.interruptibly(start).catch((err: unknown) => {
    if (err instanceof WorkloadsNotReadyError) giveKubeconfigToUser(location);
    throw err;
  });
  giveKubeconfigToUser(location);
  reportReady(session, location, cluster);
  const tunnelProblem = tunnelWarning(await updateTunnel(cluster.stateDirectory));
  if (tunnelProblem !== undefined) session.warn(tunnelProblem);
  await reportMore?.(cluster);
  session.print(dashboardLine(cluster.dashboardUrl, session.isPrivate));
  await reportPrivilegedPorts(cluster);
}
