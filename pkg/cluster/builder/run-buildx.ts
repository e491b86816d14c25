/** Runs Buildx in the toolbox, where it has its libraries, and none of the user's settings for Docker. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { onAbort } from '../../base/signals.ts';
import { exitCodeOf } from '../host/run-command.ts';
import { pathInToolbox, Toolbox } from '../host/toolbox.ts';
import { sourcePolicy } from './base-images.ts';
import { BuildCache, cacheParts, type ImageDigests } from './build-cache.ts';
import type { BuildRequest } from './build-request.ts';
import { buildxArguments, buildxPaths } from './buildx-arguments.ts';
import { clientLoader } from './client-loader.ts';
import { dockerClients } from './install-buildkit.ts';
import { loginSocket } from './registry-logins.ts';
import { builderSockets } from './socket-paths.ts';
import { sendFiles, type BuilderFiles } from './toolbox-files.ts';

export interface BuildxRun {
  readonly stateDirectory: string;
  readonly programs: string;
  /** The build's own directory. */
  readonly directory: string;
  readonly contextKey: string;
  readonly pins: ImageDigests;
  readonly onOutput: (text: string) => void;
  readonly signal?: AbortSignal | undefined;
}

const buildxVariables = {
  HOME: '/run/home',
  TMPDIR: '/run',
  DOCKER_HOST: `unix://${buildxPaths.cache}/${cacheParts.sockets}/${builderSockets.dockerd}`,
  EXPERIMENTAL_BUILDKIT_SOURCE_POLICY: '/run/policy.json',
  // The engine then fetches the tokens of registries, with the cluster's proxy and CAs.
  BUILDKIT_NO_CLIENT_TOKEN: 'true',
  // It runs briefly, and would spend much of that time collecting garbage.
  GOGC: '400',
  BUILDX_GIT_INFO: 'false',
  BUILDX_METADATA_PROVENANCE: 'disabled',
};

/**
 * Usage: CACHE BUILD HIDDEN COMMAND...
 *
 * The sockets need short paths. BuildKit cancels the build when Buildx dies with this process.
 */
const startScript = `
  mount -t tmpfs buildx /run
  tar -xf - -C /
  mkdir ${buildxPaths.cache}
  mount --bind "$1" ${buildxPaths.cache}
  ln -s "$2" ${buildxPaths.build}
  [ -z "$3" ] || mount -t tmpfs -o mode=755 cover "$3"
  shift 3
  PATH=/run/bin:$PATH exec /usr/bin/setpriv --pdeathsig=KILL "$@"`;

const credentialHelper = `#!/bin/sh
exec curl --silent --fail --unix-socket ${buildxPaths.build}/${loginSocket} --data-binary @- http://logins
`;

function buildxFiles(request: BuildRequest, { contextKey, pins }: BuildxRun): BuilderFiles {
  const secrets = request.secrets.map(
    ({ base64 }, index) => [buildxPaths.secret(index), Buffer.from(base64, 'base64')] as const,
  );
  // The spaces keep a pattern from being a comment, and BuildKit would disregard an empty file.
  const ignoreFile = ` ${request.context.ignorePatterns.join('\n ')}\n`;
  return {
    ...Object.fromEntries(secrets),
    [buildxPaths.dockerfile]: request.dockerfile,
    [`${buildxPaths.dockerfile}.dockerignore`]: ignoreFile,
    [buildxVariables.EXPERIMENTAL_BUILDKIT_SOURCE_POLICY]: sourcePolicy(pins),
    [`${buildxVariables.HOME}/.docker/config.json`]: JSON.stringify({ credsStore: 'coxswain' }),
    [`${buildxVariables.HOME}/.docker/buildx/.buildNodeID`]: contextKey,
    '/run/bin/docker-credential-coxswain': credentialHelper,
  };
}

function buildxCommand(request: BuildRequest, { stateDirectory, programs, directory }: BuildxRun): readonly string[] {
  const cache = new BuildCache(stateDirectory).directory;
  const inCache = (file: string): string => path.join(buildxPaths.cache, path.relative(cache, file));
  // BuildKit reads the .dockerignore of a named context itself, so no pattern can exclude the cluster's directory.
  const state = pathInToolbox(stateDirectory);
  const hidesState = request.namedContexts.some(
    (named) => 'directory' in named && state.startsWith(path.join(buildxPaths.context(named), '/')),
  );
  return [
    ...['busybox', 'sh', '-ec', startScript, 'sh', pathInToolbox(cache), inCache(directory), hidesState ? state : ''],
    ...clientLoader('/', programs, inCache(programs)),
    inCache(path.join(programs, dockerClients.buildx)),
    ...buildxArguments(request),
  ];
}

/** Returns the exit code. */
export async function runBuildx(request: BuildRequest, run: BuildxRun): Promise<number> {
  const { stateDirectory, onOutput, signal } = run;
  signal?.throwIfAborted();
  const [program, ...args] = new Toolbox(stateDirectory).command(buildxCommand(request, run));
  // In its own session, Ctrl+C does not reach it.
  const child = spawn(program, args, { detached: true, cwd: '/', env: buildxVariables });
  sendFiles(buildxFiles(request, run), child.stdin);
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      if (signal?.aborted !== true) {
        onOutput(text);
      }
    });
  }
  const release = signal && onAbort(signal, () => child.kill('SIGTERM'));
  await once(child, 'close').finally(release);
  signal?.throwIfAborted();
  return exitCodeOf(child);
}
