import type { Container } from 'dockerode';
import { advice, type Advice, coxswain } from '../../../base/advice.ts';
import { hostnameOfNode } from '../../model/contracts/topology.ts';
import type { ClusterNode, CommandOptions, CommandResult } from '../../model/contracts/node.ts';
import { RemoteNode } from '../../host/remote-node.ts';
import type { AgentMethods, NodeAction, NodeState } from './agent-methods.ts';
import { attachCommand, execCommand } from './container-exec.ts';

/** A node whose commands run through `docker exec`. */
export abstract class ContainerNode extends RemoteNode implements ClusterNode {
  readonly name: string;
  readonly hostname: string | undefined;
  readonly ip: string;
  readonly ipv6: string | undefined;
  readonly readyTimeoutMs = 120_000;
  readonly sharesDisk = true;
  /** The state at the last listing or the last power operation. */
  isUp: boolean;
  isPaused: boolean | undefined;
  notice: string | undefined;
  readonly container: Container;
  protected readonly fix = advice`check the nodes with ${coxswain('status')}`;
  /** The command that enters the node from its container. */
  readonly #enter: readonly string[];
  constructor(state: NodeState, container: Container, enter: readonly string[] = []) {
    super();
    ({ name: this.name, hostname: this.hostname, ip: this.ip, ipv6: this.ipv6 } = state);
    ({ isUp: this.isUp, isPaused: this.isPaused, notice: this.notice } = state);
    this.container = container;
    this.#enter = enter;
  }

  get kubeletLog(): Advice {
    return advice`read /var/log/kubelet.log on ${hostnameOfNode(this)} (${coxswain('shell', hostnameOfNode(this))})`;
  }

  exec(command: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    const variables = Object.entries(options.env ?? {});
    const changes = [
      ...variables.flatMap(([name, value]) => (value === undefined ? ['-u', name] : [])),
      ...variables.flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`])),
    ];
    const env = changes.length === 0 ? [] : ['env', ...changes];
    return execCommand(this.container, [...this.#enter, ...env, ...command], options);
  }

  shell(command: readonly string[] = []): Promise<number> {
    return attachCommand(this.container, [...this.#enter, ...(command.length === 0 ? ['bash'] : command)]);
  }

  abstract powerOff(): Promise<void>;
  abstract powerOn(): Promise<void>;
}

/** A node of the namespaces driver that runs in a cluster's container. */
export class NestedNode extends ContainerNode {
  readonly #agent: AgentMethods;
  constructor(state: NodeState, container: Container, enter: readonly string[], agent: AgentMethods) {
    super(state, container, enter);
    this.#agent = agent;
  }

  #act(action: NodeAction): Promise<void> {
    return this.#agent.node({ name: this.name, action });
  }

  async setPaused(isPaused: boolean): Promise<void> {
    await this.#agent.pause({ name: this.name, isPaused });
    this.isPaused = isPaused;
  }

  async powerOff(): Promise<void> {
    await this.#act('powerOff');
    this.isUp = false;
  }

  async powerOn(): Promise<void> {
    await this.#act('powerOn');
    this.isUp = true;
  }

  async setLink(isUp: boolean): Promise<void> {
    await this.#act(isUp ? 'connect' : 'disconnect');
  }
}
