import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { withClusterSelector, type ClusterSelector } from '../../pkg/cluster/named/fix-commands.ts';
import { driverOfSpec } from '../../pkg/cluster/lifecycle/drivers.ts';
import type { ClusterHost } from '../../pkg/cluster/lifecycle/local-cluster.ts';
import { ClusterError } from '../../pkg/cluster/contracts/cluster-error.ts';
import { Progress } from '../../pkg/cluster/contracts/progress.ts';
import { onInterruption } from './interruption.ts';

export interface Installation {
  readonly bundle?: string | undefined;
  readonly deployDirectory?: string | undefined;
}

/** The output of one command. Suggested commands in it are rewritten to select the same cluster. */
export class Session {
  selector: ClusterSelector | undefined;

  readonly write = (text: string): void => {
    process.stdout.write(text);
  };

  readonly print = (line: string): void => this.write(`${withClusterSelector(this.selector, line)}\n`);

  readonly warn = (line: string): void => {
    process.stderr.write(`Warning: ${withClusterSelector(this.selector, line)}\n`);
  };

  /** Describes the running installation, or the one that `installation` points to. */
  host(installation: Installation = {}): ClusterHost {
    // Files in images and on nodes must be readable by non-root users. Secrets are written with an explicit mode.
    process.umask(0o022);
    const bundle = path.resolve(installation.bundle ?? realpathSync(process.argv[1] ?? ''));
    const deployDirectory = path.resolve(
      installation.deployDirectory ?? path.join(path.dirname(bundle), '..', 'deploy'),
    );
    if (!existsSync(path.join(deployDirectory, 'images')))
      throw new ClusterError(
        'missing-program',
        `${deployDirectory} does not exist: this installation contains only the node components`,
        'run the command from a checkout of the project, or install it with "npm install -g"',
      );
    const progress = new Progress(this.write, () => performance.now(), process.stdout.isTTY === true);
    const onInterrupt = (listener: () => void): (() => void) =>
      onInterruption(() => {
        listener();
        return 'ignore';
      });
    return {
      bundle,
      deployDirectory,
      driverOf: driverOfSpec,
      env: process.env,
      progress,
      print: this.print,
      onInterrupt,
    };
  }

  /** Prints the cause and the fix of a ClusterError, and sets the exit code. */
  async reporting(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (err) {
      if (!(err instanceof ClusterError)) throw err;
      process.stderr.write(withClusterSelector(this.selector, `\nfailed: ${err.message}\nfix:    ${err.fix}\n`));
      process.exitCode = 1;
    }
  }
}
