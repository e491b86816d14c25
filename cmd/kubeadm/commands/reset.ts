import { phaseList } from '../../../pkg/kubeadm/phases/phase.ts';
import { resetPhases } from '../../../pkg/kubeadm/reset/reset-phases.ts';
import type { KubeadmCommand } from '../command-line.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { runReset, runResetPhase } from '../../../pkg/kubeadm/commands/reset.ts';

const flags: readonly OptionName[] = [
  'cert-dir',
  'cleanup-tmp-dir',
  'config',
  'cri-socket',
  'dry-run',
  'force',
  'ignore-preflight-errors',
  'kubeconfig',
];

export const resetCommands: readonly KubeadmCommand[] = [
  {
    commandPath: ['reset'],
    description: 'Revert the changes that init or join made to this node.',
    details: `Phases:\n\n${phaseList(resetPhases)}`,
    argsMax: 0,
    flags: [...flags, 'skip-phases'],
    run: runReset,
  },
  {
    commandPath: ['reset', 'phase'],
    description: 'Run a single phase of reset.',
    details: `Phases:\n\n${phaseList(resetPhases)}`,
    usage: 'PHASE',
    argsMax: 1,
    flags,
    run: runResetPhase,
  },
];
