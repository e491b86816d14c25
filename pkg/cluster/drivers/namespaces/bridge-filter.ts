import { existsSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../../base/errors.ts';
import { runCommand } from '../../host/run-command.ts';
import { allPids, listDirectory, readValue } from '../../host/proc.ts';
import { standardPath, type Toolbox } from '../../host/toolbox.ts';

// The kernel module br_netfilter passes bridged pod traffic through iptables. Loading it also turns filtering on in the
// host's own network namespace, where the rules of Docker or a firewall would then apply to bridged virtual machines.

export interface BridgeFilterHost {
  /** Exists while the module is loaded because of a cluster. Contains "loading" until the host's filtering is off. */
  readonly marker: string;
  /** The module's sysctl directory. */
  readonly sysctls: string;
  /** Runs `modprobe` or `rmmod` for the module, and returns whether it succeeded. */
  run(command: 'modprobe' | 'rmmod'): Promise<boolean>;
  /** Whether another network namespace, such as that of another cluster, has a bridge. */
  hasOtherBridges(): Promise<boolean>;
}

/** Returns one path for each network namespace other than this process's. */
function otherNetworkNamespaces(): readonly string[] {
  const namespaces = new Map<string, string>();
  // A process may have exited meanwhile.
  for (const file of allPids().map((pid) => `/proc/${pid}/ns/net`))
    attempt(() => namespaces.set(readlinkSync(file), file));
  namespaces.delete(readlinkSync('/proc/self/ns/net'));
  return [...namespaces.values()];
}

export function bridgeFilterHost(toolbox: Toolbox): BridgeFilterHost {
  return {
    marker: '/run/coxswain-br-netfilter',
    sysctls: '/proc/sys/net/bridge',
    run: (command) =>
      runCommand(command, ['br_netfilter'], { env: { PATH: `${standardPath}:${process.env['PATH']}` } }).then(
        ({ code }) => code === 0,
        () => false,
      ),
    async hasOtherBridges() {
      for (const namespace of otherNetworkNamespaces()) {
        const list = ['nsenter', `--net=${namespace}`, 'ip', '-o', 'link', 'show', 'type', 'bridge'];
        if ((await toolbox.run(list)).stdout !== '') return true;
      }
      return false;
    },
  };
}

function filterSysctls({ sysctls }: BridgeFilterHost): readonly string[] {
  return listDirectory(sysctls)
    .filter((name) => name.startsWith('bridge-nf-call-'))
    .map((name) => path.join(sysctls, name));
}

/** Loads the module if needed, without changing how the host's own bridges behave. Nodes also work without it. */
export async function loadBridgeFilter(host: BridgeFilterHost): Promise<void> {
  if (existsSync(host.sysctls) && readValue(host.marker) !== 'loading') return;
  writeFileSync(host.marker, 'loading\n');
  if (!(await host.run('modprobe'))) return rmSync(host.marker, { force: true });
  for (const file of filterSysctls(host)) writeFileSync(file, '0');
  writeFileSync(host.marker, '\n');
}

/** Unloads the module if a cluster loaded it and nothing else needs it. */
export async function unloadBridgeFilter(host: BridgeFilterHost): Promise<void> {
  if (!existsSync(host.marker) || (await host.hasOtherBridges())) return;
  // Filtering is on if another program has come to need it, or if loading was interrupted.
  const isFiltering = filterSysctls(host).some((file) => readValue(file) === '1');
  if (!isFiltering || readValue(host.marker) === 'loading') await host.run('rmmod');
  rmSync(host.marker, { force: true });
}
