/** Runs clusters through the `coxswain` command. */
import { execFile, type ExecFileException } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { must } from '../../../../pkg/base/assert.ts';
import { checkResult, runCommand } from '../../../../pkg/cluster/host/run-command.ts';
import type { OrdinaryUser } from '../../../support/ordinary-user.ts';
import { TestCluster } from '../../../support/test-cluster.ts';
import { imageArchive } from '../image/image-archive.ts';
import type { FormerRelease } from '../model/places.ts';
import type { Copy, Killable, Operation, Setup } from '../model/sequence.ts';
import type { DrivenCluster, Driver } from './driver.ts';

export interface CommandDriverOptions {
  readonly user?: OrdinaryUser | undefined;
  /** The built checkouts of the releases to upgrade from. */
  readonly checkouts?: ReadonlyMap<FormerRelease, string>;
  /** The value of `--driver`. Default: `namespaces`. */
  readonly nodeDriver?: string;
}

const offline = { COXSWAIN_OFFLINE: '1' };

/** After a kill, the manual says to repeat these. The others need `coxswain start` first. */
const repeatable = ['create', 'fork', 'checkpoint', 'rollback', 'upgrade', 'start'];

/** How long each command took the last time. A kill comes after a fraction of that, however fast the host is. */
const durationsMs = new Map<string, number>();
const firstDurationMs = 3_000;

class CommandCluster implements DrivenCluster {
  readonly #newCluster: () => TestCluster;
  readonly #cluster: TestCluster;
  #setup: Setup;
  /** The checkout of the release that runs the commands, until the upgrade. */
  #formerCheckout: string | undefined;

  constructor(newCluster: () => TestCluster, setup: Setup, formerCheckout?: string) {
    this.#newCluster = newCluster;
    this.#cluster = newCluster();
    this.#setup = setup;
    this.#formerCheckout = formerCheckout;
  }

  async create(flags: readonly string[], release: FormerRelease | undefined): Promise<void> {
    const { isQuick, workers, version, hasFastTimers, hasIngress } = this.#setup;
    const settings = [`--workers=${workers}`, `--kubernetes-version=${version}`, ...flags];
    if (isQuick) settings.push('--quick');
    if (hasFastTimers) settings.push('--fast-timers');
    await this.#run(['create', this.#cluster.name, ...settings]);
    if (release === '2.5.0' && hasIngress)
      await this.#run(['shell', '--', 'kubeadm', 'init', 'phase', 'addon', 'ingress']);
  }

  kubeconfig(): Promise<string> {
    return this.#run(['kubeconfig']);
  }

  async perform(operation: Operation): Promise<void> {
    const run = (...args: string[]): Promise<unknown> => this.#runWithKill(args, operation);
    switch (operation.kind) {
      case 'load':
        await writeFile(this.#archive, imageArchive(operation.image, operation.build), { mode: 0o644 });
        await run('load', this.#archive);
        return rm(this.#archive);
      case 'checkpoint':
        await run('checkpoint', `--as=${operation.name}`);
        return;
      case 'rollback':
        await run('rollback', `--to=${operation.name}`);
        return;
      case 'delete-checkpoint':
        await run('checkpoint', `--delete=${operation.name}`);
        return;
      case 'stop-and-start':
        await run('stop', ...(operation.isForced === true ? ['--force'] : []));
        await run('start');
        return;
      case 'add-worker':
        this.#setup = { ...this.#setup, workers: this.#setup.workers + 1 };
        await run('start', `--workers=${this.#setup.workers}`);
        return;
      case 'change-version':
        await run('upgrade', `--kubernetes-version=${operation.version}`);
        return;
      case 'upgrade':
        this.#formerCheckout = undefined;
        await run('upgrade');
    }
  }

  async copy(step: Copy): Promise<DrivenCluster> {
    const copy = new CommandCluster(this.#newCluster, this.#setup);
    return deleteOnFailure(copy, async () => {
      const { name } = this.#cluster;
      if (step.kind === 'fork') return this.#runWithKill(['fork', name, copy.#cluster.name], step);
      await this.#runWithKill(['save', name, this.#archive], step);
      await copy.#runWithKill(['create', copy.#cluster.name, `--from=${this.#archive}`], step);
      await rm(this.#archive);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#run(['delete', this.#cluster.name, '--force']);
    await rm(this.#archive, { force: true });
  }

  get #archive(): string {
    return path.join(this.#cluster.home, `${this.#cluster.name}.tar`);
  }

  #durationKey(args: readonly string[]): string {
    return `${this.#setup.isQuick} ${args[0]}`;
  }

  async #run(args: readonly string[]): Promise<string> {
    const [program, ...rest] = this.#cluster.command(args, this.#formerCheckout);
    const startMs = performance.now();
    const result = await runCommand(program, rest, { env: offline });
    const output = checkResult(['coxswain', ...args], result);
    durationsMs.set(this.#durationKey(args), performance.now() - startMs);
    return output;
  }

  async #runWithKill(args: readonly string[], { killAt }: Killable): Promise<void> {
    if (killAt !== undefined) {
      const delayMs = killAt * (durationsMs.get(this.#durationKey(args)) ?? firstDurationMs);
      if (await succeedsBeforeKill(this.#cluster.command(args), delayMs)) return;
      if (!repeatable.includes(must(args[0], 'there is a command'))) await this.#run(['start']);
    }
    await this.#run(args);
  }
}

/** Resolves with false if it has killed the command. Rejects if the command has failed before that. */
async function succeedsBeforeKill(
  [program, ...args]: readonly [string, ...string[]],
  delayMs: number,
): Promise<boolean> {
  const options = { env: { ...process.env, ...offline }, timeout: Math.ceil(delayMs), killSignal: 'SIGKILL' } as const;
  try {
    await promisify(execFile)(program, args, options);
    return true;
  } catch (err) {
    if ((err as ExecFileException).signal === 'SIGKILL') return false;
    throw err;
  }
}

async function deleteOnFailure(cluster: DrivenCluster, create: () => Promise<void>): Promise<DrivenCluster> {
  try {
    await create();
    return cluster;
  } catch (err) {
    await cluster[Symbol.asyncDispose]();
    throw err;
  }
}

/** All clusters of a driver share a home directory, which is deleted however the process ends. */
export class CommandDriver implements Driver, AsyncDisposable {
  readonly #options: CommandDriverOptions;
  readonly #home: TestCluster;
  #clusterCount = 0;

  private constructor(options: CommandDriverOptions) {
    this.#options = options;
    this.#home = new TestCluster(options.user && { user: options.user });
  }

  static async start(options: CommandDriverOptions = {}): Promise<CommandDriver> {
    const driver = new CommandDriver(options);
    await options.user?.takeBuild();
    await driver.#home.coxswain(['list']);
    return driver;
  }

  create(setup: Setup, release: FormerRelease | undefined): Promise<DrivenCluster> {
    const { checkouts, nodeDriver = 'namespaces' } = this.#options;
    const checkout = release && must(checkouts?.get(release), `there is a checkout of release ${release}`);
    const cluster = new CommandCluster(() => this.#home.named(`sequence-${++this.#clusterCount}`), setup, checkout);
    return deleteOnFailure(cluster, () => cluster.create([`--driver=${nodeDriver}`], release));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#home.remove();
  }
}
