import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { advice, coxswain } from '../../base/advice.ts';
import type { KubeletCalls } from '../../kubelet/contracts/rollback-calls.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { NodeCalls, ObjectCalls } from './contracts.ts';
import type { AgentCall, AgentReply } from './agent-protocol.ts';

/** One session with the agent of a node, or of that agent with its kubelet. */
export class AgentClient {
  readonly node = this.#remote<NodeCalls>('node');
  readonly objects = this.#remote<ObjectCalls>('objects');
  readonly kubelet = this.#remote<KubeletCalls>('kubelet');
  readonly #socket: Socket;
  readonly #nodeName: string;
  readonly #responses: AsyncIterator<string, unknown>;

  /** Resolves with undefined if no agent is listening. */
  static async connect(socketPath: string, nodeName: string): Promise<AgentClient | undefined> {
    const socket = connect(socketPath);
    return once(socket, 'connect').then(
      () => new AgentClient(socket, nodeName),
      () => undefined,
    );
  }

  constructor(socket: Socket, nodeName: string) {
    this.#socket = socket;
    this.#nodeName = nodeName;
    const lines = createInterface({ input: socket });
    this.#responses = lines[Symbol.asyncIterator]();
    // The pending call reports the end of the connection.
    lines.on('error', () => undefined);
    socket.on('error', () => undefined).on('close', () => lines.close());
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Returns an object whose methods run in the agent. */
  #remote<Calls extends object>(target: AgentCall['target']): Calls {
    const remoteMethod = (method: string): unknown => {
      return (...args: readonly unknown[]) => this.#call({ target, method, args });
    };
    return new Proxy({} as Calls, { get: (_, method: string) => remoteMethod(method) });
  }

  async #call(request: AgentCall): Promise<unknown> {
    this.#socket.write(`${JSON.stringify(request)}\n`);
    const response = await this.#responses.next().catch(() => undefined);
    if (response === undefined || response.done === true) {
      const fix = advice`run ${coxswain('start')} if the node has stopped, and repeat the command`;
      throw new ClusterError('not-up', `the connection to ${this.#nodeName} has closed`, fix);
    }
    const { value, error } = JSON.parse(response.value) as AgentReply;
    if (error !== undefined) throw new ClusterError(error.code, error.message, error.fix);
    return value;
  }
}
