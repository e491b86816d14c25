import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { isComponentImage, isPackagedImage } from './built-in-images.ts';
import { dockerArchive, ociArchive } from '../oci/image-archives.ts';
import { imageName, isLoadedImage, layoutImages, type LayoutImage } from '../oci/layout-index.ts';
import { OciLayout } from '../oci/oci-layout.ts';

const usage = 'export-images docker LAYOUT [NAME...] | deb LAYOUT DIRECTORY | npm LAYOUT DIRECTORY';

/** Whether Coxswain built the image. A user can load another image under a built-in name. */
function wasBuilt(image: LayoutImage): boolean {
  return isPackagedImage(imageName(image)) && !isLoadedImage(image);
}

/** Returns the images whose full names end with one of `names`, such as busybox:latest. No names select all images. */
function selectImages(layout: string, names: readonly string[]): readonly LayoutImage[] {
  const images = layoutImages(layout);
  const matches = (image: LayoutImage, name: string): boolean => `/${imageName(image)}`.endsWith(`/${name}`);
  const missing = names.filter((name) => !images.some((image) => matches(image, name)));
  if (missing.length > 0)
    throw new ClusterError('bad-file', `${layout} has no image ${missing.join(', ')}`, 'check the name and the tag');
  return images.filter((image) => names.length === 0 || names.some((name) => matches(image, name)));
}

/**
 * Writes the image files of the Debian package, which its `import-images` script reads. Component images must match
 * this build, so they are listed with their digests. For the others, any image of the same name is sufficient.
 */
async function writeDebianImages(layout: OciLayout, directory: string): Promise<void> {
  const images = layoutImages(layout.directory);
  const components = images.filter((image) => isComponentImage(imageName(image)));
  const others = images.filter((image) => !components.includes(image));
  const ids = others.filter(wasBuilt).map((image) => [imageName(image), layout.manifest(image.digest)?.config?.digest]);
  const files = {
    'control-plane.tar': ociArchive(layout, components),
    'control-plane.names': components.map((image) => `${imageName(image)} ${image.digest}\n`).join(''),
    'course.tar': ociArchive(layout, others),
    'course.names': others.map((image) => `${imageName(image)}\n`).join(''),
    'built-in.json': JSON.stringify(Object.fromEntries(ids)),
  };
  await mkdir(directory, { recursive: true });
  for (const [name, content] of Object.entries(files)) await writeFile(path.join(directory, name), content);
}

/** Writes the layout of the npm node package: the built-in images, and none that the user loaded. */
async function writeNodePackageLayout(layout: OciLayout, directory: string): Promise<void> {
  const target = new OciLayout(directory);
  await target.copyImages(layout, layoutImages(layout.directory).filter(wasBuilt));
  await target.writeIndex();
}

/** Implements `coxswain internal export-images`, which the scripts in deploy/ call. */
export async function exportImages(args: readonly string[], stdout: Writable): Promise<void> {
  const [format, directory, ...rest] = args;
  const [target] = rest;
  if (directory === undefined || !(format === 'docker' || ((format === 'deb' || format === 'npm') && target)))
    throw new ClusterError('bad-file', 'export-images got invalid arguments', `usage: ${usage}`);
  if (!existsSync(path.join(directory, 'index.json')))
    throw new ClusterError(
      'bad-file',
      `no images have been built in ${directory}`,
      'run "coxswain internal build-images"',
    );
  const layout = new OciLayout(directory);
  if (format === 'docker') await pipeline(dockerArchive(layout, selectImages(directory, rest)), stdout);
  else await (format === 'deb' ? writeDebianImages : writeNodePackageLayout)(layout, target ?? '');
}
