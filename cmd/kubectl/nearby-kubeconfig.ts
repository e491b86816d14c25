import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../pkg/base/errors.ts';
import { splitConnectionFlags } from '../../pkg/kubectl/connection-flags.ts';

/** A kubeconfig can run programs, so a file that came with a repository or from another user does not count. */
function isPrivateFile(file: string): boolean {
  const stats = attempt(() => statSync(file));
  return stats !== undefined && stats.uid === process.getuid?.() && (stats.mode & 0o077) === 0;
}

export interface Surroundings {
  readonly env: NodeJS.ProcessEnv;
  readonly home: string;
  readonly workingDirectory: string;
}

/**
 * Returns the kubeconfig in the nearest .coxswain directory, if the user has no other. kubectl would otherwise connect
 * to port 8080, which is the ingress of that cluster.
 */
export function nearbyKubeconfig(
  argv: readonly string[],
  { env, home, workingDirectory }: Surroundings,
): string | undefined {
  if (env['KUBECONFIG'] || env['KUBERNETES_SERVICE_HOST'] || existsSync(path.join(home, '.kube/config')))
    return undefined;
  const line = attempt(() => splitConnectionFlags(argv));
  if (line === undefined || line.connection.isSet('server') || line.rest[0] === 'config') return undefined;
  for (let directory = workingDirectory; directory !== path.dirname(directory); directory = path.dirname(directory)) {
    const file = path.join(directory, '.coxswain/kubeconfig');
    if (isPrivateFile(file)) return file;
  }
  return undefined;
}
