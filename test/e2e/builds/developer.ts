import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { CommandOptions, CommandResult } from '../../../pkg/cluster/contracts/node.ts';
import { buildEntries } from '../../../pkg/cluster/host/rootfs.ts';
import { checkResult, mustRun, runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { provideBuildah } from '../../support/buildah.ts';
import { repository } from '../cluster/cluster.ts';

const simulate = path.join(repository, 'test/platforms/hosts/simulate.sh');

/** The variables with which this host reaches Debian's mirror. */
const networkVariables = Object.entries(process.env)
  .filter(([name]) => /^((https?|no)_proxy|DEBIAN_(MIRROR|ARCHIVE)|SSL_CERT_FILE)$/i.test(name))
  .map(([name, value]) => `${name}=${value}`);

/** A user with an offline cluster and no engine, on a simulated host. */
export class Developer {
  readonly home = mkdtempSync('/var/tmp/coxswain-build-');
  readonly stateDirectory = path.join(this.home, 'state/coxswain/clusters/default');
  readonly #traits: string;
  #projects = 0;
  /** `traits` are those of simulate.sh. */
  constructor(traits: string) {
    this.#traits = traits;
  }

  /** Creates the cluster from the repository's images. Unless `downloads` is set, it has Buildah already. */
  async createCluster(flags: readonly string[], downloads: boolean): Promise<void> {
    const source = path.join(repository, '.coxswain/cache');
    const cache = path.join(this.stateDirectory, 'cache');
    const entries = (await buildEntries(source, 'portable')).map((name) => path.join(source, name));
    chmodSync(this.home, 0o755);
    mkdirSync(cache, { recursive: true });
    await mustRun('cp', ['-a', ...entries, cache]);
    if (!downloads) {
      await provideBuildah(this.stateDirectory);
    }
    // This makes the user the owner of the home directory.
    await this.run(['true']);
    await mustRun('chown', ['-R', `--reference=${this.home}`, path.join(this.home, 'state')]);
    await this.coxswain('create', '--driver=namespaces', ...flags);
  }

  async remove(): Promise<void> {
    await this.run(['coxswain', 'delete', '--all']);
    rmSync(this.home, { recursive: true, force: true });
  }

  /** Writes files, by default to a new directory, and returns that. */
  project(files: Readonly<Record<string, string>>, directory = `${this.home}/project-${++this.#projects}`): string {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
      writeFileSync(path.join(directory, name), text);
    }
    return directory;
  }

  run(command: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    const args = [this.home, this.#traits, 'env', ...networkVariables, ...command];
    return runCommand(simulate, args, { ...options, env: { KEEP_NETWORK: '1' } });
  }

  /** Returns the command's output. Rejects if it fails. */
  async coxswain(...args: readonly string[]): Promise<string> {
    return checkResult(args, await this.run(['coxswain', ...args]));
  }

  /** Returns what the steps of a build have printed. Rejects if it fails. */
  async build(...args: readonly string[]): Promise<string> {
    const result = await this.run(['coxswain', 'image', 'build', ...args]);
    checkResult(args, result);
    return result.stderr;
  }
}
