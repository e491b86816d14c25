import path from 'node:path';
import { buildImages } from '../../rootfs/build-images.ts';
import { ownInstallation } from '../../host/package-directory.ts';
import { Progress } from '../../contracts/progress.ts';
import { ensureNodeImage, type ImageEngine } from './node-image.ts';
import { cacheOf, defaultStateDirectory } from '../../state/layout.ts';

/** Builds this installation's node image unless Docker has it. Packages and layers are cached in `.coxswain`. */
export async function ensurePackagedNodeImage(
  docker: ImageEngine,
  write: (text: string) => void,
  baseImage?: string,
): Promise<void> {
  const stateDirectory = path.resolve(defaultStateDirectory);
  const installation = ownInstallation();
  const progress = new Progress(write, () => performance.now(), false);
  const layout = (): Promise<string> => buildImages({ ...installation, stateDirectory, progress });
  const parts = { ...installation, cacheDirectory: cacheOf(stateDirectory), baseImage, layout };
  await ensureNodeImage(docker, parts, (detail) => write(`  .. ${detail}\n`));
}
