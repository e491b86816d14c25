/** The shell's side of `coxswain docker-env`. A variable without a value is unset. */
import path from 'node:path';
import { shellQuote } from '../../pkg/base/shell/quote.ts';
import { BuildCache, cacheParts } from '../../pkg/cluster/builder/build-cache.ts';
import { deactivatingVariables, savedVariable } from '../../pkg/cluster/host/docker-env-variables.ts';
import type { Environment } from '../../pkg/cluster/host/host-user.ts';

export const envShells = ['bash', 'zsh', 'sh', 'fish', 'none'] as const;

/** Returns the changes that undo those of `coxswain docker-env`. They need no cluster, which may be gone. */
export function restoringVariables(env: Environment): Environment {
  if (env[savedVariable] === undefined) {
    return {};
  }
  const clientDirectory = new BuildCache('/').pathOf(cacheParts.bin);
  const directories = env['PATH']?.split(path.delimiter).filter((directory) => !directory.endsWith(clientDirectory));
  const PATH = directories?.join(path.delimiter);
  return { ...deactivatingVariables(env), ...(PATH !== env['PATH'] && { PATH }) };
}

/** Returns the command that sets or unsets a variable. */
export function assignment(shell: (typeof envShells)[number], name: string, value: string | undefined): string {
  if (shell === 'none') {
    return `${name}=${value ?? ''}`;
  }
  if (shell === 'fish') {
    return value === undefined ? `set -e ${name};` : `set -gx ${name} '${value.replace(/['\\]/g, '\\$&')}';`;
  }
  // Without quotes around it, eval gets all commands on one line.
  return value === undefined ? `unset ${name};` : `export ${name}=${shellQuote(value)};`;
}
