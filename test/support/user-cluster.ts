import path from 'node:path';
import { OrdinaryUser } from '../e2e/smoke/ordinary-user.ts';
import { cli, repository } from './temporary-cluster.ts';

/** An offline cluster of a user without root, which is used only through the command line. */
export class UserCluster {
  readonly home: string;
  readonly stateDirectory: string;
  readonly #user: OrdinaryUser;
  readonly #wrapper: readonly string[];
  /** Every command runs under `wrapper`, such as `prlimit`. */
  constructor(wrapper: readonly string[] = [], user = new OrdinaryUser()) {
    this.home = user.home;
    this.stateDirectory = path.join(user.home, 'state/coxswain/clusters/dev');
    this.#user = user;
    this.#wrapper = wrapper;
  }

  async create(...flags: readonly string[]): Promise<void> {
    await this.#user.takeBuild();
    await this.coxswain(['create', 'dev', '--driver=namespaces', ...flags]);
  }

  /** Returns the command's output. Rejects if it fails. */
  coxswain(args: readonly string[], input = ''): Promise<string> {
    const variables = [`KUBECONFIG=${this.home}/kubeconfig`, 'COXSWAIN_CLUSTER=dev', 'COXSWAIN_OFFLINE=1'];
    variables.push(`DOCKER_HOST=unix://${this.home}/none.sock`);
    // A simulated user cannot read the checkout, and has the build on its PATH.
    const program = this.#user.checkout === repository ? [process.execPath, cli] : ['coxswain'];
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
}
