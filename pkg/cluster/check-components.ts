import { OptionError } from '../base/option-error.ts';
import type { ClusterSpec } from './model/settings/cluster-spec.ts';
import { builtInCommand } from './host/built-in-kubectl.ts';
import { mustRun } from './host/run-command.ts';

/** What `coxswain internal check-components` prints. */
export type ComponentCheckResult = { readonly warnings: readonly string[] } | { readonly error: string };

/** Validates feature gates and flags in a short-lived process that has the components' tables. Returns warnings. */
export async function checkComponentsInChild(spec: ClusterSpec, bundle: string): Promise<readonly string[]> {
  const [program, ...args] = builtInCommand(bundle, ['internal', 'check-components']);
  const result = JSON.parse(await mustRun(program, args, { input: JSON.stringify(spec) })) as ComponentCheckResult;
  if ('error' in result) throw new OptionError(result.error);
  return result.warnings;
}
