/** Interprets what Buildah prints. */
import { ClusterError } from '../contracts/cluster-error.ts';
import type { BuilderResult } from './builder-sandbox.ts';

const lineCharactersMax = 200;

/** Notes the images of the steps that a build has run or found in the cache. */
export class StepImages {
  /** The first 12 digits of their IDs. */
  readonly ids = new Set<string>();
  /** The full ID with which a successful build ends. With --iidfile, Buildah would not print those of the steps. */
  lastImage: string | undefined;
  #partialLine = '';

  read(text: string): void {
    const lines = (this.#partialLine + text).split('\n');
    this.#partialLine = (lines.pop() ?? '').slice(-lineCharactersMax);
    for (const line of lines) {
      // The output of a step need not end with a newline.
      const [, id] = /--> ([0-9a-f]{12})$/.exec(line.slice(-lineCharactersMax)) ?? [];
      if (id !== undefined) {
        this.ids.add(id);
      }
      if (/^[0-9a-f]{64}$/.test(line)) {
        this.lastImage = line;
      }
    }
  }
}

/** The first rule whose pattern matches Buildah's error gives the fix. */
const fixes: readonly (readonly [RegExp, string])[] = [
  [/exec format error/i, "build for the nodes' platform, or install an emulator such as qemu-user-static on the host"],
  [/secret should have syntax/, 'Buildah mounts secrets only as files; read /run/secrets/ID in the step'],
  [/"git": executable file not found/, 'clone the repository in a RUN step, or into the build context'],
  [/the cluster is offline/, 'load the image with "coxswain load IMAGE", or run "coxswain start --offline=false"'],
  [/x509: /, 'trust the CA of the server with "coxswain start --ca FILE"'],
  [/initializing source .*(unauthorized|denied|authentication)/is, 'check the name, and log in with "docker login"'],
  [/initializing source /, "check the image's name, and that the host can reach its registry"],
  [
    /checking on sources under/,
    'check that the build context has the file, and that .dockerignore does not exclude it',
  ],
  [/while running runtime: exit status/, "see the step's output above"],
  [
    /\/var\/lib\/storage|layer not known|image not known/,
    'the build cache may be damaged; "coxswain prune" removes it',
  ],
];

/** Returns the last error in Buildah's output, without the details of its implementation. */
function lastError(output: string): string | undefined {
  // The output of a step need not end with a newline, and its command may have the word too.
  const start = [...output.matchAll(/^Error: |Error: (?=building at STEP)/gm)].at(-1);
  return (
    start &&
    output
      .slice(start.index + start[0].length)
      .replace(/ &imagebuilder\.Step\{.*/s, '')
      .trim()
  );
}

/** Returns the error for a command of Buildah that has failed. */
export function buildahError({ code, output }: BuilderResult): ClusterError {
  const cause = lastError(output);
  if (cause === undefined) {
    const lastLines = output.trim().split('\n').slice(-3).join('\n');
    const fix = 'check that the host has free memory, and run "coxswain doctor"';
    return new ClusterError('command-failed', `the builder exited with code ${code}: ${lastLines}`, fix);
  }
  // The cluster's registry explains a missing image better than the registry that Buildah has tried last.
  const [, absence, advice] = /manifest unknown: (image .*?); the cluster is offline: (.*?)\]/.exec(cause) ?? [];
  if (absence !== undefined && advice !== undefined) {
    return new ClusterError('command-failed', absence, `the cluster is offline: ${advice}`);
  }
  // The runtime reports on the line before.
  const evidence = /^.*exec format error.*\n(.*\n)?.*Error: building at STEP/im.exec(output)?.[0] ?? cause;
  const [, fix = 'check the Dockerfile and the flags'] = fixes.find(([pattern]) => pattern.test(evidence)) ?? [];
  const message = cause
    .replace(
      /^creating build container: unable to copy from source \S+ initializing source docker:\/\//,
      'cannot pull ',
    )
    .replace(/\(Mirrors also failed: \[127\.0\.0\.1:[^\]]*manifest unknown\]\): /, '')
    .replace(/checking on sources under "\/contexts\/\d+": (copier: stat: )?/, '')
    .replace('while running runtime: ', '');
  return new ClusterError('command-failed', message, fix);
}
