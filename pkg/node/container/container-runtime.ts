/** Starts the containerd of a node that is a container. */
import { spawn } from 'node:child_process';
import { copyFile, mkdir, readdir, symlink } from 'node:fs/promises';
import path from 'node:path';
import { must } from '../../base/assert.ts';
import { ignoreErrno } from '../../base/errors.ts';
import { imagePackagesDirectory, imageScriptsDirectory } from '../../cluster/model/config/node-image-paths.ts';
import { ClusterError } from '../../cluster/model/contracts/cluster-error.ts';
import { mustRun, runCommand } from '../../cluster/host/run-command.ts';
import { contentStore } from '../../cluster/images/store/cluster-images.ts';
import { pathExists } from '../../cluster/model/state/stored-file.ts';

const root = '/var/lib/containerd';
const layers = 'io.containerd.snapshotter.v1.overlayfs';
const mainDatabase = 'io.containerd.metadata.v1.bolt/meta.db';
const log = '/var/log/containerd.log';

/** An overlay's upper directory cannot be on another overlay, and the kernel stacks at most two. */
async function requireOverlay(template: string): Promise<void> {
  const upper = `${root}/.probe/upper`;
  const work = `${root}/.probe/work`;
  for (const directory of [upper, work]) await mkdir(directory, { recursive: true });
  const options = `lowerdir=${template},upperdir=${upper},workdir=${work}`;
  const { code } = await runCommand('mount', ['-t', 'overlay', 'overlay', '-o', options, '/mnt']);
  if (code !== 0) {
    const fix = `mount a Docker volume at ${root}, and check that Docker's data is on ext4 or xfs`;
    throw new ClusterError('boot-failed', `cannot mount an overlay in ${root}`, fix);
  }
  await mustRun('umount', ['/mnt']);
}

/**
 * Gives containerd the built-in images. Hard links cannot lead from its volume to the node image, but it only reads
 * layers and blobs, so symbolic links are enough. An interrupted call can be repeated.
 */
async function linkTemplate(template: string): Promise<void> {
  for (const directory of [contentStore, `${layers}/snapshots`]) {
    await mkdir(path.join(root, directory), { recursive: true });
    for (const name of await readdir(path.join(template, directory))) {
      const source = path.join(template, directory, name);
      await symlink(source, path.join(root, directory, name)).catch(ignoreErrno('EEXIST'));
    }
  }
  for (const database of [`${layers}/metadata.db`, mainDatabase]) {
    await mkdir(path.dirname(path.join(root, database)), { recursive: true });
    await copyFile(path.join(template, database), path.join(root, database));
  }
}

/** Resolves before containerd listens. It ends with the container. */
export async function startContainerRuntime(): Promise<void> {
  if (!pathExists(path.join(root, mainDatabase))) {
    const [nodePackage] = await readdir(imagePackagesDirectory);
    const template = path.join(imagePackagesDirectory, must(nodePackage, 'the image has a node package'), 'containerd');
    await requireOverlay(template);
    await linkTemplate(template);
  }
  const script = `. ${imageScriptsDirectory}/rotate-log.sh; exec &>> ${log}; containerd & keep_log_rotated ${log}`;
  spawn('bash', ['-c', script], { stdio: 'ignore' }).unref();
}
