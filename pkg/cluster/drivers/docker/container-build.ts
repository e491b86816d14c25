/** Builds the node image in a container, for hosts that cannot build it themselves. */
import type { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type Docker from 'dockerode';
import { untilAborted } from '../../../base/signals.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { hostCaBundle } from '../../images/outbound/host-cas.ts';
import type { ImageBuild } from '../../rootfs/build-images.ts';
import { scriptCommand } from '../../host/shell-script.ts';
import { downloadVariables, loopbackPortsOf, sharedCacheVariables, volumeMount } from './container-config.ts';
import { openCommand } from './container-exec.ts';
import { archiveOf, downloadFile, installationArchive } from './container-files.ts';
import { hasStatus, isConflict, startContainer, unlessMissing } from './engine.ts';
import { HostRelay } from './host-relay.ts';
import { officialImage, pullImage } from './pull-image.ts';

/** An engine rejects a second container with this name, which makes it a lock. */
const builderName = 'coxswain-build';
const home = '/opt/coxswain';
const coxswain = ['node', `${home}/dist/coxswain.cjs`];
/** It is in the volume, which keeps packages and layers for the next build. */
const stateDirectory = `${volumeMount.Target}/build`;
const caFile = `${home}/host-cas.crt`;
/** A builder is also stopped while its owner copies files to it or from it. After this time, it has no owner. */
const stoppedMsMax = 120_000;
const pollMs = 500;

export interface ContainerBuild extends ImageBuild {
  /** The engine's architecture. */
  readonly architecture: string;
  /** The name of the official image in a registry that replaces Docker Hub. */
  readonly baseImage?: string | undefined;
}

/**
 * Builds the node image, and passes its archive for `docker load` to `use`. If another process is using the builder, it
 * waits for that one instead, and returns false.
 */
export function buildInContainer(
  docker: Docker,
  build: ContainerBuild,
  use: (archive: Readable, progress: (detail: string) => void) => Promise<void>,
): Promise<boolean> {
  const { baseImage = officialImage, architecture, caFiles, signal } = build;
  return build.progress.phase('node image built in a container', async (progress) => {
    await untilAborted(pullImage(docker, baseImage, progress, architecture), signal);
    const container = await createBuilder(docker, baseImage).catch((err: unknown) => {
      // Podman reports a name that is in use with status 500.
      if (!hasStatus(err, 409) && !isConflict(err, 'name')) throw err;
    });
    if (container === undefined) {
      progress('waiting for another build');
      await waitForBuilder(docker, signal);
      return false;
    }
    try {
      progress('copying the sources');
      const cas = archiveOf([{ target: caFile, content: await hostCaBundle(process.env, caFiles), mode: 0o644 }]);
      for (const part of [cas, installationArchive(build, home)]) await container.putArchive(part, { path: '/' });
      await untilAborted(runBuild(container, progress), signal);
      await use(await downloadFile(container, '/node.tar'), progress);
    } finally {
      await container.remove({ force: true });
    }
    return true;
  });
}

/** Waits until the builder is gone, and removes one that its owner has abandoned. It never stops a running build. */
async function waitForBuilder(docker: Docker, signal: AbortSignal | undefined): Promise<void> {
  for (;;) {
    await delay(pollMs, undefined, { signal });
    const builder = await unlessMissing(docker.getContainer(builderName).inspect());
    if (builder === undefined) return;
    const { Id, Created, State } = builder;
    const isRecent = [Created, State.FinishedAt].some((time) => Math.abs(Date.now() - Date.parse(time)) < stoppedMsMax);
    if (!State.Running && !isRecent) return void (await unlessMissing(docker.getContainer(Id).remove({ force: true })));
  }
}

/** A proxy or a mirror may be on the host's loopback interface. */
const relayedPorts = (): readonly number[] => loopbackPortsOf({ network: { mirrors: [] } }, process.env);

function createBuilder(docker: Docker, Image: string): Promise<Docker.Container> {
  const args = [stateDirectory, relayedPorts().join(' '), ...coxswain, 'node-image'];
  return docker.createContainer({
    name: builderName,
    Image,
    Cmd: [...scriptCommand('build-in-container.sh', args)],
    // With a terminal, the build prints each step when it starts.
    Tty: true,
    Env: [...downloadVariables(process.env), `SSL_CERT_FILE=${caFile}`, ...sharedCacheVariables],
    // containerd needs its own mounts and namespaces to unpack images.
    HostConfig: { CapAdd: ['SYS_ADMIN'], SecurityOpt: ['apparmor=unconfined', 'label=disable'], Mounts: [volumeMount] },
  });
}

async function runBuild(container: Docker.Container, progress: (detail: string) => void): Promise<void> {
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
  await startContainer(container, 'the container that builds the node image');
  const exited = new AbortController();
  const relay = new HostRelay({ start: () => openCommand(container, [...coxswain, 'internal', 'relay-to-host']) });
  relay.offer({ ports: relayedPorts(), clusters: [] });
  void relay.run(exited.signal);
  const { StatusCode } = (await container.wait().finally(() => exited.abort())) as { readonly StatusCode: number };
  if (StatusCode !== 0) throw buildFailure(text, StatusCode);
}

/** Parses the "failed: CAUSE" and "fix: ADVICE" lines that `coxswain node-image` prints. */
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
