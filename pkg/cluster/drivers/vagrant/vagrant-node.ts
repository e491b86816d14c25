import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { CommandOptions, CommandResult, ClusterNode } from '../../model/contracts/node.ts';
import { RemoteNode } from '../../host/remote-node.ts';
import { runCommand } from '../../host/run-command.ts';
import { shellQuote } from '../../../base/shell/quote.ts';

export interface VagrantNodeOptions extends Pick<ClusterNode, 'name' | 'ip' | 'isUp'> {
  /** The output of `vagrant ssh-config`, cached because Vagrant takes seconds to start. */
  readonly sshConfig: string;
  /** Runs `vagrant ARGUMENT...` and throws when it fails. */
  readonly vagrant: (args: readonly string[]) => Promise<unknown>;
}

/** One of Vagrant's virtual machines, reached by SSH. Commands run as root. */
export class VagrantNode extends RemoteNode implements ClusterNode {
  readonly name: string;
  readonly ip: string;
  readonly readyTimeoutMs = 30 * 60_000;
  /** The state at the last listing or the last power operation. */
  isUp: boolean;
  protected readonly fix = 'check that the VM is running with "vagrant status" in vagrant/';
  readonly #options: VagrantNodeOptions;
  constructor(options: VagrantNodeOptions) {
    super();
    this.name = options.name;
    this.ip = options.ip;
    this.isUp = options.isUp;
    this.#options = options;
  }

  get kubeletLog(): string {
    return `read the kubelet's log: cd vagrant && vagrant ssh ${this.name} -c "sudo journalctl -u kubelet"`;
  }

  exec(command: readonly string[], { env, ...options }: CommandOptions = {}): Promise<CommandResult> {
    const variables = Object.entries({ KUBECONFIG: '/etc/kubernetes/admin.conf', ...env });
    const words = ['sudo', 'env', ...variables.map(([name, value]) => `${name}=${value}`), ...command];
    return runCommand('ssh', ['-F', this.#options.sshConfig, this.name, words.map(shellQuote).join(' ')], options);
  }

  /** As the user vagrant, like `vagrant ssh`. */
  async shell(command: readonly string[] = []): Promise<number> {
    const remote = command.length === 0 ? [] : [command.map(shellQuote).join(' ')];
    const child = spawn('ssh', ['-F', this.#options.sshConfig, this.name, ...remote], { stdio: 'inherit' });
    const [code] = (await once(child, 'exit')) as [number | null];
    return code ?? 1;
  }

  async powerOff(): Promise<void> {
    await this.#options.vagrant(['halt', '--force', this.name]);
    this.isUp = false;
  }

  async powerOn(): Promise<void> {
    await this.#options.vagrant(['up', this.name]);
    this.isUp = true;
  }
}
