import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { BuildCache, cacheParts } from '../../pkg/cluster/builder/build-cache.ts';
import { buildahVersion, installBuildah } from '../../pkg/cluster/builder/install-buildah.ts';
import { mustRun } from '../../pkg/cluster/host/run-command.ts';
import { withClusterLock } from '../../pkg/cluster/state/cluster-lock.ts';
import { isIntact } from '../../pkg/cluster/state/tree-contents.ts';

const repository = path.resolve(__dirname, '../..');

/** Returns the directory with Buildah, which is downloaded once for all tests. */
export async function fetchBuildah(): Promise<string> {
  const deployDirectory = path.join(repository, 'deploy');
  const shared = path.join(repository, '.cache/buildah');
  const programs = path.join(shared, buildahVersion(deployDirectory));
  const install = async (): Promise<void> => {
    if (await isIntact(programs)) {
      return;
    }
    const cache = mkdtempSync(path.join(shared, 'work-'));
    await installBuildah(programs, { cache, deployDirectory, progress: () => undefined });
    rmSync(cache, { recursive: true });
  };
  await withClusterLock(shared, () => undefined, install);
  return programs;
}

/** Gives a cluster its Buildah, for tests without a network. */
export async function provideBuildah(stateDirectory: string): Promise<void> {
  const target = new BuildCache(stateDirectory).pathOf(cacheParts.programs);
  mkdirSync(target, { recursive: true });
  await mustRun('cp', ['-a', await fetchBuildah(), target]);
}
