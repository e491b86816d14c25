import { type Advice, formatAdvice } from '../../pkg/base/advice.ts';
import { withImageCache } from '../../pkg/cluster/operations/image-cache.ts';
import { Progress } from '../../pkg/cluster/model/contracts/progress.ts';
import { cacheOf, defaultStateDirectory } from '../../pkg/cluster/model/state/layout.ts';
import { protectHomeDirectories } from '../../pkg/cluster/home-directories.ts';
import { ownInstallation } from '../../pkg/cluster/host/package-directory.ts';
import { buildImages, unpackImages } from '../../pkg/cluster/rootfs/build-images.ts';

/** Builds the nodes' root filesystem and images without starting a cluster, for packages and for tests. */
export function buildAllImages(stateDirectory = defaultStateDirectory): Promise<void> {
  protectHomeDirectories(process.env);
  const write = (text: Advice): void => void process.stdout.write(formatAdvice(text));
  const progress = new Progress(write, undefined, process.stdout.isTTY);
  return withImageCache({ ...ownInstallation(), stateDirectory, progress }, async (target) => {
    const layout = await buildImages({ ...target, keepsPackages: true });
    await progress.phase('images unpacked', (detail) => unpackImages(cacheOf(target.stateDirectory), layout, detail));
  });
}
