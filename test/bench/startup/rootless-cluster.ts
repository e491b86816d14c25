import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, statSync } from 'node:fs';
import path from 'node:path';
import { repository } from '../../support/checkout.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';
import { cacheOfCheckout, MeasuredCluster, type StartCommand } from './measured-cluster.ts';

/** Returns a user who has the nodes of a checkout, and the path at which that user can read the checkout. */
export async function userWithNodes(checkout: string): Promise<{ user: OrdinaryUser; visibleCheckout: string }> {
  const builder = new MeasuredCluster(checkout, 'create', false);
  await builder.warmCache().finally(() => builder.close());
  const user = new OrdinaryUser();
  await user.takeBuild(path.join(cacheOfCheckout(checkout), 'coxswain/images'));
  // The user sees another checkout only if its directories are readable.
  const directory = path.resolve(checkout);
  return { user, visibleCheckout: directory === repository ? user.checkout : directory };
}

/**
 * The cluster of an ordinary user with subordinate IDs. Simulating that user takes a tenth of a second, which must not be
 * measured. One process therefore keeps the simulation, and each command enters its mount namespace.
 */
export class RootlessCluster extends MeasuredCluster {
  readonly #user: OrdinaryUser;
  readonly #simulation: ChildProcess;
  readonly #enter: readonly string[];

  private constructor(checkout: string, command: StartCommand, user: OrdinaryUser, simulation: ChildProcess) {
    super(checkout, command, false, path.join(user.home, 'cache'));
    this.#user = user;
    this.#simulation = simulation;
    const { uid, gid } = statSync(user.home);
    chownSync(this.directory, uid, gid);
    const flags = [`--target=${simulation.pid}`, '--mount', `--setuid=${uid}`, `--setgid=${gid}`];
    this.#enter = ['nsenter', ...flags, '--', 'env', `--chdir=${this.directory}`];
  }

  static async open(checkout: string, command: StartCommand): Promise<RootlessCluster> {
    const { user, visibleCheckout } = await userWithNodes(checkout);
    // cat echoes when the simulation is complete, and exits with this process.
    const [program, ...args] = user.command(['cat']);
    const simulation = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    simulation.stdin.write('\n');
    await once(simulation.stdout, 'data');
    return new RootlessCluster(visibleCheckout, command, user, simulation);
  }

  override get env(): NodeJS.ProcessEnv {
    const { XDG_STATE_HOME, XDG_CACHE_HOME, KUBECONFIG } = super.env;
    const { home } = this.#user;
    const PATH = `${home}/bin:/usr/bin:/bin`;
    return { HOME: home, PATH, COXSWAIN_OFFLINE: '1', XDG_STATE_HOME, XDG_CACHE_HOME, KUBECONFIG };
  }

  override command(words: readonly string[]): readonly string[] {
    return [...this.#enter, 'node', ...super.command(words).slice(1)];
  }

  override async close(): Promise<void> {
    await super.close();
    this.#simulation.stdin?.end();
    await once(this.#simulation, 'close');
    this.#user.remove();
  }
}
