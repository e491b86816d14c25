import { existsSync } from 'node:fs';
import path from 'node:path';
import type { CommandOptions, CommandResult } from '../model/contracts/node.ts';
import { transientFiles } from '../model/state/layout.ts';
import { provideConnectionFile } from './connection.ts';
import { runCommand } from './run-command.ts';
import { nodejsCommand } from './own-nodejs.ts';

/** The script that runs the commands of an installation. start.cjs loads only the subcommand's code. */
export function mainScript(bundle: string): string {
  const start = path.join(bundle.replace(/\.cjs$/, ''), 'start.cjs');
  return existsSync(start) ? start : bundle;
}

/** The command line that runs `coxswain ARGS` of an installation. */
export function builtInCommand(bundle: string, args: readonly string[]): readonly [program: string, ...args: string[]] {
  return [...nodejsCommand(), mainScript(bundle), ...args];
}

export type Kubectl = (args: readonly string[], options?: Pick<CommandOptions, 'input'>) => Promise<CommandResult>;

/** Runs `coxswain kubectl` as the administrator of a cluster. The host may have no kubectl, or an old one. */
export function builtInKubectl(cluster: { readonly bundle: string; readonly stateDirectory: string }): Kubectl {
  // The discovery cache stays out of ~/.kube.
  const KUBECACHEDIR = transientFiles.kubectlCache.pathIn(cluster.stateDirectory);
  const env = {
    KUBECONFIG: provideConnectionFile(cluster.stateDirectory),
    KUBECACHEDIR,
    KUBERC: 'off',
    COXSWAIN_CLUSTER: undefined,
  };
  return (args, options = {}) => {
    const [program, ...words] = builtInCommand(cluster.bundle, ['kubectl', ...args]);
    return runCommand(program, words, { ...options, env });
  };
}
