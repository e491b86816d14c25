/** Interprets what Buildx prints. */
import { advice, type Advice, coxswain } from '../../base/advice.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import { ClusterError, offlineFix } from '../model/contracts/cluster-error.ts';
import type { ImageDigests } from './build-cache.ts';

const outputCharactersMax = 64 * 1024;

/** The first rule whose pattern matches the error gives the fix. */
const fixes: readonly (readonly [RegExp, Advice])[] = [
  [/did not complete successfully/, "see the step's output above"],
  [/"git": executable file not found|git binary/, 'clone the repository in a RUN step, or into the build context'],
  [/the cluster is offline/, offlineFix],
  [/x509: /, advice`trust the CA of the server with ${coxswain('start', '--ca', 'FILE')}`],
  [/^cannot pull .*(authoriz|denied|authentication)/is, 'check the name, and log in with "docker login"'],
  [/no match for platform/, 'use a base image for that platform, or omit --platform'],
  [
    /^cannot pull docker\.io\/library\/(nginx|busybox):.*(dial tcp|the host cannot reach)/s,
    advice`check the host's network, or run ${coxswain('start', '--offline')} to use the built-in image`,
  ],
  [/^cannot pull /, "check the image's name, and that the host can reach its registry"],
  [
    /": not found$|^lstat .*no such file/,
    'check that the build context has the file, and that .dockerignore does not exclude it',
  ],
  [/error from sender/, 'make the file readable, or list it in .dockerignore'],
  [/unknown flag: -*parents/, 'move COPY --parents from the ONBUILD instruction to the Dockerfile that needs it'],
  [
    /invalid field '|unexpected key '/,
    'remove that option from RUN --mount; instead of U, use uid= and gid= or a COPY --chown',
  ],
  [/no space left on device/, advice`free some disk space, for example with ${coxswain('prune')}`],
  [/code = Unavailable|error reading from server/, 'the builder has exited; check that the host has free memory'],
  [
    /\/var\/lib\/containerd|snapshot .* not (found|exist)/,
    advice`the build cache may be damaged; ${coxswain('prune')} removes it`,
  ],
];

const emulatorFix = "build for the nodes' platform, or install an emulator such as qemu-user-static on the host";

export class BuildOutput {
  readonly #requestedTags = new Set<string>();
  readonly #digests = new Map<string, Set<string>>();
  #tail = '';

  read(text: string): void {
    const lines = this.#tail.slice(this.#tail.lastIndexOf('\n') + 1) + text;
    // The lines that a step prints have a time after their number, so they cannot match.
    for (const [, name = ''] of lines.matchAll(/^#\d+ \[.*?\] load metadata for (\S+)\n/gm)) {
      this.#requestedTags.add(normalizeImage(name) ?? name);
    }
    for (const [, name = '', digest = ''] of lines.matchAll(/^#\d+ resolve (\S+)@(sha256:\w{64})/gm)) {
      this.#digests.set(name, (this.#digests.get(name) ?? new Set<string>()).add(digest));
    }
    this.#tail = (this.#tail + text).slice(-outputCharactersMax);
  }

  /** What the tags of the base images have resolved to. A digest in the Dockerfile says nothing about its tag. */
  get baseImages(): ImageDigests {
    const images: Record<string, string> = {};
    for (const name of this.#requestedTags) {
      const [digest, other] = this.#digests.get(name) ?? [];
      if (digest !== undefined && other === undefined) {
        images[name] = digest;
      }
    }
    return images;
  }

  /** Returns the error for a build that has failed. */
  failure(exitCode: number): ClusterError {
    const [, ...errors] = this.#tail.split(/^ERROR: /m);
    const cause = errors.at(-1)?.trim();
    if (cause === undefined) {
      const lastLines = this.#tail.trim().split('\n').slice(-3).join('\n');
      const fix = advice`check that the host has free memory, and run ${coxswain('doctor')}`;
      return new ClusterError('command-failed', `the builder exited with code ${exitCode}: ${lastLines}`, fix);
    }
    const [, absence] = /403 (image .*?); the cluster is offline: /.exec(cause) ?? [];
    if (absence !== undefined) {
      return new ClusterError('command-failed', absence, advice`the cluster is offline: ${offlineFix}`);
    }
    const message = cause
      .replace(/^(failed to (build|solve|compute cache key|calculate checksum of ref \S+): )+/, '')
      .replace(/^(\S+: )?failed to resolve source metadata for /, 'cannot pull ');
    const [, fix = 'check the Dockerfile and the flags'] = fixes.find(([pattern]) => pattern.test(message)) ?? [];
    // The runtime reports this as the last output of the step.
    const needsEmulator = /exec format error\n(.* coxswain: .*\n)?-{6}\n/i.test(this.#tail);
    return new ClusterError('command-failed', message, needsEmulator ? emulatorFix : fix);
  }
}
