import { mkdirSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { mustRun } from '../../pkg/cluster/host/run-command.ts';
import { isRoot } from '../../pkg/cluster/host/user-namespace.ts';
import { cacheOf, unpackedBuildNames } from '../../pkg/cluster/state/layout.ts';
import { OrdinaryUser } from '../e2e/smoke/ordinary-user.ts';
import { cli, repository } from './temporary-cluster.ts';

/** An offline cluster of a user without root, which is used only through the command line. */
export class UserCluster {
  readonly #user = new OrdinaryUser();
  readonly home = this.#user.home;
  readonly stateDirectory = path.join(this.home, 'state/coxswain/clusters/dev');
  readonly #wrapper: readonly string[];
  /** Every command runs under `wrapper`, such as `prlimit`. */
  constructor(wrapper: readonly string[] = []) {
    this.#wrapper = wrapper;
  }

  async create(...flags: readonly string[]): Promise<void> {
    await this.#copyImages();
    await this.coxswain(['create', 'dev', '--driver=namespaces', ...flags]);
  }

  /** Returns the command's output. Rejects if it fails. */
  coxswain(args: readonly string[], input = ''): Promise<string> {
    const variables = [`KUBECONFIG=${this.home}/kubeconfig`, 'COXSWAIN_CLUSTER=dev', 'COXSWAIN_OFFLINE=1'];
    // A simulated user cannot read the checkout, and has the build on its PATH.
    const program = isRoot() ? ['coxswain'] : [process.execPath, cli];
    return this.#user.run([...this.#wrapper, 'env', ...variables, ...program, ...args], input);
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.coxswain(['kubectl', ...args]);
  }

  async apply(manifest: string): Promise<void> {
    await this.coxswain(['kubectl', 'apply', '-f', '-'], manifest);
  }

  async remove(): Promise<void> {
    await this.coxswain(['delete', '--all', '--force']);
    this.#user.remove();
  }

  /** Gives the user the images of this checkout, which would take minutes to build again. */
  async #copyImages(): Promise<void> {
    const built = cacheOf(path.join(repository, '.coxswain'));
    const cache = path.join(this.home, 'cache');
    const images = path.join(cache, 'coxswain/images');
    mkdirSync(images, { recursive: true, mode: 0o700 });
    const names = readdirSync(built).filter((name) => !unpackedBuildNames.test(name));
    await mustRun('cp', ['-a', '--reflink=auto', ...names.map((name) => path.join(built, name)), images]);
    const owner = (await this.#user.run(['sh', '-c', 'echo "$(id -u):$(id -g)"'])).trim();
    await mustRun('chown', ['-hR', owner, cache]);
  }
}
