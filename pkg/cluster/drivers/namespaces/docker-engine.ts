import { existsSync } from 'node:fs';
import { rename, rm, symlink } from 'node:fs/promises';
import path from 'node:path';
import { makeReadableDirectory } from '../../../base/files/readable-directory.ts';
import { dockerArchive } from '../../images/oci/image-archives.ts';
import { lastByName } from '../../images/store/cluster-images.ts';
import { ImageStore, type Unpacker } from '../../images/node-images/image-store.ts';
import { layoutImages } from '../../images/oci/layout-index.ts';
import { OciLayout } from '../../images/oci/oci-layout.ts';
import { addPackages, type RootfsBuild } from '../../rootfs/build-rootfs.ts';
import { pauseImage, type NodeService } from '../../model/contracts/topology.ts';
import { listDirectory } from '../../host/proc.ts';
import { isComponentLayer } from '../../images/store/built-in-images.ts';
import { pathExists } from '../../model/state/stored-file.ts';
import { seedImages } from '../../images/node-images/seed-images.ts';
import { withTemporaryDaemon } from '../../images/node-images/temporary-daemon.ts';
import { standardPath, toolboxFor } from '../../host/toolbox.ts';
import { removePath } from '../../host/removal.ts';
import { scriptCommand } from '../../host/shell-script.ts';
import { cacheFiles } from '../../model/state/layout.ts';
import { isIntact, recordContents } from '../../model/state/tree-contents.ts';

const socket = '/run/docker.sock';

/** kube-proxy manages iptables. Docker's own rules would drop traffic that is forwarded between pods. */
const dockerd = ['dockerd', `--host=unix://${socket}`, '--live-restore', '--iptables=false'];

/** Unpacks Debian's Docker Engine, which most clusters do not need, and links it in `bin`, which is on the nodes' PATH. */
export async function installDocker(build: RootfsBuild, bin: string): Promise<void> {
  const programs = cacheFiles.dockerPrograms.pathIn(build.cache);
  if (!(await isIntact(programs))) {
    await removePath(`${programs}.new`);
    await addPackages('docker', `${programs}.new`, build);
    await recordContents(`${programs}.new`);
    // Running nodes have a mount of the damaged tree.
    if (existsSync(programs)) await rename(programs, `${programs}.former-${process.pid}`);
    await rename(`${programs}.new`, programs);
  }
  for (const [name, target] of Object.entries({
    docker: path.join(programs, 'usr/bin/docker'),
    dockerd: path.join(programs, 'usr/sbin/dockerd'),
    'docker-proxy': path.join(programs, 'usr/sbin/docker-proxy'),
    'docker-init': '/usr/bin/tini-static',
  })) {
    await rm(path.join(bin, name), { force: true });
    await symlink(target, path.join(bin, name));
  }
}

/** Returns the store of Docker's images. `bin` has the links of `installDocker`. */
export function dockerImageStore(cache: string, bin: string): ImageStore {
  const select: Unpacker['select'] = (layout) => lastByName(layoutImages(layout));
  const unpack: Unpacker['unpack'] = async (directory, layout, progress) => {
    progress('loading images into Docker');
    const root = path.join(directory, 'root');
    makeReadableDirectory(root);
    const docker = ['docker', `--host=unix://${socket}`];
    const daemon = {
      toolbox: toolboxFor(root),
      command: [...dockerd, `--data-root=${root}`, '--bridge=none'],
      socket,
      probe: [...docker, 'version'],
      logFile: `${directory}.log`,
      searchPath: `${bin}:${standardPath}`,
    };
    await withTemporaryDaemon(daemon, async (run) => {
      await run([...docker, 'load', '--quiet'], dockerArchive(new OciLayout(layout), select(layout)));
    });
  };
  return new ImageStore(cacheFiles.dockerImages.pathIn(cache), { select, unpack });
}

/** Replaces the hard links to the template's files, which pods would see. */
async function copyWorkloadLayers(root: string): Promise<void> {
  const driver = path.join(root, 'overlay2');
  const layers = listDirectory(driver)
    .map((name) => path.join(driver, name, 'diff'))
    .filter((layer) => pathExists(layer) && !isComponentLayer(layer));
  if (layers.length === 0) return;
  await toolboxFor(root).mustRun(scriptCommand('replace-with-copies.sh', layers));
  await toolboxFor(root).sync(root);
}

/** Gives a node's engine the images of a template. Each engine needs its own identity. */
export async function seedDocker(template: string, root: string, digest: string): Promise<void> {
  await seedImages(template, root, digest, copyWorkloadLayers);
  for (const name of ['engine-id', 'key.json']) await rm(path.join(root, name), { force: true });
}

/** Returns the services of a node whose container runtime is Docker. `registry` is the cluster's, as HOST:PORT. */
export function dockerServices(registry: string): readonly NodeService[] {
  return [
    { name: 'docker', command: [...dockerd, `--insecure-registry=${registry}`] },
    {
      name: 'cri-docker',
      condition: socket,
      command: [
        'coxswain',
        'cri-docker',
        `--pod-infra-container-image=${pauseImage}`,
        `--image-mirror=${registry}`,
        '--image-mirror-optional',
      ],
    },
  ];
}
