import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import type { Container, ContainerCreateOptions } from 'dockerode';
import { create, Header, Parser, type ReadEntry } from 'tar';
import { imageTag } from '../../../base/kubernetes-version.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import type { ClusterSettings } from '../../config/cluster-settings.ts';
import { hostCaBundle } from '../../images/host-cas.ts';
import { proxyVariables } from '../../images/host-proxy.ts';
import { followEngine, type EngineProgress } from './engine-progress.ts';
import { hostName } from './node-container.ts';
import { untilAborted } from '../../../base/signals.ts';

/** An official image for amd64 and arm64. Nodes run its Node.js. */
const baseImage = 'node:24-trixie-slim';
/** The image that `builder.dockerfile` builds. */
const builderImage = `coxswain/node-builder:${imageTag}`;
const home = '/opt/coxswain';
const cache = '/var/lib/coxswain/cache';
const caFile = 'host-cas.crt';
/** Keeps the downloads of a failed build, whose cache volume is deleted with its cluster. */
const downloadsVolume = 'coxswain-downloads';

type BuildContainer = Pick<Container, 'attach' | 'getArchive' | 'putArchive' | 'remove' | 'start' | 'wait'>;

/** The subset of dockerode that a build uses. The client may come from another version of the library. */
export interface BuildEngine extends Pick<Docker, 'buildImage' | 'getImage' | 'modem' | 'pull'> {
  createContainer(options: ContainerCreateOptions): Promise<BuildContainer>;
  getContainer(id: string): Pick<Container, 'remove'>;
  getVolume(name: string): { remove(): Promise<unknown> };
}

