import type { NodeService } from '../contracts/topology.ts';

const header = '# Coxswain writes this file each time the node starts. To override it, run "systemctl edit".';

/** Quotes a word of a unit file, in which "%" would start a specifier. */
function quoteUnitWord(word: string): string {
  if (/^[\w=/.,:@+-]+$/.test(word)) return word;
  return `"${word.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('%', '%%')}"`;
}

/**
 * Returns the unit file of a service. For a service without a command, it returns a drop-in, which may be empty.
 * deploy/node/services/install.sh puts it on the node.
 */
export function serviceUnitText(service: NodeService): string {
  const { name, command, condition, environment = [], environmentScript } = service;
  const settings = environment.map((assignment) => `Environment=${quoteUnitWord(assignment)}\n`);
  if (environmentScript !== undefined) settings.push(`X-EnvironmentScript=${environmentScript}\n`);
  if (condition !== undefined) settings.push(`X-WaitForPath=${condition}\n`);
  if (command === undefined) return settings.length === 0 ? '' : `${header}\n[Service]\n${settings.join('')}`;
  const words = command.map((word) => quoteUnitWord(word.replaceAll('$', () => '$$')));
  return `${header}
[Unit]
Description=${name}
StartLimitIntervalSec=0

[Service]
ExecStart=${words.join(' ')}
KillMode=process
Restart=always
RestartSec=500ms
${settings.join('')}
[Install]
WantedBy=multi-user.target
`;
}
