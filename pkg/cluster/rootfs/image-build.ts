import { createHash } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile } from '../../base/files/replace-file.ts';
import { standardPath, toolboxFor } from '../host/toolbox.ts';
import type { Layer } from '../images/oci/layer.ts';
import type { OciLayout } from '../images/oci/oci-layout.ts';
import type { Busybox } from './busybox.ts';
import { hostArchitecture } from '../host/architecture.ts';
import type { PackageSources } from './package-sources.ts';
import { libraryDirectory } from './rootfs-files.ts';
import { hasText } from '../model/state/stored-file.ts';
import type { Installation } from '../host/package-directory.ts';

/** Increase this when a change to the code alters the pause, busybox, nginx or base image. Caches then rebuild them. */
const recipeVersion = 1;

/** The state that the builders of the built-in images share. */
export interface ImageBuildContext extends Installation {
  readonly cache: string;
  /** The real path of the nodes' root filesystem. Its name identifies its contents. */
  readonly rootfs: string;
  /** A temporary directory in the cache. */
  readonly work: string;
  readonly layout: OciLayout;
  readonly busybox: Busybox;
  readonly sources: PackageSources;
  readonly progress: (detail: string) => void;
}

export const pathVariable = `PATH=${standardPath}`;

/** Calls `build` unless the cache has built `name` from the same inputs. */
export async function buildIfChanged(
  { cache, busybox, progress }: ImageBuildContext,
  name: string,
  inputs: readonly (string | Buffer)[],
  build: () => Promise<void>,
): Promise<void> {
  const hash = createHash('sha256').update(`${recipeVersion} ${path.basename(busybox.executable)}`);
  for (const input of inputs) hash.update(input).update('\0');
  const [stamp, digest] = [path.join(cache, `${name}.inputs`), hash.digest('hex')];
  if (hasText(stamp, digest)) return;
  await rm(stamp, { force: true });
  await build();
  await replaceFile(stamp, digest, { mode: 0o644 });
  progress(`image: ${name}`);
}

/** Adds the directories and the user database that every image with a shell has. */
export function addSystemFiles(layer: Layer): void {
  for (const name of ['root', 'proc', 'sys', 'dev']) layer.addDirectory(name);
  layer.addDirectory('tmp', 0o1777);
  layer.addFile(
    'etc/passwd',
    'root:x:0:0:root:/root:/bin/sh\nnginx:x:101:101:nginx:/nonexistent:/bin/false\n' +
      'nobody:x:65534:65534:nobody:/:/bin/false\n',
  );
  layer.addFile('etc/group', 'root:x:0:\nnginx:x:101:\nnogroup:x:65534:\n');
  layer.addFile('etc/nsswitch.conf', 'passwd: files\ngroup: files\nhosts: files dns\n');
}

/** Adds Debian's merged /usr layout, and the link through which executables find the dynamic loader. */
export function addMergedUsr(layer: Layer): void {
  for (const name of ['bin', 'sbin', 'lib', 'lib64']) {
    layer.addDirectory(`usr/${name}`);
    layer.addSymlink(name, `usr/${name}`);
  }
  layer.addDirectory('run');
  layer.addSymlink('var/run', '../run');
  const { loader, loaderDirectory } = hostArchitecture();
  layer.addSymlink(`${loaderDirectory}/${loader}`, path.relative(loaderDirectory, `${libraryDirectory()}/${loader}`));
}

/** Adds BusyBox to `directory`, with a link for each applet whose name is still free. */
export function addBusybox(layer: Layer, directory: string, { executable, applets }: Busybox): void {
  layer.addCopy(`${directory}/busybox`, executable, 0o755);
  for (const name of applets.map((applet) => `${directory}/${applet}`))
    if (!layer.has(name)) layer.addSymlink(name, 'busybox');
}

/** Runs a command with the layer as its root, which shows that no library is missing. Throws if the command fails. */
export async function tryInLayer(
  { cache, work }: ImageBuildContext,
  layer: Layer,
  command: readonly string[],
  fix: string,
): Promise<void> {
  const root = path.join(await mkdtemp(path.join(work, 'chroot-')), 'root');
  await layer.extractTo(root);
  await toolboxFor(cache).mustRun(['chroot', root, ...command], { fix });
}
