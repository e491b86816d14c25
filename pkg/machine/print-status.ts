import { missingQuorum } from './control-planes.ts';
import type { ForwardedPort, Machine, MachineDriver } from './machine.ts';
import { kubectlEnvironment } from './own-folders.ts';
import { runCommand } from './run-command.ts';

function portLine({ service, servicePort, protocol, kind, port, wanted }: ForwardedPort): string {
  const taken = port === wanted ? '' : `  (${wanted} is taken on this machine)`;
  const scheme = protocol === 'UDP' ? 'udp' : servicePort === 443 ? 'https' : 'http';
  const url = port === undefined ? 'no free port' : `${scheme}://localhost:${port}`;
  return `${url.padEnd(26)} ${kind.padEnd(12)} ${service}:${servicePort}${taken}\n`;
}

/** A line for each machine that has something to say. */
export function notices(machines: readonly Machine[]): string {
  return machines.map(({ name, notice }) => (notice === undefined ? '' : `${name} ${notice}\n`)).join('');
}

/** What `make status` prints; false when no cluster is up. */
export async function printStatus(
  driver: MachineDriver,
  stateDirectory: string,
  write: (text: string) => void,
): Promise<boolean> {
  const machines = await driver.machines();
  if (machines.length === 0) {
    write(
      driver.isHalted === true
        ? 'the machines are off; "make up" boots them, with all that they hold\n'
        : 'no cluster is up; "make up" starts one\n',
    );
    return false;
  }
  for (const machine of machines)
    write(`${machine.name.padEnd(8)} ${machine.ip.padEnd(15)} ${machine.isUp ? 'on' : 'off'}\n`);
  write(notices(machines));
  const ports = driver.hostPorts?.() ?? [];
  if (driver.pageAddress !== undefined) write(`\nThe cluster in a browser: ${driver.pageAddress}\n`);
  if (ports.length > 0) write('\nAt 127.0.0.1 of this machine:\n');
  for (const row of ports) write(portLine(row));
  write(missingQuorum(machines));
  const env = kubectlEnvironment(stateDirectory);
  for (const args of [
    ['get', 'nodes', '-o', 'wide'],
    ['get', 'pods', '-A', '-o', 'wide'],
  ]) {
    const result = await runCommand('kubectl', [...args, '--request-timeout=10s'], { env });
    write(`\n$ kubectl ${args.join(' ')}\n${result.stdout}${result.stderr}`);
    if (result.code !== 0) return false;
  }
  return true;
}
