import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { SystemClock } from '../../base/clock.ts';
import { SystemRandom } from '../../base/random.ts';
import { randomToken } from '../cluster/tokens.ts';
import type { MachineDefaults } from '../config/defaults.ts';
import { Patches } from '../node/patches.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import { NodeFiles } from '../node/files.ts';
import { SystemHost } from '../node/host.ts';
import type { RunContext } from '../node/run-context.ts';

/** The real machine, clock and random numbers; nothing below cmd/ reaches for them itself. */
export const clock = new SystemClock();
export const random = new SystemRandom();
export const host = new SystemHost(clock);

export function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

export function printWarning(line: string): void {
  process.stderr.write(`${line}\n`);
}

export function machineDefaults(token?: string): MachineDefaults {
  return { hostname: host.hostname, address: () => host.address(), randomToken: () => token ?? randomToken(random) };
}

/** `name` is that of the directory that a dry run writes to. */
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
    say,
    warn: printWarning,
    dryRun,
    patches: patches === undefined ? new Patches() : await Patches.load(path.resolve(patches), files, printWarning),
  };
}

/** Asks on the terminal, or reads the answer of a script. No answer is a no. */
export async function confirm(question: string): Promise<void> {
  process.stdout.write(`${question} [y/N]: `);
  const lines = createInterface({ input: process.stdin });
  const answer = await new Promise<string>((resolve) => {
    lines.once('line', resolve);
    lines.once('close', () => resolve(''));
  });
  lines.close();
  if (answer.trim().toLowerCase() !== 'y')
    throw new KubeadmError(
      'bad-input',
      "won't proceed; the user didn't answer (Y|y) in order to continue; --force or --yes, where the command has it, goes on without asking",
    );
}
