import { isAtLeast, unrecordedVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { builtInCommand } from '../host/built-in-kubectl.ts';
import { runCommand } from '../host/run-command.ts';
import { readManifest } from './open-cluster.ts';

/**
 * Throws if a snapshot would lose data with this Kubernetes version, before any node is created. A short-lived control
 * plane opens the file, so that the commands that manage clusters need not load the API server.
 */
export async function checkSavedVersion(file: string, version: KubernetesVersion, bundle: string): Promise<void> {
  const { kubernetesVersion: saved = unrecordedVersion } = await readManifest(file);
  if (isAtLeast(version, saved)) return;
  const flags = [`--state=${file}`, `--kubernetes-version=${version}`, '--controllers=', '--exit-with-parent'];
  const [program, ...args] = builtInCommand(bundle, ['control-plane', ...flags]);
  const { code, stderr } = await runCommand(program, args, { input: '' });
  if (code === 0) return;
  const lines = stderr
    .trim()
    .split('\n')
    .filter((line) => !line.startsWith('left out: '));
  throw new ClusterError(
    'bad-file',
    `${file}: ${lines.join('\n').replace(/^error: /, '')}`,
    `restore the file without --kubernetes-version, as Kubernetes ${saved}`,
  );
}
