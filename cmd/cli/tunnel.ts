/** `coxswain tunnel`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { realpathSync } from 'node:fs';
import { advice, coxswain } from '../../pkg/base/advice.ts';
import { shellArgument } from '../../pkg/base/shell/quote.ts';
import { ClusterError } from '../../pkg/cluster/model/contracts/cluster-error.ts';
import { driverTraits, unsupportedError } from '../../pkg/cluster/model/contracts/driver-features.ts';
import { builtInCommand } from '../../pkg/cluster/host/built-in-kubectl.ts';
import { findExecutable } from '../../pkg/cluster/host/find-executable.ts';
import { exitCodeOf } from '../../pkg/cluster/host/run-command.ts';
import { isRoot } from '../../pkg/cluster/host/user-namespace.ts';
import type { LocalCluster } from '../../pkg/cluster/cluster.ts';
import { sudoUser } from '../../pkg/cluster/home-directories.ts';
import { Clusters } from '../../pkg/cluster/clusters.ts';
import { sandboxFiles, sandboxOf } from '../../pkg/cluster/model/state/layout.ts';
import { planTunnel } from '../../pkg/cluster/network/tunnel/tunnel-plan.ts';
import { checkTunnel, startTunnel, stopTunnel, updateTunnel } from '../../pkg/cluster/network/tunnel/tunnel.ts';
import type { CommandLine } from './command-line.ts';
import { givenCluster, selectCluster } from './select-cluster.ts';
import type { Session } from './session.ts';
import { environmentCluster, selectCluster as select } from '../../pkg/cluster/select.ts';
import { isPath } from '../../pkg/cluster/directories.ts';

/** `sudo coxswain tunnel` means a cluster of the user who ran it, unless root has one of its own. */
function clusterOfSudoUser(line: CommandLine, session: Session): LocalCluster | undefined {
  const user = sudoUser(process.env);
  if (user === undefined) return undefined;
  const ofRoot = session.clusters();
  const cluster = givenCluster(line, line.args[0]) ?? environmentCluster(ofRoot);
  const names = ofRoot.names();
  if (cluster === undefined ? names.length > 0 : isPath(cluster) || names.includes(cluster)) return undefined;
  const clusters = new Clusters({ ...ofRoot.host, env: { HOME: user.home } });
  return clusters.names().length === 0 ? undefined : clusters.open(select(clusters, { cluster }).stateDirectory);
}

/** Runs this command again as root. sudo resets the variables and the PATH by which the user finds the cluster. */
async function runWithSudo(stateDirectory: string, { bundle }: { readonly bundle: string }): Promise<void> {
  const command = builtInCommand(bundle, ['tunnel', `--state-dir=${stateDirectory}`]);
  if (findExecutable('sudo') === undefined) {
    const fix = `run this as root: ${command.map((word) => shellArgument(word)).join(' ')}`;
    throw new ClusterError('not-root', 'a tunnel needs root once, and this host has no sudo', fix);
  }
  const child = spawn('sudo', command, { stdio: 'inherit' });
  await once(child, 'exit');
  process.exitCode = exitCodeOf(child);
}

export async function tunnel(line: CommandLine, session: Session): Promise<void> {
  const cluster = clusterOfSudoUser(line, session) ?? selectCluster(line, session, line.args[0]).cluster;
  const { spec } = cluster;
  if (!driverTraits[spec.driver].isSelfContained) throw unsupportedError('tunnel', spec.driver, ['namespaces']);
  const [node] = sandboxFiles.nodeList.read(sandboxOf(cluster.stateDirectory)) ?? [];
  if (node === undefined)
    throw new ClusterError('not-up', 'the cluster has no nodes', advice`run ${coxswain('create')}`);
  const stateDirectory = realpathSync(cluster.stateDirectory);
  if (line.boolean('stop') === true) {
    await stopTunnel(stateDirectory);
    return session.print('Stopped the tunnel.');
  }
  const plan = planTunnel(stateDirectory, { ...spec, nodeNetwork: node.ip });
  if ((await updateTunnel(stateDirectory)).state !== 'running') {
    checkTunnel(plan);
    if (!isRoot()) return runWithSudo(stateDirectory, session.host());
    await startTunnel(plan, session.host().bundle);
  }
  session.print(`While the cluster runs, this host reaches its nodes and load balancers in ${plan.network}.`);
}
