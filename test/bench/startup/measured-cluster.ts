import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { repository } from '../../support/checkout.ts';
import type { Contender } from './contender.ts';
import { StartupMeter } from './meter.ts';

/** How each kind of cluster is created. `up` is the cluster of `make up`. */
export const createCommands = {
  create: ['create', 'bench'],
  kind: ['kind', 'create', 'cluster', '--name=bench'],
  up: ['create', '--preset=tutorial', '--state-dir=.coxswain'],
} as const;
export type StartCommand = keyof typeof createCommands;

/** Each checkout has its own cache, because a cache holds only one build. Another checkout may be read-only. */
export function cacheOfCheckout(checkout: string): string {
  const directory = path.resolve(checkout);
  return path.join(repository, directory === repository ? '.cache' : `.cache/beside-${path.basename(directory)}`);
}

/** A temporary cluster of one built checkout. A host's first cluster gets an empty cache. */
export class MeasuredCluster implements Contender {
  /** /tmp is often another file system than the cache, which would then be copied instead of linked. */
  readonly directory = mkdtempSync('/var/tmp/startup-');
  readonly meter: StartupMeter;
  readonly kubeconfig: string;
  readonly #checkout: string;
  readonly #cache: string;
  readonly #command: StartCommand;
  readonly #isNamed: boolean;
  #program: string;
  constructor(checkout: string, command: StartCommand, isFirstOfHost: boolean, cache?: string) {
    this.#checkout = checkout;
    this.#cache = cache ?? (isFirstOfHost ? path.join(this.directory, '.cache') : cacheOfCheckout(checkout));
    this.#program = path.resolve(checkout, 'dist/coxswain/start.cjs');
    this.#command = command;
    this.#isNamed = command !== 'up';
    const stateDirectory = path.join(this.directory, this.#isNamed ? 'state/coxswain/clusters/bench' : '.coxswain');
    this.kubeconfig = path.join(stateDirectory, 'kubeconfig');
    this.meter = new StartupMeter(stateDirectory);
  }

  get env(): NodeJS.ProcessEnv {
    return {
      ...process.env,
      XDG_STATE_HOME: path.join(this.directory, 'state'),
      XDG_CACHE_HOME: this.#cache,
      KUBECONFIG: path.join(this.directory, 'kubeconfig'),
    };
  }

  /** Returns the command line of `coxswain WORDS`. */
  command(words: readonly string[]): readonly string[] {
    return [process.execPath, this.#program, ...words];
  }

  async #run(words: readonly string[], isMeasured = false): Promise<void> {
    const command = this.command(words);
    const [program = '', ...args] = isMeasured ? ['sh', ...this.meter.measured(command)] : command;
    await promisify(execFile)(program, args, { cwd: this.directory, env: this.env });
  }

  /** Runs a `coxswain` command for this cluster. */
  async run(words: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<void> {
    const options = { cwd: this.directory, env: { ...this.env, ...env } };
    const [program = '', ...args] = this.command(words);
    await promisify(execFile)(program, args, options);
  }

  async create(flags: readonly string[]): Promise<ApiClient> {
    await this.#run([...createCommands[this.#command], ...flags], true);
    const dependencies = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
    return connectClient(loadKubeconfig(this.kubeconfig), dependencies);
  }

  /** Installs the two archives of `make package`, whose command is used from then on. Returns their size in MB. */
  async install(): Promise<number> {
    const packages = path.resolve(this.#checkout, 'dist/package');
    const names = readdirSync(packages).filter((name) => name.endsWith('.tgz'));
    if (names.length !== 2) throw new Error(`${packages} must have the two archives of one "make package"`);
    const archives = names.map((name) => path.join(packages, name));
    const prefix = path.join(this.directory, 'installed');
    const flags = ['--global', `--prefix=${prefix}`, `--cache=${this.directory}/npm`, '--offline', '--no-audit'];
    await promisify(execFile)('npm', ['install', ...flags, ...archives]);
    this.#program = path.join(prefix, 'bin/coxswain');
    return archives.reduce((sum, file) => sum + statSync(file).size, 0) / 1e6;
  }

  /** Returns the MB of the installation, the cache and the cluster. npm's own cache does not count. */
  async diskSpace(): Promise<number> {
    const { stdout } = await promisify(execFile)('du', ['-sx', '--block-size=1MB', '--exclude=npm', this.directory]);
    return Number.parseInt(stdout);
  }

  /** Builds the images unless the cache has them. */
  async warmCache(): Promise<void> {
    // A checkout of release 2.5.0 or older has another name for this command.
    await this.#run(['internal', 'build-images']).catch(() => this.#run(['cluster', 'images']));
  }

  get #selection(): string {
    return this.#isNamed ? '--name=bench' : '--state-dir=.coxswain';
  }

  async save(file: string): Promise<void> {
    await this.#run(['save', this.#selection, file]);
  }

  async delete(): Promise<void> {
    await this.#run(['delete', this.#selection]);
  }

  async close(): Promise<void> {
    // A cluster that failed to start has deleted itself.
    await this.delete().catch(() => undefined);
    this.meter.close();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
