import { existsSync } from 'node:fs';
import path from 'node:path';
import { advice, coxswain } from '../../../base/advice.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode, DownOptions, NodeDriver } from '../../model/contracts/node.ts';
import type { DriverOptions } from '../../host/driver-options.ts';
import { mustRun, runCommand } from '../../host/run-command.ts';
import { VagrantNode } from './vagrant-node.ts';
import { removeKubeconfig } from '../../host/removal.ts';
import { apiPort } from '../../model/contracts/topology.ts';
import { vagrantInstallFix } from './host-checks.ts';
import { OwnedVms, vagrantDirectory } from './owned-vms.ts';
import { stateFiles, cacheOf } from '../../model/state/layout.ts';
import type { CompleteSpec } from '../../model/settings/cluster-spec.ts';
import { plannedNodes } from '../../model/settings/resolve.ts';

/** Returns the input of the Vagrantfile. It must define each of the `known` VMs, even if fewer are wanted now. */
export function vagrantVariables(spec: CompleteSpec, known: readonly string[]): Readonly<Record<string, string>> {
  return {
    WORKERS: String(Math.max(spec.workers, ...known.map((name) => workerNumber(name) ?? 0))),
    NETWORK: spec.vagrantNetwork,
    COXSWAIN_KUBERNETES_VERSION: spec.kubernetesVersion,
  };
}

/**
 * Runs nodes as VirtualBox or libvirt VMs. The Vagrantfile creates the whole cluster, and this class only calls
 * Vagrant.
 */
export class VagrantDriver implements NodeDriver {
  readonly apiServer = undefined;
  readonly sharedAddress = undefined;
  readonly #options: DriverOptions;
  /** The directory of the Vagrantfile. */
  readonly #directory: string;
  readonly #vms: OwnedVms;
  constructor(options: DriverOptions) {
    this.#options = options;
    this.#directory = vagrantDirectory(options.deployDirectory);
    this.#vms = new OwnedVms(options.stateDirectory, this.#directory);
  }

  get #sshConfig(): string {
    return stateFiles.sshConfig.pathIn(this.#options.stateDirectory);
  }

  async up(progress: (detail: string) => void, signal?: AbortSignal): Promise<readonly ClusterNode[]> {
    const { deployDirectory, stateDirectory, bundle, spec } = this.#options;
    const existing = await this.#existing();
    this.#rejectForeign(existing);
    progress('building the Debian package');
    const cache = cacheOf(stateDirectory);
    const packages = path.join(path.dirname(bundle), 'package');
    await mustRun(path.join(deployDirectory, 'package', 'build-package.sh'), [cache, bundle, packages]);
    await this.#vms.record(
      existing,
      plannedNodes(spec).map(({ name }) => name),
    );
    await this.#vms.adopt();
    await this.#vagrant(['up'], progress, signal).finally(async () => this.#vms.record(await this.#existing()));
    await stateFiles.sshConfig.write(stateDirectory, await this.#vagrant(['ssh-config']));
    return this.nodes();
  }

  /** Installs the package that `up` has built on VMs that existed before. */
  async installPackage(progress: (detail: string) => void, signal?: AbortSignal): Promise<void> {
    await this.#vagrant(['provision'], progress, signal);
  }

  /** The VMs in the Vagrant directory, whatever created them. */
  async #states(): Promise<ReturnType<typeof vagrantStates>> {
    return vagrantStates(await this.#vagrant(['status', '--machine-readable']));
  }

  async #existing(): Promise<readonly string[]> {
    return (await this.#states()).map(({ name }) => name);
  }

  #rejectForeign(existing: readonly string[]): void {
    const own = this.#vms.select(existing);
    const foreign = existing.filter((name) => !own.includes(name));
    if (foreign.length > 0)
      throw new ClusterError(
        'boot-failed',
        `the vagrant driver runs one cluster at a time, and these VMs belong to another: ${foreign.join(', ')}`,
        advice`delete that cluster (see ${coxswain('list')}), or run "vagrant destroy" in ${this.#directory} if you created them there`,
      );
  }

  async nodes(): Promise<readonly VagrantNode[]> {
    if (!existsSync(this.#sshConfig)) return [];
    const states = await this.#states();
    const own = this.#vms.select(states.map(({ name }) => name));
    return states
      .filter(({ name }) => own.includes(name))
      .map(({ name, state }) => {
        const worker = workerNumber(name);
        return new VagrantNode({
          name,
          ip: `${this.#options.spec.vagrantNetwork}.${worker === undefined ? 10 : 100 + worker}`,
          isUp: state === 'running',
          sshConfig: this.#sshConfig,
          vagrant: (args) => this.#vagrant(args),
        });
      });
  }

  async #vagrant(args: readonly string[], onLine?: (line: string) => void, interrupt?: AbortSignal): Promise<string> {
    const variables = vagrantVariables(this.#options.spec, this.#vms.known);
    const env = { VAGRANT_CWD: this.#directory, VAGRANT_DOTFILE_PATH: this.#vms.data, ...variables };
    const options = { env, interrupt, ...(onLine && { onLine: (line: string) => onLine(line.trim()) }) };
    const result = await runCommand('vagrant', args, options).catch((cause: unknown) => {
      throw new ClusterError('missing-program', 'vagrant is not installed', vagrantInstallFix, { cause });
    });
    if (result.code !== 0) throw vagrantFailure(args, result.stdout, result.stderr);
    return result.stdout;
  }

  /** Without the names of VMs, Vagrant would apply the command to all of them. */
  async #runForOwnVms(...args: readonly string[]): Promise<void> {
    const own = this.#vms.mayExist ? this.#vms.select(await this.#existing()) : [];
    if (own.length > 0) await this.#vagrant([...args, ...own]);
  }

  halt({ force } = { force: false }): Promise<void> {
    return this.#runForOwnVms('halt', ...(force ? ['--force'] : []));
  }

  async down({ purge }: DownOptions): Promise<void> {
    await this.#runForOwnVms('destroy', '--force');
    const { stateDirectory, spec } = this.#options;
    if (purge && this.#vms.mayExist)
      await removeKubeconfig(stateDirectory, `https://${spec.vagrantNetwork}.10:${apiPort}`);
    await this.#vms.release();
    for (const file of [stateFiles.sshConfig, stateFiles.vms]) await file.remove(stateDirectory);
  }
}

function workerNumber(name: string): number | undefined {
  const digits = /^w(\d+)-k8s$/.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/**
 * Lists the existing VMs in the output of `vagrant status --machine-readable`, whose lines are time,name,type,value.
 */
export function vagrantStates(text: string): readonly { readonly name: string; readonly state: string }[] {
  return text
    .split('\n')
    .map((line) => line.split(','))
    .filter(([, , type, state]) => type === 'state' && state !== 'not_created')
    .map(([, name = '', , state = '']) => ({ name, state }));
}

/** Parses the "failed: CAUSE" and "fix: ADVICE" lines of the Vagrantfile's checks, or else reports the last lines. */
export function vagrantFailure(args: readonly string[], stdout: string, stderr: string): ClusterError {
  const own = /^failed: ([^\n]*)\nfix: +(.*)$/ms.exec(stderr);
  if (own !== null) return new ClusterError('boot-failed', own[1] ?? '', (own[2] ?? '').trim());
  const words = `${stdout.trimEnd()}\n${stderr.trimEnd()}`.trim().split('\n').slice(-12).join('\n');
  return new ClusterError(
    'boot-failed',
    `vagrant ${args.join(' ')} failed: ${words}`,
    'see "Troubleshoot Vagrant" in docs/servers.md, then run the command again to resume',
  );
}
