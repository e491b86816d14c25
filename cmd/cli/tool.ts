/** `coxswain tool`. */
import { spawn } from 'node:child_process';
import { errorMessage } from '../../pkg/base/errors.ts';
import { waitForForegroundChild } from '../../pkg/base/foreground-child.ts';
import { OptionError } from '../../pkg/base/option-error.ts';
import { ClusterError, notRunningError } from '../../pkg/cluster/model/contracts/cluster-error.ts';
import { stateFiles } from '../../pkg/cluster/model/state/layout.ts';
import { toolEnvironment } from '../../pkg/cluster/operations/tool-environment.ts';
import type { CommandLine } from './command-line.ts';
import { selectCluster } from './select-cluster.ts';
import type { Session } from './session.ts';

export async function tool(line: CommandLine, session: Session): Promise<void> {
  const [program, ...args] = [...line.args, ...line.passed];
  if (program === undefined) throw new OptionError('specify a program, such as "helm list"');
  const { stateDirectory } = selectCluster(line, session);
  // Without a kubeconfig, most tools fall back to another cluster.
  if (!stateFiles.kubeconfig.existsIn(stateDirectory)) throw notRunningError();
  const child = spawn(program, args, { stdio: 'inherit', env: toolEnvironment(stateDirectory, process.env) });
  process.exitCode = await waitForForegroundChild(child).catch((cause: unknown) => {
    const problem = `cannot run ${program}: ${errorMessage(cause)}`;
    throw new ClusterError('missing-program', problem, `install ${program}, or add it to your PATH`, { cause });
  });
}
