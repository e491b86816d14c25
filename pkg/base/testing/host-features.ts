/** Skips the tests that a host cannot run. The runner of `make test` lists them, and fails for them with STRICT=1. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { shellQuote } from '../shell/quote.ts';

export interface HostFeature {
  /** Completes the sentence "The test needs". */
  readonly name: string;
  readonly isPresent: () => boolean;
}

export function hostFeature(name: string, isPresent: boolean): HostFeature {
  return { name, isPresent: () => isPresent };
}

/** A feature that is present if a shell script succeeds. */
export function probedFeature(name: string, script: string): HostFeature {
  let result: boolean | undefined;
  const probe = (): boolean => spawnSync('sh', ['-c', script], { env: process.env, stdio: 'ignore' }).status === 0;
  return { name, isPresent: () => (result ??= probe()) };
}

export const linux = hostFeature('Linux', process.platform === 'linux');
export const rootUser = hostFeature('root', process.getuid?.() === 0);
export const rootNamespaces = probedFeature(
  'root with permission to create namespaces',
  'unshare --mount --net --pid --fork --mount-proc true',
);
export const userNamespaces = probedFeature('user namespaces', 'unshare --map-root-user --mount --net true');

const builtCommand = [process.execPath, path.resolve(import.meta.dirname, '../../../dist/coxswain/start.cjs')].map(
  shellQuote,
);
/** The current user can boot nodes whose disks are in a temporary directory. */
export const namespacesDriver = probedFeature(
  'a host that passes "coxswain doctor --driver=namespaces"',
  `XDG_STATE_HOME="\${TMPDIR:-/tmp}" ${builtCommand.join(' ')} doctor --driver=namespaces`,
);

/** A program on the PATH, or at an absolute path. */
export function installed(program: string): HostFeature {
  return probedFeature(program, `command -v ${program}`);
}

/** Returns what the host lacks, such as "needs root and jq", or undefined if it has all features. */
export function unmetNeeds(features: readonly HostFeature[]): string | undefined {
  const missing = features.filter((feature) => !feature.isPresent()).map(({ name }) => name);
  return missing.length === 0 ? undefined : `needs ${missing.join(' and ')}`;
}

type Define = (title: string, ...rest: unknown[]) => void;

/** Jest's report has no field for the reason of a skip, so the title carries it. */
function skippingWithout<T extends jest.It | jest.Describe>(features: readonly HostFeature[], define: T): T {
  const reason = unmetNeeds(features);
  if (reason === undefined) return define;
  function withReason(skip: Define): Define {
    return (title, ...rest) => skip(`${title} [left out: ${reason}]`, ...rest);
  }
  const each = (table: readonly unknown[]): Define => withReason(define.skip.each(table) as Define);
  return Object.assign(withReason(define.skip as Define), { each }) as unknown as T;
}

/** Use it in place of `test` or `test.each`: `testWith(linux)('reads /proc', ...)`. */
export function testWith(...features: readonly HostFeature[]): jest.It {
  return skippingWithout(features, test);
}

/** Use it in place of `describe` or `describe.each`. */
export function describeWith(...features: readonly HostFeature[]): jest.Describe {
  return skippingWithout(features, describe);
}
