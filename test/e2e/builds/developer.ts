import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import type { CommandOptions, CommandResult } from '../../../pkg/cluster/model/contracts/node.ts';
import { buildEntries } from '../../../pkg/cluster/host/rootfs.ts';
import { checkResult, mustRun, runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { userCacheFiles } from '../../../pkg/cluster/model/state/layout.ts';
import { fetchBuildKit, withoutStepPrefixes } from '../../support/buildkit.ts';
import { eventually, repository } from '../cluster/cluster.ts';

const simulate = path.join(repository, 'test/platforms/hosts/simulate.sh');

/** The variables with which this host reaches Debian's mirror. */
const networkVariables = Object.entries(process.env)
  .filter(([name]) => /^((https?|no)_proxy|DEBIAN_(MIRROR|ARCHIVE)|SSL_CERT_FILE)$/i.test(name))
  .map(([name, value]) => `${name}=${value}`);

/** A user with an offline cluster and no engine, on a simulated host. */
export class Developer {
  readonly home = mkdtempSync('/var/tmp/coxswain-build-');
  readonly stateDirectory = path.join(this.home, 'state/coxswain/clusters/default');
  readonly buildStores = path.join(this.home, 'cache/coxswain/builds');
  readonly #traits: string;
  #projects = 0;
  #pods = 0;
  /** Keeps the network namespace of a user who needs no download. */
  #network: ChildProcess | undefined;
  readonly #registries: ChildProcess[] = [];
  /** `traits` are those of simulate.sh. */
  constructor(traits: string) {
    this.#traits = traits;
  }

  /** Creates the cluster from the repository's images. Without `downloads`, the host has BuildKit, and no network. */
  async createCluster(flags: readonly string[], downloads: boolean): Promise<void> {
    await this.#prepare(this.stateDirectory, downloads);
    await this.coxswain('create', '--driver=namespaces', ...flags);
  }

  /** Installs the `kind` and `docker` scripts, and creates kind's default cluster. */
  async createKindCluster(): Promise<void> {
    await this.#prepare(path.join(this.stateDirectory, '../kind'), false);
    await mustRun('chown', [`--reference=${this.home}`, path.join(this.home, 'bin')]);
    await this.coxswain('kind', '--install', path.join(this.home, 'bin'), '--docker');
    await this.coxswain('kind', 'create', 'cluster');
  }

  async #prepare(stateDirectory: string, downloads: boolean): Promise<void> {
    const command = [path.join(repository, 'dist/coxswain/start.cjs'), 'internal', 'build-images'];
    await mustRun(process.execPath, [...command, `--state-dir=${repository}/.coxswain`]);
    const source = path.join(repository, '.coxswain/cache');
    const cache = path.join(stateDirectory, 'cache');
    const entries = (await buildEntries(source, 'portable')).map((name) => path.join(source, name));
    chmodSync(this.home, 0o755);
    mkdirSync(cache, { recursive: true });
    await mustRun('cp', ['-a', ...entries, cache]);
    if (!downloads) {
      await this.#cacheBuildKit();
      this.#network?.kill();
      const network = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']);
      await once(network.stdout, 'data');
      this.#network = network;
    }
    // This makes the user the owner of the home directory.
    await this.run(['true']);
    const directories = ['state', 'cache'].map((name) => path.join(this.home, name)).filter(existsSync);
    await mustRun('chown', ['-R', `--reference=${this.home}`, ...directories]);
  }

  /** Fills the user's cache, as the first build of an earlier cluster would have. */
  async #cacheBuildKit(): Promise<void> {
    const versions = userCacheFiles.buildPrograms.pathIn(path.join(this.home, 'cache/coxswain'));
    mkdirSync(versions, { recursive: true, mode: 0o700 });
    await mustRun('cp', ['-a', '--update', await fetchBuildKit(), versions]);
  }

  /** Starts a registry of the user's own, which no cluster knows. */
  async startRegistry(port: number): Promise<void> {
    const network = `--net=/proc/${must(this.#network?.pid, 'the user has a network namespace')}/ns/net`;
    const command = [process.execPath, path.join(import.meta.dirname, 'host-registry.ts')];
    this.#registries.push(spawn('nsenter', [network, ...command, `${this.home}/registry-${port}`, String(port)]));
    const responds = async (): Promise<boolean> => (await this.run(['curl', `127.0.0.1:${port}/v2/`])).code === 0;
    await eventually('the registry responds', responds, Boolean);
  }

  /** Like `withDocker`, but returns the script's output, and rejects if it fails. */
  async shell(script: string, cluster = 'default'): Promise<string> {
    const prefix = `export COXSWAIN_CLUSTER=${cluster}; eval "$(coxswain docker-env)"`;
    return checkResult([script], await this.run(['sh', '-ec', `${prefix}; ${script}`]));
  }

  async remove(): Promise<void> {
    await this.run(['coxswain', 'delete', '--all']);
    this.#registries.forEach((registry) => registry.kill());
    this.#network?.kill();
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
    const network = `--net=/proc/${this.#network?.pid ?? process.pid}/ns/net`;
    return runCommand('nsenter', [network, simulate, ...args], { ...options, env: { KEEP_NETWORK: '1' } });
  }

  /** Returns the command's output. Rejects if it fails. */
  async coxswain(...args: readonly string[]): Promise<string> {
    return checkResult(args, await this.run(['coxswain', ...args]));
  }

  /** Runs a script in a shell that has applied `coxswain docker-env`. */
  withDocker(script: string): Promise<CommandResult> {
    return this.run(['sh', '-ec', `eval "$(coxswain docker-env)"; ${script}`]);
  }

  /** Returns what an image prints on a node that must have it already. Without a script, it runs its own command. */
  async podOutput(image: string, script?: string, nodeName = 'w1-k8s'): Promise<string> {
    const name = `probe-${++this.#pods}`;
    const flags = [
      `--image=${image}`,
      '--image-pull-policy=Never',
      `--overrides=${JSON.stringify({ spec: { nodeName } })}`,
    ];
    const command = script === undefined ? [] : ['--command', '--', 'sh', '-c', script];
    await this.coxswain('kubectl', 'run', name, '--restart=Never', ...flags, ...command);
    await this.coxswain('kubectl', 'wait', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=2m', `pod/${name}`);
    return this.coxswain('kubectl', 'logs', name);
  }

  /** Returns what the steps of a build have printed. Rejects if it fails. */
  async build(...args: readonly string[]): Promise<string> {
    const result = await this.run(['coxswain', 'image', 'build', ...args]);
    checkResult(args, result);
    return withoutStepPrefixes(result.stderr);
  }
}
