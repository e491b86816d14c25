import { existsSync } from 'node:fs';
import { mkdir, rename, rm, symlink } from 'node:fs/promises';
import path from 'node:path';
import { dockerArchive } from '../../images/image-archives.ts';
import { layoutHash, layoutImages } from '../../images/layout-index.ts';
import { OciLayout } from '../../images/oci-layout.ts';
import { addPackages } from '../../rootfs/build-rootfs.ts';
import { pauseImage, type NodeService } from '../../contracts/topology.ts';
import { seedImages } from '../../images/seed-images.ts';
import { withTemporaryDaemon } from '../../images/temporary-daemon.ts';
import { standardPath, toolboxFor } from '../../host/toolbox.ts';
import { removePath } from '../../host/removal.ts';
import { cacheFiles } from '../../state/layout.ts';
import { isIntact, recordContents } from '../../state/tree-contents.ts';
import { hasText } from '../../state/stored-file.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';

export const dockerCriSocket = 'unix:///run/cri-dockerd.sock';

const socket = '/run/docker.sock';

/** kube-proxy manages iptables. Docker's own rules would drop traffic that is forwarded between pods. */
const dockerd = ['dockerd', `--host=unix://${socket}`, '--live-restore', '--iptables=false'];

export interface DockerEngineOptions {
  /** The installation's deploy directory. */
  readonly deployDirectory: string;
  /** Holds the engine's binaries and images. */
  readonly cache: string;
  /** The directory of commands on every node's PATH. */
  readonly bin: string;
  readonly caFiles?: readonly string[] | undefined;
}

/** Provides Docker as the nodes' container runtime. Images are loaded once, and shared through hard links. */
export class DockerEngine {
  readonly #options: DockerEngineOptions;
  constructor(options: DockerEngineOptions) {
    this.#options = options;
  }

  get #store(): string {
    return cacheFiles.dockerImages.pathIn(this.#options.cache);
  }

  /** Unpacks Debian's Docker Engine, which most clusters do not need and the root filesystem therefore lacks. */
  async installPrograms(progress: (detail: string) => void): Promise<void> {
    const { cache, deployDirectory, bin, caFiles } = this.#options;
    const programs = cacheFiles.dockerPrograms.pathIn(cache);
    if (!(await isIntact(programs))) {
      await removePath(`${programs}.new`);
      await addPackages('docker', `${programs}.new`, { cache, deployDirectory, progress, caFiles });
      await recordContents(`${programs}.new`);
      // Running nodes have a mount of a tree that release 2.1.0 or older unpacked.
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

  /** Loads the layout's images unless the store has exactly those. Returns the hash that identifies them. */
  async prepare(layout: string, progress: (detail: string) => void): Promise<string> {
    const digest = layoutHash(layout);
    const stamp = path.join(this.#store, 'digest');
    if (hasText(stamp, digest) && (await isIntact(this.#store))) return digest;
    progress('loading images into Docker');
    await removePath(this.#store);
    const fresh = path.join(this.#store, 'fresh');
    await mkdir(fresh, { recursive: true });
    const docker = ['docker', `--host=unix://${socket}`];
    const daemon = {
      toolbox: toolboxFor(fresh),
      command: [...dockerd, `--data-root=${fresh}`, '--bridge=none'],
      socket,
      probe: [...docker, 'version'],
      logFile: `${fresh}.log`,
      searchPath: `${this.#options.bin}:${standardPath}`,
    };
    await withTemporaryDaemon(daemon, async (run) => {
      await run([...docker, 'load', '--quiet'], dockerArchive(new OciLayout(layout), layoutImages(layout)));
    });
    await rename(fresh, path.join(this.#store, 'root'));
    await recordContents(this.#store);
    await replaceFile(stamp, digest);
    return digest;
  }

  async seed(root: string, digest: string): Promise<void> {
    const isNew = await seedImages(path.join(this.#store, 'root'), root, digest);
    // Each engine needs its own identity.
    if (isNew) for (const name of ['engine-id', 'key.json']) await rm(path.join(root, name), { force: true });
  }
}

/** Returns the services of a node whose container runtime is Docker. `registry` is the cluster's, as HOST:PORT. */
export function dockerServices(registry: string): readonly NodeService[] {
  return [
    { name: 'docker', command: [...dockerd, `--insecure-registry=${registry}`] },
    {
      name: 'cri-docker',
      condition: socket,
      command: ['coxswain', 'cri-docker', `--pod-infra-container-image=${pauseImage}`, `--image-mirror=${registry}`],
    },
  ];
}
