import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { Container, ContainerCreateOptions } from 'dockerode';
import { untilAborted } from '../../../base/signals.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { hostCaBundle } from '../../images/host-cas.ts';
import { officialImage, pullOfficialImage, type OfficialImageOptions } from './base-image.ts';
import { archiveOf, downloadFile, installationArchives } from './container-files.ts';
import { downloadVariables } from './container-config.ts';
import { hasStatus, isConflict, unlessMissing } from './engine.ts';
import { hostName } from './node-container.ts';
import type { Installation } from '../../host/package-directory.ts';

const home = '/opt/coxswain';
const cache = '/var/lib/coxswain/cache';
const caFile = `${home}/host-cas.crt`;
/** Keeps the downloads of a failed build, for the next one. */
const downloadsVolume = 'coxswain-downloads';
/** A builder is also stopped while its owner copies files to it or from it. After this time, it has no owner. */
const stoppedMsMax = 120_000;
const pollMs = 500;

type BuildContainer = Pick<Container, 'attach' | 'getArchive' | 'putArchive' | 'remove' | 'start' | 'wait'>;

interface BuilderInfo {
  readonly Id: string;
  readonly Created: string;
  readonly State: { readonly Running: boolean; readonly FinishedAt: string };
}

/** The subset of dockerode that a build uses. The client may come from another version of the library. */
export interface BuildEngine extends Pick<Docker, 'getImage' | 'modem' | 'pull'> {
  createContainer(options: ContainerCreateOptions): Promise<BuildContainer>;
  getContainer(id: string): Pick<Container, 'remove'> & { inspect(): Promise<BuilderInfo> };
  getVolume(name: string): { remove(): Promise<unknown> };
}

export interface ContainerBuildParts extends Installation, OfficialImageOptions {
  /** Identifies the volume that caches packages and layers. */
  readonly cacheDirectory: string;
  readonly signal?: AbortSignal | undefined;
}

/** Returns the name of a cache directory's build container and volume. */
export function buildName(cacheDirectory: string): string {
  return `coxswain-build-${createHash('sha256').update(cacheDirectory).digest('hex').slice(0, 12)}`;
}

/**
 * Builds the node image in a container, and passes its archive for `docker load` to `use`. If another process is using
 * the builder, it waits for that one instead, and returns false.
 */
export async function buildInContainer(
  docker: BuildEngine,
  parts: ContainerBuildParts,
  progress: (detail: string) => void,
  use: (archive: Readable) => Promise<void>,
): Promise<boolean> {
  await untilAborted(pullOfficialImage(docker, progress, parts), parts.signal);
  const container = await createBuilder(docker, parts).catch((err: unknown) => {
    // Podman reports a name that is in use with status 500.
    if (!hasStatus(err, 409) && !isConflict(err, 'name')) throw err;
  });
  if (container === undefined) {
    progress('waiting for another build of the node image');
    await waitForBuilder(docker, parts);
    return false;
  }
  try {
    progress('copying the sources into a container');
    const cas = archiveOf([{ target: caFile, content: await hostCaBundle(process.env), mode: 0o644 }]);
    for (const part of [cas, ...installationArchives(parts, home)]) await container.putArchive(part, { path: '/' });
    await untilAborted(runBuild(container, progress), parts.signal);
    await use(await downloadFile(container, `${cache}/node.tar`));
  } finally {
    await container.remove({ force: true });
  }
  // This fails while another build uses the volume.
  await docker
    .getVolume(downloadsVolume)
    .remove()
    .catch(() => undefined);
  return true;
}

/** Waits until the builder is gone, and removes one that its owner has abandoned. It never stops a running build. */
async function waitForBuilder(docker: BuildEngine, { cacheDirectory, signal }: ContainerBuildParts): Promise<void> {
  for (;;) {
    await delay(pollMs, undefined, { signal });
    const builder = await unlessMissing(docker.getContainer(buildName(cacheDirectory)).inspect());
    if (builder === undefined) return;
    const { Id, Created, State } = builder;
    const isRecent = [Created, State.FinishedAt].some((time) => Math.abs(Date.now() - Date.parse(time)) < stoppedMsMax);
    if (!State.Running && !isRecent) return void (await unlessMissing(docker.getContainer(Id).remove({ force: true })));
  }
}

function createBuilder(docker: BuildEngine, parts: ContainerBuildParts): Promise<BuildContainer> {
  const name = buildName(parts.cacheDirectory);
  return docker.createContainer({
    name,
    Image: parts.baseImage ?? officialImage,
    Cmd: ['bash', `${home}/deploy/node/docker/build-in-container.sh`],
    // With a terminal, the build prints each step when it starts.
    Tty: true,
    Env: [...downloadVariables(process.env, hostName), `SSL_CERT_FILE=${caFile}`, 'XDG_CACHE_HOME=/var/cache'],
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

/** Removes a cache directory's build container and volume. */
export async function removeBuild(
  docker: Pick<Docker, 'getContainer' | 'getVolume'>,
  cacheDirectory: string,
): Promise<void> {
  const name = buildName(cacheDirectory);
  await unlessMissing(docker.getContainer(name).remove({ force: true }));
  await unlessMissing(docker.getVolume(name).remove());
}
