/** Supports a sandbox that release 2.1.0 or older has started, and that is still running. */
import { existsSync } from 'node:fs';
import { sandboxPid, scriptsOfInit } from '../../host/sandbox-process.ts';
import { scriptCommand } from '../../host/shell-script.ts';

/** A sandbox that release 1.36.0 started uses the host's tools instead of a root filesystem. */
export function usesHostTools(root: string): boolean {
  const pid = sandboxPid(root);
  return pid !== undefined && !existsSync(`/proc/${pid}/root/.host`);
}

/**
 * A node that release 2.1.0 or older booted has a mount of that installation, and its services name scripts in it.
 * Returns a command for such a node, which links those names to `scripts` if a package manager has emptied the mount.
 */
export function relinkScriptsCommand(pids: readonly number[], scripts: string): readonly string[] | undefined {
  const former = scriptsOfInit(`/proc/${pids.join('/root/proc/')}`);
  if (former === undefined || former === scripts) return undefined;
  return scriptCommand('relink-scripts.sh', [former, scripts]);
}
