import type { KubeadmCommand } from '../command-line.ts';
import { version } from '../../../pkg/kubeadm/commands/version.ts';

export const versionCommand: KubeadmCommand = {
  commandPath: ['version'],
  description: 'Print the version of kubeadm.',
  argsMax: 0,
  flags: ['output'],
  run: version,
};
