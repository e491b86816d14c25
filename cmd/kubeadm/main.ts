import { OptionError } from '../../pkg/base/options.ts';
import { explain, KubeadmError } from '../../pkg/kubeadm/config/kubeadm-error.ts';
import { findKubeadmCommand, type KubeadmCommand, type Found } from './command-line.ts';
import { certsCommands } from './commands/certs.ts';
import { completionCommand } from './commands/completion.ts';
import { configCommands } from './commands/config.ts';
import { initCommands } from './commands/init.ts';
import { joinCommands } from './commands/join.ts';
import { resetCommands } from './commands/reset.ts';
import { tokenCommands } from './commands/token.ts';
import { upgradeCommands } from './commands/upgrade.ts';
import { versionCommand } from './commands/version.ts';

export const kubeadmCommands: readonly KubeadmCommand[] = [
  ...initCommands,
  ...joinCommands,
  ...resetCommands,
  ...tokenCommands,
  ...certsCommands,
  ...configCommands,
  ...upgradeCommands,
  versionCommand,
  completionCommand(() => kubeadmCommands),
];

/** Upstream exits with 2 for a failed preflight check. We also use 2 for an invalid command line or file. */
function exitCode(err: unknown): number {
  const isInput =
    err instanceof OptionError || (err instanceof KubeadmError && ['bad-input', 'preflight'].includes(err.code));
  return isInput ? 2 : 1;
}

const stackFrom = 5;

function fail(err: unknown, verbosity: number): never {
  process.stderr.write(`error: ${explain(err)}\n`);
  if (verbosity >= stackFrom && err instanceof Error) process.stderr.write(`${err.stack ?? ''}\n`);
  process.exit(exitCode(err));
}

export async function main(argv: readonly string[]): Promise<void> {
  let found: Found | string;
  try {
    found = findKubeadmCommand(kubeadmCommands, argv);
  } catch (err) {
    fail(err, 0);
  }
  if (typeof found === 'string') {
    process.stdout.write(found);
    return;
  }
  const { command, invocation } = found;
  const { options } = invocation;
  try {
    if (options.optional('rootfs') !== undefined)
      throw new OptionError('--rootfs is not supported: use "chroot DIRECTORY kubeadm ..." instead');
    await command.run(invocation);
  } catch (err) {
    fail(err, options.int('v'));
  }
  // Exit explicitly, because connections to the API server may linger.
  process.exit(0);
}
