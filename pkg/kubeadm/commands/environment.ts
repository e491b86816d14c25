import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { installedGitVersion } from '../../base/installed-version.ts';
import { SystemClock } from '../../base/clock.ts';
import { SystemRandom } from '../../base/random.ts';
import { randomToken } from '../cluster/tokens.ts';
import type { HostDefaults } from '../config/defaults.ts';
import { Patches } from '../node/patches.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import { NodeFiles } from '../node/files.ts';
import { SystemHost } from '../node/host.ts';
import type { RunContext } from '../node/run-context.ts';

/** The real host, clock and random source. Phases receive them through their context. */
export const clock = new SystemClock();
export const random = new SystemRandom();
export const host = new SystemHost(clock);

export function printLine(line: string): void {
  process.stdout.write(`${line}\n`);
}

export function printWarning(line: string): void {
  process.stderr.write(`${line}\n`);
}

export function hostDefaults(token?: string): HostDefaults {
  return {
    hostname: host.hostname,
    address: () => host.address(),
    randomToken: () => token ?? randomToken(random),
    kubernetesVersion: installedGitVersion(),
  };
}

/** `name` becomes part of the name of a dry run's output directory. */
export async function runContext(
  name: string,
  { dryRun, patches }: { readonly dryRun: boolean; readonly patches?: string | undefined },
): Promise<RunContext> {
  const files = dryRun
    ? new NodeFiles('/', { overlay: mkdtempSync(path.join(tmpdir(), `kubeadm-${name}-dryrun-`)) })
    : new NodeFiles('/');
  return {
    files,
    host,
    clock,
    random,
    printLine,
    warn: printWarning,
    dryRun,
    patches: patches === undefined ? new Patches() : await Patches.load(path.resolve(patches), files, printWarning),
  };
}

/** Prompts for confirmation on standard input. End of input counts as no. */
export async function confirm(requestOptions: string): Promise<void> {
  process.stdout.write(`${requestOptions} [y/N]: `);
  const lines = createInterface({ input: process.stdin });
  const reply = await new Promise<string>((resolve) => {
    lines.once('line', resolve);
    lines.once('close', () => resolve(''));
  });
  lines.close();
  if (reply.trim().toLowerCase() !== 'y')
    throw new KubeadmError(
      'bad-input',
      "won't proceed; the user didn't answer (Y|y) in order to continue; use --force to skip this prompt",
    );
}