export interface ContainerBuildParts {
  /** Identifies the volume that caches packages and layers. */
  readonly cacheDirectory: string;
  readonly deployDirectory: string;
  readonly bundle: string;
  readonly settings?: ClusterSettings | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Returns the name of a cache directory's build container and volume. */
export function buildName(cacheDirectory: string): string {
  return `coxswain-build-${createHash('sha256').update(cacheDirectory).digest('hex').slice(0, 12)}`;
}

/** Builds the node image in a container, and passes its archive for `docker load` to `use`. */
export async function buildInContainer(
  docker: BuildEngine,
  parts: ContainerBuildParts,
  progress: (detail: string) => void,
  use: (archive: Readable) => Promise<void>,
): Promise<void> {
  await untilAborted(pullBase(docker, progress), parts.signal);
  await untilAborted(buildBuilderImage(docker, parts.deployDirectory, progress), parts.signal);
  const container = await createBuilder(docker, parts);
  try {
    progress('copying the sources into a container');
    const cas = await hostCaBundle(process.env, parts.settings?.network.caFiles);
    for (const part of [archiveOf(caFile, Buffer.from(cas)), ...sourcesOf(parts)])
      await container.putArchive(part, { path: home });
    await untilAborted(runBuild(container, progress), parts.signal);
    await use(await streamOnlyFile(await container.getArchive({ path: `${cache}/node.tar` })));
  } finally {
    await container.remove({ force: true });
  }
  // This fails while another build uses the volume.
  await docker
    .getVolume(downloadsVolume)
    .remove()
    .catch(() => undefined);
}

async function pullBase(docker: BuildEngine, progress: (detail: string) => void): Promise<void> {
  if (await exists(docker.getImage(baseImage).inspect())) return;
  progress(`pulling ${baseImage}`);
  const report = ({ id, progressDetail: { current, total } = {} }: EngineProgress): void => {
    if (current !== undefined && total !== undefined && total > 0)
      progress(`pulling ${baseImage}: layer ${id ?? ''} ${Math.round((100 * current) / total)} %`);
  };
  try {
    await followEngine(docker, await docker.pull(baseImage), report);
  } catch (cause) {
    throw new ClusterError(
      'missing-program',
      `Docker cannot pull ${baseImage}, which is needed to build the node image: ${(cause as Error).message}`,
      `check that "docker pull ${baseImage}" works; it needs access to Docker Hub, or a mirror or proxy in Docker's settings`,
      { cause },
    );
  }
}

async function buildBuilderImage(
  docker: BuildEngine,
  context: string,
  progress: (detail: string) => void,
): Promise<void> {
  progress('building the builder image');
  const output: string[] = [];
  const collect = ({ stream }: EngineProgress): void => {
    if (stream !== undefined) output.push(stream);
  };
  try {
    const response = await docker.buildImage(
      { context, src: ['node/docker/builder.dockerfile'] },
      { t: builderImage, dockerfile: 'node/docker/builder.dockerfile' },
    );
    await followEngine(docker, response, collect);
  } catch (cause) {
    const last = output.join('').trim().split('\n').slice(-6).join('\n');
    throw new ClusterError(
      'command-failed',
      `failed to build the builder image: ${(cause as Error).message}\n${last}`,
      'check that containers can reach deb.debian.org: "docker run --rm debian:13 apt-get update"',
      { cause },
    );
  }
}

async function createBuilder(
  docker: BuildEngine,
  { cacheDirectory, bundle }: ContainerBuildParts,
): Promise<BuildContainer> {
  const name = buildName(cacheDirectory);
  // An interrupted build may still be running.
  await exists(docker.getContainer(name).remove({ force: true }));
  return docker.createContainer({
    name,
    Image: builderImage,
    Cmd: ['bash', 'deploy/node/docker/build-in-container.sh', path.basename(bundle)],
    // With a terminal, the build prints each step when it starts.
    Tty: true,
    Env: Object.entries(downloadVariables()).map(([key, value]) => `${key}=${value}`),
    HostConfig: {
      // containerd needs its own mounts and namespaces to unpack images.
      CapAdd: ['SYS_ADMIN'],
      SecurityOpt: ['apparmor=unconfined'],
      Mounts: [
        { Type: 'volume', Source: name, Target: cache },
        { Type: 'volume', Source: downloadsVolume, Target: '/var/cache/coxswain' },
      ],
    },
  });
}

/** Returns the variables with which the build downloads as the host would. */
function downloadVariables(): Readonly<Record<string, string>> {
  const { env } = process;
  const mirrors = ['DEBIAN_MIRROR', 'DEBIAN_ARCHIVE'].flatMap((name) =>
    env[name] ? [[name, env[name]] as const] : [],
  );
  return {
    ...proxyVariables(env, { noProxy: [], hostName }),
    ...Object.fromEntries(mirrors),
    SSL_CERT_FILE: `${home}/${caFile}`,
    XDG_CACHE_HOME: '/var/cache',
  };
}

/** Returns a tar archive with one file. */
function archiveOf(name: string, content: Buffer): Readable {
  const header = Buffer.alloc(512);
  new Header({ path: name, type: 'File', mode: 0o644, size: content.length, mtime: new Date() }).encode(header);
  return Readable.from([header, content, Buffer.alloc((-content.length & 511) + 1024)], { objectMode: false });
}

function sourcesOf({ deployDirectory, bundle }: ContainerBuildParts): readonly Readable[] {
  const programs = path.basename(bundle, '.cjs');
  const built = [path.basename(bundle), ...(existsSync(path.join(path.dirname(bundle), programs)) ? [programs] : [])];
  return [
    create({ cwd: deployDirectory, prefix: 'deploy', portable: true }, ['images', 'node', 'probe']),
    create({ cwd: path.dirname(bundle), prefix: 'dist', portable: true }, built),
  ].map((pack) => Readable.from(pack, { objectMode: false }));
}

async function runBuild(container: BuildContainer, progress: (detail: string) => void): Promise<void> {
  const output = await container.attach({ stream: true, stdout: true, stderr: true });
  let text = '';
  output.on('data', (chunk: Buffer) => {
    text = (text + chunk.toString()).slice(-10_000);
    // Reports the last line, without terminal control codes.
    const line = text.split(/[\r\n]+/).findLast((part) => part.trim() !== '') ?? '';
    progress(
      line
        .replace('\x1b[2K', '')
        .replace(/^ +(\.\.|ok|!!) /, '')
        .replace(/ {2,}/g, ' '),
    );
  });
  await container.start();
  const { StatusCode } = (await container.wait()) as { readonly StatusCode: number };
  if (StatusCode !== 0) throw buildFailure(text, StatusCode);
}

/** Parses the "failed: CAUSE" and "fix: ADVICE" lines that `coxswain cluster` prints. */
function buildFailure(terminal: string, code: number): ClusterError {
  const output = terminal.replaceAll('\r\n', '\n');
  const own = /failed: ([^]*?)\nfix: +(.*)/.exec(output);
  const last = output
    .trim()
    .split(/[\r\n]+/)
    .slice(-6)
    .join('\n');
  return new ClusterError(
    'command-failed',
    `the node image build exited with code ${code}: ${own?.[1] ?? last}`,
    own?.[2] ?? 'see the error above',
  );
}

/** Streams the content of the only file in a tar archive. */
function streamOnlyFile(tar: NodeJS.ReadableStream): Promise<Readable> {
  return new Promise((resolve, reject) => {
    let file: Readable | undefined;
    const fail = (err: Error): void => {
      reject(err);
      file?.destroy(err);
    };
    const parser = new Parser({
      onReadEntry: (entry: ReadEntry) => {
        file = Readable.from(entry, { objectMode: false });
        resolve(file);
      },
    });
    parser.on('error', fail);
    tar.on('error', fail).pipe(parser as NodeJS.WritableStream);
  });
}

/** Removes a cache directory's build container and volume, and the builder image. */
export async function removeBuilds(
  docker: Pick<Docker, 'getContainer' | 'getImage' | 'getVolume'>,
  cacheDirectory: string,
  { keepsBuilderImage = false } = {},
): Promise<void> {
  const name = buildName(cacheDirectory);
  await exists(docker.getContainer(name).remove({ force: true }));
  await exists(docker.getVolume(name).remove());
  if (!keepsBuilderImage) await exists(docker.getImage(builderImage).remove());
}

/** Returns false if the engine responds with 404. */
async function exists(response: Promise<unknown>): Promise<boolean> {
  try {
    await response;
    return true;
  } catch (err) {
    if ((err as { readonly statusCode?: number }).statusCode === 404) return false;
    throw err;
  }
}
