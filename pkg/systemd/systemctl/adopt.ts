/** Takes over the services of a running node that 2.4.0 or earlier booted. Their supervisors keep running. */
import { canAccess } from '../../base/files/can-access.ts';
import type { CommandContext } from '../command.ts';
import { enableOnce, generatedUnitPath, packagedFiles, provideUnit } from '../units/install.ts';
import { readSavedUnit, readUnit, saveUnit } from '../units/loaded-units.ts';
import { servicesDirectory, stateFile } from '../units/service-state.ts';
import { quoteCommand, quoteWord } from '../units/syntax.ts';
import { runJob } from './run-job.ts';

function formerUnitText(name: string, condition: string, command: readonly string[]): string {
  return `[Service]
Type=${name === 'containerd' ? 'notify' : 'simple'}
ExecStart=${quoteCommand(command)}
Restart=always
RestartSec=500ms
StartLimitInterval=0
KillMode=process
X-WaitForPath=${condition === '-' ? '' : condition}

[Install]
WantedBy=multi-user.target
`;
}

function formerDropInText([program = '', ...args]: readonly string[]): string {
  if (program.endsWith('/with-env.sh')) return `[Service]\nX-EnvironmentScript=${args[0]}\n`;
  if (!program.endsWith('/kubelet.sh') || args.length === 0) return '';
  return `[Service]\nEnvironment=${quoteWord(`KUBELET_ROOTLESS_ARGS=${args.join(' ')}`)}\n`;
}

/** The supervisors of 2.3.0 and earlier releases have recorded a command instead of a unit. */
async function convertCommand(context: CommandContext, name: string): Promise<void> {
  const { root, scripts } = context;
  const { output, hasSucceeded } = await runJob(context, name, 'print-former-command');
  if (!hasSucceeded) return;
  // The first two words are the supervisor and the log.
  const [condition = '-', ...command] = output.split('\0').slice(2, -1);
  // Without /run/programs, a node has no /usr/bin/kubelet, and its /usr may be the host's.
  if (root.exists('/run/programs') && packagedFiles(scripts, name).length > 0) {
    provideUnit(root, scripts, { name, text: formerDropInText(command) });
  } else {
    // An upgrade may have written a newer unit already.
    const file = generatedUnitPath(name);
    if (!root.exists(file)) root.write(file, formerUnitText(name, condition, command));
    enableOnce(root, name);
  }
  saveUnit(root, readUnit(root, name));
  root.remove(stateFile(name, 'command'));
}

export async function adoptFormerServices(context: CommandContext): Promise<void> {
  const { root } = context;
  if (!canAccess(servicesDirectory, 'write')) return;
  for (const name of root.list(servicesDirectory)) {
    if (root.exists(stateFile(name, 'command'))) {
      await convertCommand(context, name);
    } else if (root.exists(stateFile(name, 'unit')) && readSavedUnit(root, name) === undefined) {
      // Release 2.4.0 saved only the supervisor's settings.
      saveUnit(root, readUnit(root, name));
    }
  }
}
