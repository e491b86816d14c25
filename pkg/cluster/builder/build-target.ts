import { advice, coxswain } from '../../base/advice.ts';
import { ClusterError, notRunningError } from '../model/contracts/cluster-error.ts';
import type { Progress } from '../model/contracts/progress.ts';
import { readRegistryConfig } from '../network/uplink/registry-config.ts';
import type { Environment } from '../host/host-user.ts';
import type { Installation } from '../host/package-directory.ts';
import { sandboxPid } from '../host/sandbox-process.ts';
import type { RegistryConfig } from '../model/state/formats.ts';
import { sandboxOf } from '../model/state/layout.ts';

/** A running cluster of the namespaces driver, and the command that uses it. */
export interface BuildTarget extends Installation {
  readonly stateDirectory: string;
  readonly env: Environment;
  /** Also gets the output of a build. */
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
}

export interface RunningSandbox {
  readonly pid: number;
  readonly config: RegistryConfig & { readonly key: string };
}

/** Throws unless the cluster is running, and belongs to this user. */
export function requireSandbox(stateDirectory: string): RunningSandbox {
  const root = sandboxOf(stateDirectory);
  const pid = sandboxPid(root);
  if (pid === undefined) {
    throw notRunningError();
  }
  const config = readRegistryConfig(root);
  if (config?.key === undefined) {
    const problem = 'the cluster was started by another user';
    throw new ClusterError(
      'not-up',
      problem,
      advice`as the user who created it, run ${coxswain('stop')} and ${coxswain('start')}`,
    );
  }
  return { pid, config: { ...config, key: config.key } };
}
