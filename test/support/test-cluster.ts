import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import type { Writable } from 'node:stream';
import { checkResult, runCommand } from '../../pkg/cluster/host/run-command.ts';
import { cli, repository } from './checkout.ts';
import type { OrdinaryUser } from './ordinary-user.ts';
import { testDriver } from './test-driver.ts';

export interface TestClusterOptions {
  /** Default: `dev`. */
  readonly name?: string;
  /** Runs the commands as this user, offline and without a Docker Engine. */
  readonly user?: OrdinaryUser;
  /** Every command runs under this one, such as `prlimit`. */
  readonly wrapper?: readonly string[];
  /** The home of another test cluster, which then deletes this one too. */
  readonly home?: string;
}

/**
 * A cluster for a test, which is used through the command line. It has a home directory and a kubeconfig of its own.
 * All clusters in that directory, including forks, are deleted however this process ends.
 */
export class TestCluster {
  readonly name: string;
  readonly home: string;
  readonly stateDirectory: string;
  /** The variables with which `coxswain`, kubectl and Helm find the cluster. */
  readonly variables: Readonly<Record<string, string>>;
  readonly #options: TestClusterOptions;
  #cleanup: ChildProcessByStdio<Writable, null, null> | undefined;

  constructor(options: TestClusterOptions = {}) {
    this.#options = options;
    this.name = options.name ?? 'dev';
    // Node disks need a real file system, and /tmp is often in memory.
    this.home = options.home ?? options.user?.home ?? mkdtempSync(`${process.env['TMPDIR'] ?? '/var/tmp'}/coxswain-`);
    this.stateDirectory = path.join(this.home, 'state/coxswain/clusters', this.name);
    this.variables = {
      XDG_STATE_HOME: path.join(this.home, 'state'),
      KUBECONFIG: path.join(this.home, 'kubeconfig'),
      COXSWAIN_CLUSTER: this.name,
      ...(options.user && { COXSWAIN_OFFLINE: '1', DOCKER_HOST: `unix://${this.home}/none.sock` }),
    };
  }

  /** Returns another cluster in the same home directory, such as a fork. */
  named(name: string): TestCluster {
    return new TestCluster({ ...this.#options, name, home: this.home });
  }

  /** Returns the whole command line of a `coxswain` command for this cluster. Another built checkout can run it. */
  command(args: readonly string[], otherCheckout?: string): readonly [program: string, ...args: string[]] {
    const { user, wrapper = [] } = this.#options;
    const assignments = Object.entries(this.variables).map(([name, value]) => `${name}=${value}`);
    // A simulated user has the checkout and Node.js at other paths.
    const isSimulated = user !== undefined && user.checkout !== repository;
    const start = path.join(otherCheckout ?? user?.checkout ?? repository, path.relative(repository, cli));
    const platformFlags =
      testDriver() === 'docker' ? ['--require', path.join(import.meta.dirname, 'as-macos.cjs')] : [];
    const program = [isSimulated ? 'node' : process.execPath, ...platformFlags, start];
    const command = ['env', ...assignments, ...wrapper, ...program, ...args] as const;
    return user?.command(command) ?? command;
  }

  async create(...flags: readonly string[]): Promise<void> {
    await this.#options.user?.takeBuild();
    await this.coxswain(['create', this.name, `--driver=${testDriver()}`, ...flags]);
  }

  /** Returns the command's output. Rejects if it fails. */
  async coxswain(args: readonly string[], input = ''): Promise<string> {
    if (this.#options.home === undefined) this.#cleanup ??= this.#startCleanup();
    const [program, ...rest] = this.command(args);
    return checkResult(['coxswain', ...args], await runCommand(program, rest, { input }));
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.coxswain(['kubectl', ...args]);
  }

  async apply(manifest: string): Promise<void> {
    await this.coxswain(['kubectl', 'apply', '-f', '-'], manifest);
  }

  /** Deletes the home directory with all its clusters. */
  async remove(): Promise<void> {
    const cleanup = (this.#cleanup ??= this.#startCleanup());
    if (cleanup.exitCode === null) {
      cleanup.ref();
      cleanup.stdin.end();
      await once(cleanup, 'exit');
    }
    if (cleanup.exitCode !== 0) throw new Error(`failed to delete the clusters in ${this.home}`);
  }

  #startCleanup(): ChildProcessByStdio<Writable, null, null> {
    const args = [this.home, ...this.command(['delete', '--all', '--force'])];
    const script = path.join(import.meta.dirname, 'delete-on-exit.sh');
    const cleanup = spawn(script, args, { detached: true, stdio: ['pipe', 'ignore', 'inherit'] });
    cleanup.unref();
    return cleanup;
  }
}

/** Creates a cluster of the current user with the flags of `coxswain create`, calls `use`, and deletes the cluster. */
export async function withTestCluster<T>(
  name: string,
  flags: readonly string[],
  use: (cluster: TestCluster) => Promise<T>,
): Promise<T> {
  const cluster = new TestCluster({ name });
  try {
    process.stdout.write(`Creating the cluster "${name}"\n`);
    await cluster.create(...flags);
    return await use(cluster);
  } finally {
    await cluster.remove();
  }
}
