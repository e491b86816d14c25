import { joinPhases } from '../../../pkg/kubeadm/join/join-phases.ts';
import { phaseList } from '../../../pkg/kubeadm/phases/phase.ts';
import type { KubeadmCommand } from '../command-line.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { runJoin, runJoinPhase } from '../../../pkg/kubeadm/commands/join.ts';

const flags: readonly OptionName[] = [
  'apiserver-advertise-address',
  'apiserver-bind-port',
  'certificate-key',
  'config',
  'control-plane',
  'cri-socket',
  'discovery-file',
  'discovery-token',
  'discovery-token-ca-cert-hash',
  'discovery-token-unsafe-skip-ca-verification',
  'dry-run',
  'ignore-preflight-errors',
  'node-ip',
  'node-name',
  'patches',
  'timeout',
  'tls-bootstrap-token',
  'token',
];

export const joinCommands: readonly KubeadmCommand[] = [
  {
    commandPath: ['join'],
    description: 'Join this node to an existing cluster.',
    details: `Phases:\n\n${phaseList(joinPhases)}`,
    usage: 'HOST:PORT',
    argsMax: 1,
    flags: [...flags, 'skip-phases'],
    run: runJoin,
  },
  {
    commandPath: ['join', 'phase'],
    description: 'Run a single phase of join, or a group of phases.',
    details: `Phases:\n\n${phaseList(joinPhases)}`,
    usage: 'PHASE [SUBPHASE|all] [HOST:PORT]',
    argsMax: 3,
    flags,
    run: runJoinPhase,
  },
];
