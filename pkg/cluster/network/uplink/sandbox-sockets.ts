/** Opens sockets on a sandbox's network, from the host or from inside. */
import { mustRun } from '../../host/run-command.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { type OpenPorts, openPortsThrough } from '../forwarding/forward-listen.ts';
import { openPorts } from '../forwarding/open-ports.ts';
import { runInSandboxNetwork } from './uplink-firewall.ts';

export interface SandboxSockets {
  /** Gives the sandbox an address. Nodes reach it through their default route. */
  addAddress(address: string): Promise<void>;
  removeAddress(address: string): Promise<void>;
  readonly open: OpenPorts;
}

function sandboxSockets(
  ip: (args: readonly string[]) => Promise<unknown>,
  open: SandboxSockets['open'],
): SandboxSockets {
  return {
    addAddress: async (address) => void (await ip(['addr', 'replace', `${address}/32`, 'dev', 'lo'])),
    removeAddress: async (address) => void (await ip(['addr', 'del', `${address}/32`, 'dev', 'lo'])),
    open,
  };
}

/** For a process on the host's network. `sandbox` is the sandbox's PID 1. */
export function socketsFromHost(root: string, sandbox: number): SandboxSockets {
  return sandboxSockets(
    (args) => runInSandboxNetwork(root, sandbox, ['ip', ...args], ''),
    (requests) => openPortsThrough(toolboxFor(root).nsenter([`--net=/proc/${sandbox}/ns/net`, '--']), requests),
  );
}

export function socketsInSandbox(): SandboxSockets {
  return sandboxSockets((args) => mustRun('ip', args), openPorts);
}
