import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { repository, stateDirectory } from './cluster.ts';

/** Runs `coxswain`, and returns its output and exit code. */
export function cluster(...words: readonly string[]): readonly [text: string, status: number | null] {
  const program = path.join(repository, 'dist/coxswain.cjs');
  const { stdout, stderr, status } = spawnSync(process.execPath, [program, ...words], { encoding: 'utf8' });
  return [stdout + stderr, status];
}

export function must(...words: readonly string[]): string {
  const [text, status] = cluster(...words);
  if (status !== 0) throw new Error(`"coxswain ${words.join(' ')}" exited with code ${status}: ${text}`);
  return text;
}

/** Creates a state directory with hard links to the shared cluster's images. */
export function withImages(directory: string): void {
  spawnSync('sh', ['-c', 'mkdir "$1" && cp -al "$0" "$1"', path.join(stateDirectory, 'cache'), directory]);
}

/** kubectl for the cluster in another state directory. */
export function kubectlOf(stateDirectory: string): (...args: readonly string[]) => Promise<string> {
  const env = { KUBECONFIG: path.join(stateDirectory, 'kubeconfig') };
  return async (...args) => {
    const { code, stdout, stderr } = await runCommand('kubectl', args, { env });
    if (code !== 0) throw new Error(stderr);
    return stdout;
  };
}
