/** Starts and stops a cluster's tunnel, and tells its process about changes. Only the start needs root. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { advice, type Advice, coxswain } from '../../../base/advice.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { builtInCommand } from '../../host/built-in-kubectl.ts';
import { poll } from '../../host/poll.ts';
import { sandboxFiles, sandboxOf } from '../../model/state/layout.ts';
import { hasLink, requireUnusedNetwork } from './host-link.ts';
import { tunnelLinkOf, tunnelSocketOf, type TunnelPlan } from './tunnel-plan.ts';

const responseMsMax = 20_000;

/** `exited` means that the user has asked for a tunnel, but its process has gone, as after a reboot of the host. */
export type TunnelState =
  { readonly state: 'none' | 'exited' | 'running' } | { readonly state: 'failed'; readonly problem: string };

/** Returns the response of the tunnel's process, or undefined if there is no such process. */
async function askProcess(stateDirectory: string): Promise<string | undefined> {
  if (process.platform !== 'linux') return undefined;
  const socket = connect({ path: tunnelSocketOf(stateDirectory), signal: AbortSignal.timeout(responseMsMax) });
  try {
    await once(socket, 'connect');
  } catch {
    return undefined;
  }
  return text(socket).catch(() => 'its process does not respond');
}

/** Resolves when the tunnel has followed the cluster: it has a link if that runs, and has ended if that was deleted. */
export async function updateTunnel(stateDirectory: string): Promise<TunnelState> {
  const problem = await askProcess(stateDirectory);
  if (!sandboxFiles.tunnel.existsIn(sandboxOf(stateDirectory))) return { state: 'none' };
  if (problem === undefined) return { state: 'exited' };
  return problem === '' ? { state: 'running' } : { state: 'failed', problem };
}

/** Returns a warning if the user has asked for a tunnel that does not work. */
export function tunnelWarning(tunnel: TunnelState): Advice | undefined {
  if (tunnel.state === 'failed') return `the tunnel is down: ${tunnel.problem}`;
  if (tunnel.state !== 'exited') return undefined;
  return advice`the tunnel has exited; run ${coxswain('tunnel')} to start it again, or ${coxswain('tunnel', '--stop')}`;
}

/** Throws if the host cannot have the tunnel. It needs no root, so it can come before the prompt for a password. */
export function checkTunnel(plan: TunnelPlan): void {
  if (!hasLink(tunnelLinkOf(plan.stateDirectory))) requireUnusedNetwork(plan);
}

export async function stopTunnel(stateDirectory: string): Promise<void> {
  await sandboxFiles.tunnel.remove(sandboxOf(stateDirectory));
  await updateTunnel(stateDirectory);
}

/** Starts the tunnel's process unless it runs. Call it as root. It leaves nothing if it fails. */
export async function startTunnel(plan: TunnelPlan, bundle: string): Promise<void> {
  const { stateDirectory } = plan;
  await sandboxFiles.tunnel.write(sandboxOf(stateDirectory), `${tunnelLinkOf(stateDirectory)}\n`);
  const [program, ...args] = builtInCommand(bundle, ['internal', 'keep-tunnel', JSON.stringify(plan)]);
  // It exits at once if another one has the socket.
  const child = spawn(program, args, { detached: true, stdio: 'ignore', cwd: '/', env: {} });
  child.unref();
  const respond = async (): Promise<TunnelState | undefined> => {
    const hasExited = child.exitCode !== null;
    const tunnel = await updateTunnel(stateDirectory);
    return tunnel.state === 'exited' && !hasExited ? undefined : tunnel;
  };
  const tunnel = await poll(respond, responseMsMax, 50);
  if (tunnel?.state === 'running') return;
  await stopTunnel(stateDirectory);
  throw new ClusterError(
    'command-failed',
    `cannot start the tunnel: ${tunnel?.state === 'failed' ? tunnel.problem : 'its process has exited'}`,
    'check that the host has the commands ip and nsenter, and that root may create network interfaces',
  );
}
