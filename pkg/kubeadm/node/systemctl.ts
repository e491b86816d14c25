import { existsSync } from 'node:fs';
import type { ShellResult } from '../../base/shell/persistent-shell.ts';
import { processContext, scriptsVariable } from '../../node/systemd/command.ts';
import { runSystemctl } from '../../node/systemd/systemctl/systemctl.ts';
import { servicesDirectory } from '../../node/systemd/units/service-state.ts';
import { runCommand } from './run-command.ts';

/** On a node of a local cluster, systemctl runs in this process, which saves three starts of Node.js for each node. */
export async function systemctl(args: readonly string[]): Promise<ShellResult> {
  const isLocalNode = process.env[scriptsVariable] !== undefined && existsSync(servicesDirectory);
  if (!isLocalNode) return runCommand('systemctl', args);
  let stdout = '';
  let stderr = '';
  const code = await runSystemctl(args, {
    ...processContext(),
    print: (line) => (stdout += `${line}\n`),
    printError: (line) => (stderr += `${line}\n`),
  });
  return { code, stdout, stderr };
}
