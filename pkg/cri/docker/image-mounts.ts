import { execFile } from 'node:child_process';
import { mkdir, readFile, realpath, rmdir } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Mount } from '../../generated/grpc/cri.ts';
import { bindMount, type DockerMount } from './host-config.ts';
import type { Images } from './images.ts';
import { RuntimeError } from './runtime-error.ts';

const run = promisify(execFile);

/**
 * Mounts images read-only for `image` volumes. Docker before 28 cannot mount images, so with the overlay2 storage
 * driver their layers are mounted here. Newer engines store images in containerd and mount them natively.
 */
export class ImageMounts {
  readonly #directory: string;
  readonly #images: Images;
  /** Views that are being mounted, by image. */
  readonly #pending = new Map<string, Promise<void>>();
  constructor(directory: string, images: Images) {
    this.#directory = directory;
    this.#images = images;
  }

  /** Returns the mount through which a container gets an image's file or directory. */
  async mount(mount: Mount): Promise<DockerMount> {
    const { image: { image: reference = '' } = {}, image_sub_path: subPath = '', container_path: target = '' } = mount;
    const image = await this.#images.find(reference);
    if (image === undefined) throw new RuntimeError('notFound', `image "${reference}" not found`);
    const { UpperDir: upper, LowerDir: lower } = (image.GraphDriver?.Data ?? {}) as Readonly<Record<string, string>>;
    if (upper === undefined)
      return {
        Type: 'image',
        Source: image.Id,
        Target: target,
        ReadOnly: true,
        ...(subPath === '' ? {} : { ImageOptions: { Subpath: subPath } }),
      };
    const view = path.join(this.#directory, image.Id.replace('sha256:', ''));
    const mounting =
      this.#pending.get(view) ?? mountLayers(view, [upper, ...(lower === undefined ? [] : lower.split(':'))]);
    this.#pending.set(view, mounting);
    await mounting.finally(() => this.#pending.delete(view));
    const found = await realpath(path.join(view, subPath)).catch(() => undefined);
    if (found === undefined || !`${found}/`.startsWith(`${view}/`))
      throw new RuntimeError('notFound', `image "${reference}" has no "${subPath}"`);
    return bindMount({ ...mount, host_path: found, readonly: true });
  }

  /** Unmounts the view of an image that is removed. */
  async release(imageId: string): Promise<void> {
    const view = path.join(this.#directory, imageId.replace('sha256:', ''));
    if (!(await isMounted(view))) return;
    await run('umount', ['--lazy', view]);
    await rmdir(view).catch(() => undefined);
  }
}

async function isMounted(directory: string): Promise<boolean> {
  return (await readFile('/proc/self/mountinfo', 'utf8')).includes(` ${directory} `);
}

async function mountLayers(view: string, layers: readonly string[]): Promise<void> {
  if (await isMounted(view)) return;
  await mkdir(view, { recursive: true });
  const [only, ...more] = layers;
  // An overlay needs two layers.
  if (more.length === 0) await run('mount', ['--bind', '-o', 'ro', only ?? '', view]);
  else await run('mount', ['-t', 'overlay', '-o', `ro,lowerdir=${layers.join(':')}`, 'overlay', view]);
}
