import { initPhases } from '../../../pkg/kubeadm/init/init-phases.ts';
import { phaseList } from '../../../pkg/kubeadm/phases/phase.ts';
import type { KubeadmCommand } from '../command-line.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { runInit, runInitPhase } from '../../../pkg/kubeadm/commands/init.ts';

const flags: readonly OptionName[] = [
  'apiserver-advertise-address',
  'apiserver-bind-port',
  'apiserver-cert-extra-sans',
  'cert-dir',
  'certificate-key',
  'config',
  'control-plane-endpoint',
  'cri-socket',
  'dry-run',
  'feature-gates',
  'ignore-preflight-errors',
  'image-repository',
  'kubernetes-version',
  'node-name',
  'patches',
  'pod-network-cidr',
  'service-cidr',
  'service-dns-domain',
  'skip-certificate-key-print',
  'skip-token-print',
  'timeout',
  'token',
  'token-ttl',
  'upload-certs',
];

export const initCommands: readonly KubeadmCommand[] = [
  {
    commandPath: ['init'],
    description: 'Set up the first control plane node of a cluster.',
    details: `Phases:\n\n${phaseList(initPhases)}`,
    argsMax: 0,
    flags: [...flags, 'skip-phases'],
    run: runInit,
  },
  {
    commandPath: ['init', 'phase'],
    description: 'Run a single phase of init, or a group of phases.',
    details: `Phases:\n\n${phaseList(initPhases)}`,
    usage: 'PHASE [SUBPHASE|all]',
    argsMax: 3,
    flags: [
      ...flags,
      'apiserver-extra-args',
      'controller-manager-extra-args',
      'kubeconfig',
      'kubeconfig-dir',
      'print-manifest',
      'scheduler-extra-args',
    ],
    run: runInitPhase,
  },
];
