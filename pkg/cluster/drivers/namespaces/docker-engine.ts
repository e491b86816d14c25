import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rename, rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { addPackages } from '../../rootfs/build-rootfs.ts';
import { pauseImage } from '../../topology.ts';
import { seedImages } from './seed-images.ts';
import type { NodeService } from './services.ts';
import { standardPath, toolboxFor } from './toolbox.ts';

const registry = '192.168.1.1:5000';
export const dockerCriSocket = 'unix:///run/cri-dockerd.sock';

/** iptables belongs to kube-proxy: with Docker's rules, the machine would drop what is forwarded between pods. */
const flags = ['--live-restore', '--iptables=false', `--insecure-registry=${registry}`];

/**
 * Up to version 24 an engine makes itself hard to end when memory is short, and what it starts with it. Later ones have no
 * such flag, and refuse to start with it.
 */
const startEngine = `score=--oom-score-adjust; dockerd --help | grep -q -e $score && score=$score=0 || score=; exec dockerd --host=unix:///run/docker.sock ${flags.join(' ')} $score`;

export interface DockerEngineOptions {
  /** deploy/ of this project. */
  readonly deployDirectory: string;
  /** Keeps the engine's programs and its images. */
  readonly cache: string;
  /** Programs that every machine finds on its PATH. */
  readonly bin: string;
}

/** A Docker Engine on each machine, in place of containerd alone. Its images are loaded once, and shared by hard links. */
export class DockerEngine {
  readonly #options: DockerEngineOptions;
  constructor(options: DockerEngineOptions) {
    this.#options = options;
  }

  get #store(): string {
    return path.join(this.#options.cache, 'docker-images');
  }

  /** Unpacks Debian's Docker Engine, which most clusters do not need and the root filesystem therefore lacks. */
  async installPrograms(progress: (detail: string) => void): Promise<void> {
    const { cache, deployDirectory, bin } = this.#options;
    const programs = path.join(cache, 'node-docker');
    if (!existsSync(programs)) {
      await rm(`${programs}.new`, { recursive: true, force: true });
      await addPackages('docker', `${programs}.new`, { cache, deployDirectory, progress });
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

  /** Loads all images unless the store has exactly them. Returns the digest that names this set. */
  async prepare(layout: string, progress: (detail: string) => void): Promise<string> {
    const digest = createHash('sha256')
      .update(readFileSync(path.join(layout, 'index.json')))
      .digest('hex');
    const stamp = path.join(this.#store, 'digest');
    if (existsSync(stamp) && readFileSync(stamp, 'utf8') === digest) return digest;
    progress('loading images into Docker');
    await rm(this.#store, { recursive: true, force: true });
    const fresh = path.join(this.#store, 'fresh');
    await mkdir(fresh, { recursive: true });
    // In namespaces of its own: its state and mounts end with it.
    const script = `set -o pipefail
mount -t tmpfs tmpfs /run
(${startEngine} --data-root="$0" --bridge=none) >"$0.log" 2>&1 & pid=$!
for i in $(seq 1 1000); do docker -H unix:///run/docker.sock version >/dev/null 2>&1 && break; kill -0 $pid || break; sleep 0.05; done
"$1" "$2" | docker -H unix:///run/docker.sock load --quiet || { tail -5 "$0.log" >&2; exit 1; }
kill $pid; wait $pid; true`;
    const archive = path.join(this.#options.deployDirectory, 'images', 'docker-archive.sh');
    const unshare = ['unshare', '-m', '-n', '-p', '-f', '--kill-child', '--mount-proc', '--'];
    await toolboxFor(fresh).mustRun(
      ['env', `PATH=${this.#options.bin}:${standardPath}`, ...unshare, 'bash', '-c', script, fresh, archive, layout],
      { fix: 'check that the disk has 2 GB free' },
    );
    await rename(fresh, path.join(this.#store, 'root'));
    await writeFile(stamp, digest);
    return digest;
  }

  async seed(root: string, digest: string): Promise<void> {
    const isNew = await seedImages(path.join(this.#store, 'root'), root, digest);
    // Each engine has an identity of its own.
    if (isNew) for (const name of ['engine-id', 'key.json']) await rm(path.join(root, name), { force: true });
  }
}

/** What systemd starts on a machine with Docker. */
export const dockerServices: readonly NodeService[] = [
  { name: 'docker', command: ['sh', '-c', startEngine] },
  {
    name: 'cri-docker',
    condition: '/run/docker.sock',
    command: ['coxswain', 'cri-docker', `--pod-infra-container-image=${pauseImage}`, `--image-mirror=${registry}`],
  },
];
