import type { KubeadmCommand } from '../command-line.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import {
  migrate,
  validate,
  listImages,
  pullImages,
  printInitDefaults,
  printJoinDefaults,
  printResetDefaults,
  printUpgradeDefaults,
} from '../../../pkg/kubeadm/commands/config.ts';

const source: readonly OptionName[] = [
  'config',
  'feature-gates',
  'image-repository',
  'kubeconfig',
  'kubernetes-version',
];

export const configCommands: readonly KubeadmCommand[] = [
  {
    commandPath: ['config', 'print', 'init-defaults'],
    description: 'Print the default configuration for init.',
    argsMax: 0,
    flags: ['component-configs', 'kubeconfig'],
    run: printInitDefaults,
  },
  {
    commandPath: ['config', 'print', 'join-defaults'],
    description: 'Print the default configuration for join.',
    argsMax: 0,
    flags: ['component-configs', 'kubeconfig'],
    run: printJoinDefaults,
  },
  {
    commandPath: ['config', 'print', 'reset-defaults'],
    description: 'Print the default configuration for reset.',
    argsMax: 0,
    flags: ['kubeconfig'],
    run: printResetDefaults,
  },
  {
    commandPath: ['config', 'print', 'upgrade-defaults'],
    description: 'Print the default configuration for upgrade.',
    argsMax: 0,
    flags: ['kubeconfig'],
    run: printUpgradeDefaults,
  },
  {
    commandPath: ['config', 'migrate'],
    description: 'Convert a configuration file to the latest API version.',
    argsMax: 0,
    flags: ['allow-experimental-api', 'kubeconfig', 'new-config', 'old-config'],
    run: migrate,
  },
  {
    commandPath: ['config', 'validate'],
    description: 'Validate a configuration file.',
    argsMax: 0,
    flags: ['allow-experimental-api', 'config', 'kubeconfig'],
    run: validate,
  },
  {
    commandPath: ['config', 'images', 'list'],
    description: 'List the images that kubeadm uses.',
    argsMax: 0,
    flags: [...source, 'allow-missing-template-keys', 'output', 'show-managed-fields'],
    run: listImages,
  },
  {
    commandPath: ['config', 'images', 'pull'],
    description: 'Pull the images that kubeadm uses.',
    argsMax: 0,
    flags: [...source, 'cri-socket'],
    run: pullImages,
  },
];
