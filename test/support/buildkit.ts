import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { BuildCache, cacheParts } from '../../pkg/cluster/builder/build-cache.ts';
import { buildKitVersion, installBuildKit } from '../../pkg/cluster/builder/install-buildkit.ts';
import { mustRun } from '../../pkg/cluster/host/run-command.ts';
import { withClusterLock } from '../../pkg/cluster/model/state/cluster-lock.ts';
import { isIntact } from '../../pkg/cluster/model/state/tree-contents.ts';

const repository = path.resolve(import.meta.dirname, '../..');

/** Returns the directory with BuildKit, which is downloaded once for all tests. */
export async function fetchBuildKit(): Promise<string> {
  const deployDirectory = path.join(repository, 'deploy');
  const shared = path.join(repository, '.cache/buildkit');
  const programs = path.join(shared, buildKitVersion(deployDirectory));
  const install = async (): Promise<void> => {
    if (await isIntact(programs)) {
      return;
    }
    const cache = mkdtempSync(path.join(shared, 'work-'));
    await installBuildKit(programs, { cache, deployDirectory, progress: () => undefined });
    rmSync(cache, { recursive: true });
  };
  await withClusterLock(shared, () => undefined, install);
  return programs;
}

/** Gives a cluster its BuildKit, for tests without a network. */
export async function provideBuildKit(stateDirectory: string): Promise<void> {
  const target = new BuildCache(stateDirectory).pathOf(cacheParts.programs);
  mkdirSync(target, { recursive: true });
  await mustRun('cp', ['-a', await fetchBuildKit(), target]);
}

/** Removes the number and the time that BuildKit puts before each line that a step prints. */
export function withoutStepPrefixes(output: string): string {
  return output.replace(/^#\d+ \d+\.\d+ /gm, '');
}
