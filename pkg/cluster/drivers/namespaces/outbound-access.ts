import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import path from 'node:path';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { writeStateFile } from './boot.ts';
import { addToSandboxCgroup } from '../../host/cgroups.ts';
import { readValue } from '../../host/proc.ts';
import { sandboxCgroup } from '../../host/sandbox-process.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { releaseHostMounts } from './release-mounts.ts';

/** The default Service, pod and node ranges. */
const defaultClusterRanges = ['10.96.0.0/12', '172.16.0.0/16', '192.168.1.0/24'];
/** slirp4netns maps the host's loopback interface into 10.0.2.0/24. */
const hostLoopbackRanges = ['10.0.2.0/24', '127.0.0.0/8', '0.0.0.0/8'];
/** Cloud metadata services, which hand out the host's credentials. */
const metadataRanges = ['169.254.0.0/16', '100.100.100.200/32', '168.63.129.16/32'];
const startTimeoutMs = 20_000;

function firewallRules(clusterRanges: readonly string[]): string {
  const rejected = [...defaultClusterRanges, ...clusterRanges, ...hostLoopbackRanges, ...metadataRanges];
  return `*nat
-A POSTROUTING -o uplink0 -j MASQUERADE
COMMIT
*filter
:COXSWAIN-UPLINK - [0:0]
-A FORWARD -o uplink0 -j COXSWAIN-UPLINK
-A OUTPUT -o uplink0 -j COXSWAIN-UPLINK
-A COXSWAIN-UPLINK -d 10.0.2.3/32 -p udp --dport 53 -j RETURN
-A COXSWAIN-UPLINK -d 10.0.2.3/32 -p tcp --dport 53 -j RETURN
-A COXSWAIN-UPLINK -d ${rejected.join(',')} -j REJECT
COMMIT
`;
}

/**
 * Gives the sandbox with the PID 1 `sandbox` outbound network access. TCP, UDP and ping leave through the sockets of
 * slirp4netns, and 10.0.2.3 forwards to the host's resolvers. The host gets no address, route or firewall rule.
 * Packets for `clusterRanges` never leave.
 */
export async function startOutboundAccess(
  root: string,
  sandbox: number,
  clusterRanges: readonly string[],
): Promise<void> {
  const toolbox = toolboxFor(root);
  // The rules come first, so that no packet leaves without them.
  const restore = (name: string): Promise<string> =>
    toolbox.mustRun(['nsenter', '-t', `${sandbox}`, '-n', '-m', name, '-w'], { input: firewallRules(clusterRanges) });
  await restore('iptables-nft-restore').catch(() => restore('iptables-legacy-restore'));
  const flags = ['--configure', '--mtu=1500', '--disable-host-loopback', '--ready-fd=3'];
  const [program, ...args] = toolbox.command(['slirp4netns', ...flags, `${sandbox}`, 'uplink0']);
  const logFile = path.join(root, 'uplink.log');
  const log = openSync(logFile, 'w');
  const child = spawn(program, args, { detached: true, stdio: ['ignore', log, log, 'pipe'] });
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
      await writeStateFile(path.join(root, 'uplink.pid'), `${child.pid}\n`);
    }
    if (!(await isReady))
      throw new ClusterError(
        'boot-failed',
        `slirp4netns did not start: ${readValue(logFile)}`,
        'to run the cluster without outbound access, use --offline',
      );
    child.unref();
    if (child.pid !== undefined) await releaseHostMounts(root, child.pid, []);
  } catch (err) {
    child.kill();
    throw err;
  } finally {
    clearTimeout(timer);
    readyPipe?.destroy();
  }
}
