import type { RunContext } from '../node/run-context.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';

export interface Findings {
  readonly warnings?: readonly string[];
  readonly errors?: readonly string[];
}

/** A preflight check. Its name is the one that --ignore-preflight-errors accepts. */
export interface Check {
  readonly name: string;
  readonly sendRequest: (context: Pick<RunContext, 'files' | 'host'>) => Promise<Findings> | Findings;
}

/** Names are case-insensitive. `all` ignores every check and cannot be combined with other names. */
export function ignoredChecks(...lists: readonly (readonly string[] | undefined)[]): ReadonlySet<string> {
  const names = new Set(lists.flatMap((list) => list ?? []).map((name) => name.toLowerCase()));
  if (names.has('all') && names.size > 1)
    throw new KubeadmError(
      'bad-input',
      `ignore-preflight-errors: Invalid value: "${[...names].sort().join(',')}": don't specify individual checks if 'all' is used`,
    );
  return names;
}

/** Runs every check, and throws one error that lists all failures. */
export async function runChecks(
  checks: readonly Check[],
  context: Pick<RunContext, 'files' | 'host' | 'warn'>,
  ignored: ReadonlySet<string>,
): Promise<void> {
  const found = await Promise.all(checks.map(async (check) => ({ check, findings: await check.sendRequest(context) })));
  const errors: string[] = [];
  for (const { check, findings } of found) {
    const { warnings = [], errors: wrong = [] } = findings;
    const isIgnored = ignored.has('all') || ignored.has(check.name.toLowerCase());
    for (const text of [...warnings, ...(isIgnored ? wrong : [])]) context.warn(`\t[WARNING ${check.name}]: ${text}`);
    if (!isIgnored) errors.push(...wrong.map((text) => `\t[ERROR ${check.name}]: ${text}\n`));
  }
  if (errors.length === 0) return;
  const before = errors.some((text) => /already exists|is not empty/.test(text))
    ? '[preflight] The existing files may be from a cluster that this node belonged to: run "kubeadm reset" to remove them\n'
    : '';
  throw new KubeadmError(
    'preflight',
    `[preflight] Some fatal errors occurred:\n${errors.join('')}${before}[preflight] If you know what you are doing, you can make a check non-fatal with \`--ignore-preflight-errors=...\``,
  );
}
