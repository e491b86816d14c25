import path from 'node:path';
import { buildImages } from '../../rootfs/build-images.ts';
import { packageDirectory } from '../../host/package-directory.ts';
import { Progress } from '../../contracts/progress.ts';
import { ensureNodeImage, type ImageEngine } from './node-image.ts';
import { cacheOf, defaultStateDirectory } from '../../state/layout.ts';

/** Builds this installation's node image unless Docker has it. Packages and layers are cached in `.coxswain`. */
export async function ensurePackagedNodeImage(
  docker: ImageEngine,
  write: (text: string) => void,
  baseImage?: string,
): Promise<void> {
  const root = packageDirectory();
  const stateDirectory = path.resolve(defaultStateDirectory);
  const deployDirectory = path.join(root, 'deploy');
  const bundle = path.join(root, 'dist', 'coxswain.cjs');
  const progress = new Progress(write, () => performance.now(), false);
  await ensureNodeImage(
    docker,
    {
      cacheDirectory: cacheOf(stateDirectory),
      deployDirectory,
      bundle,
      baseImage,
      layout: () => buildImages({ stateDirectory, deployDirectory, bundle, progress }),
    },
    (detail) => write(`  .. ${detail}\n`),
  );
}
