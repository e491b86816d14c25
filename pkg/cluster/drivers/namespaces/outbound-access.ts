import { spawn } from 'node:child_process';
import { closeSync, constants, existsSync, openSync, realpathSync } from 'node:fs';
import { advice, setting } from '../../../base/advice.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { sandboxMtu } from '../../model/contracts/topology.ts';
import { writeStateFile } from './boot.ts';
import { addToSandboxCgroup } from '../../host/cgroups.ts';
import { lastingCommand } from '../../host/lingering.ts';
import { readValue } from '../../host/proc.ts';
import { sandboxCgroup } from '../../host/sandbox-process.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { releaseHostMounts } from './release-mounts.ts';
import {
  applyFirewall,
  firewallRules,
  runInSandboxNetwork,
  uplinkNetwork,
  type UplinkFirewall,
} from '../../network/uplink/uplink-firewall.ts';
import { sandboxFiles, sandboxLog } from '../../model/state/layout.ts';
import { inheritOnly } from '../../host/cluster-environment.ts';

const startTimeoutMs = 20_000;
const resolverFile = '/etc/resolv.conf';

/**
 * Sends all that nodes route through the sandbox to slirp4netns. Without this, a host whose own address is on the node
 * network, as with `make up` on a common LAN, would be looked for on the bridge.
 */
const uplinkRoutes = `route replace default via ${uplinkNetwork.gateway} table 100
rule add iif lab0 lookup 100 priority 100
`;

/**
 * Gives the sandbox with the PID 1 `sandbox` outbound network access. TCP, UDP and ping leave through the sockets of
 * slirp4netns, which also forwards DNS until the uplink process does. The host gets no address, route or firewall rule.
 */
export async function startOutboundAccess(root: string, sandbox: number, firewall: UplinkFirewall): Promise<void> {
  const toolbox = toolboxFor(root);
  // The rules come first, so that no packet leaves without them.
  await applyFirewall(root, sandbox, firewallRules(firewall));
  const flags = [
    '--configure',
    `--cidr=${uplinkNetwork.cidr}`,
    `--mtu=${sandboxMtu}`,
    '--disable-host-loopback',
    '--ready-fd=3',
  ];
  const [program, ...args] = lastingCommand(toolbox.command(['slirp4netns', ...flags, `${sandbox}`, 'uplink0']));
  const logFile = sandboxLog(root, 'uplink');
  // Every writer must append, because the log is emptied when it rotates.
  const log = openSync(logFile, constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC | constants.O_APPEND);
  const child = spawn(program, args, { detached: true, env: inheritOnly('PATH'), stdio: ['ignore', log, log, 'pipe'] });
  closeSync(log);
  const readyPipe = child.stdio[3];
  let timer: NodeJS.Timeout | undefined;
  const isReady = new Promise<boolean>((resolve) => {
    timer = setTimeout(() => resolve(false), startTimeoutMs);
    child.on('error', () => resolve(false)).on('exit', () => resolve(false));
    readyPipe?.once('data', () => resolve(true));
  });
  try {
    if (child.pid !== undefined) {
      addToSandboxCgroup(sandboxCgroup(root) ?? '', child.pid);
      await writeStateFile(sandboxFiles.uplinkPid.pathIn(root), `${child.pid}\n`);
    }
    if (!(await isReady))
      throw new ClusterError(
        'boot-failed',
        `slirp4netns did not start: ${readValue(logFile)}`,
        advice`to run the cluster without outbound access, use ${setting('offline')}`,
      );
    child.unref();
    // This fails if the rule exists from an earlier start, or if the kernel has no policy routing.
    await runInSandboxNetwork(root, sandbox, ['ip', '-batch', '-'], uplinkRoutes).catch(() => undefined);
    // In WSL 2, the file is a link into /mnt.
    const needed = existsSync(resolverFile) ? [realpathSync(resolverFile)] : [];
    if (child.pid !== undefined) await releaseHostMounts(root, child.pid, needed);
  } catch (err) {
    child.kill();
    throw err;
  } finally {
    clearTimeout(timer);
    readyPipe?.destroy();
  }
}
