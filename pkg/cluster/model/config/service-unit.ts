import { quoteCommand, quoteWord } from '../../../node/systemd/units/syntax.ts';
import type { NodeService } from '../contracts/topology.ts';

const header = '# Coxswain writes this file each time the node starts. To override it, run "systemctl edit".';

/**
 * Returns the unit file of a service. For a service without a command, it returns a drop-in, which may be empty.
 * pkg/node/systemd/units/install.ts puts it on the node.
 */
export function serviceUnitText(service: NodeService): string {
  const { name, command, condition, environment = [], environmentScript } = service;
  const settings = environment.map((assignment) => `Environment=${quoteWord(assignment)}\n`);
  if (environmentScript !== undefined) settings.push(`X-EnvironmentScript=${environmentScript}\n`);
  if (condition !== undefined) settings.push(`X-WaitForPath=${condition}\n`);
  if (command === undefined) return settings.length === 0 ? '' : `${header}\n[Service]\n${settings.join('')}`;
  return `${header}
[Unit]
Description=${name}
StartLimitIntervalSec=0

[Service]
ExecStart=${quoteCommand(command)}
KillMode=process
Restart=always
RestartSec=500ms
${settings.join('')}
[Install]
WantedBy=multi-user.target
`;
}
