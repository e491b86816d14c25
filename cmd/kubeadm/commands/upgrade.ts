import { phaseList } from '../../../pkg/kubeadm/phases/phase.ts';
import { upgradeApplyPhases, upgradeNodePhases } from '../../../pkg/kubeadm/upgrade/upgrade-phases.ts';
import type { KubeadmCommand } from '../command-line.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { runUpgrade, runUpgradePhase, plan, diff } from '../../../pkg/kubeadm/commands/upgrade.ts';

const source: readonly OptionName[] = ['config', 'ignore-preflight-errors', 'kubeconfig'];
const changes: readonly OptionName[] = [...source, 'certificate-renewal', 'dry-run', 'etcd-upgrade', 'patches'];
const prereleases: readonly OptionName[] = [
  'allow-experimental-upgrades',
  'allow-release-candidate-upgrades',
  'print-config',
];

export const upgradeCommands: readonly KubeadmCommand[] = [
  {
    commandPath: ['upgrade', 'plan'],
    description: 'Show the current component versions and the versions after an upgrade.',
    usage: '[VERSION]',
    argsMax: 1,
    flags: [...source, ...prereleases, 'allow-missing-template-keys', 'etcd-upgrade', 'output', 'show-managed-fields'],
    run: plan,
  },
  {
    commandPath: ['upgrade', 'diff'],
    description: 'Show how an upgrade would change the static pod manifests on this node.',
    usage: '[VERSION]',
    argsMax: 1,
    flags: ['config', 'context-lines', 'kubeconfig', 'patches'],
    run: diff,
  },
  {
    commandPath: ['upgrade', 'apply'],
    description: 'Upgrade the first control plane node and the cluster-wide configuration.',
    details: `Phases:\n\n${phaseList(upgradeApplyPhases)}`,
    usage: '[VERSION]',
    argsMax: 1,
    flags: [...changes, ...prereleases, 'force', 'skip-phases', 'yes'],
    run: (invocation) => runUpgrade('apply', upgradeApplyPhases, invocation),
  },
  {
    commandPath: ['upgrade', 'apply', 'phase'],
    description: 'Run a single phase of upgrade apply.',
    details: `Phases:\n\n${phaseList(upgradeApplyPhases)}`,
    usage: 'PHASE [SUBPHASE|all] [VERSION]',
    argsMax: 3,
    flags: [...changes, ...prereleases, 'force', 'yes'],
    run: (invocation) => runUpgradePhase('apply', upgradeApplyPhases, invocation),
  },
  {
    commandPath: ['upgrade', 'node'],
    description: 'Upgrade an additional control plane node or a worker node.',
    details: `Phases:\n\n${phaseList(upgradeNodePhases)}`,
    argsMax: 0,
    flags: [...changes, 'skip-phases'],
    run: (invocation) => runUpgrade('node', upgradeNodePhases, invocation),
  },
  {
    commandPath: ['upgrade', 'node', 'phase'],
    description: 'Run a single phase of upgrade node.',
    details: `Phases:\n\n${phaseList(upgradeNodePhases)}`,
    usage: 'PHASE [SUBPHASE|all] [VERSION]',
    argsMax: 3,
    flags: changes,
    run: (invocation) => runUpgradePhase('node', upgradeNodePhases, invocation),
  },
];
