import { randomToken } from '../../../pkg/kubeadm/cluster/tokens.ts';
import type { KubeadmCommand } from '../command-line.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { random, printLine } from '../../../pkg/kubeadm/commands/environment.ts';
import { createTokens, listTokens, deleteTokens } from '../../../pkg/kubeadm/commands/token.ts';

const shared: readonly OptionName[] = ['dry-run', 'kubeconfig'];
const manyTokens = 1000;

export const tokenCommands: readonly KubeadmCommand[] = [
  {
    commandPath: ['token', 'create'],
    description: 'Create a bootstrap token.',
    usage: '[TOKEN]',
    argsMax: 1,
    flags: [...shared, 'certificate-key', 'config', 'description', 'groups', 'print-join-command', 'ttl', 'usages'],
    run: createTokens,
  },
  {
    commandPath: ['token', 'list'],
    description: 'List the bootstrap tokens in the cluster.',
    argsMax: 0,
    flags: [...shared, 'allow-missing-template-keys', 'output', 'show-managed-fields'],
    run: listTokens,
  },
  {
    commandPath: ['token', 'delete'],
    description: 'Delete bootstrap tokens, given their IDs or the full tokens.',
    usage: 'TOKEN ...',
    argsMax: manyTokens,
    flags: shared,
    run: deleteTokens,
  },
  {
    commandPath: ['token', 'generate'],
    description: 'Print a random bootstrap token without creating it in the cluster.',
    argsMax: 0,
    flags: shared,
    run: () => printLine(randomToken(random)),
  },
];
