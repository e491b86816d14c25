import type { Outgoing, OutgoingRequest, Sender, Upgraded } from '../../apiserver/contracts/outgoing.ts';
import { functionOutgoing } from '../../apiserver/outgoing/function-outgoing.ts';
import { cidrContains, parseCidr } from '../../api/addresses.ts';
import type { Clock } from '../../base/clock.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { DueClock } from './tracking-clock.ts';
import { answerKubelet } from './kubelet-api.ts';
import { answerMetricsRequest, metricsIp } from './resource-metrics.ts';
import { SimulatedNodes, type SimulatedNodesOptions } from './simulated-nodes.ts';
import { openInProcessSocket, type InProcessSocket } from './in-process-socket.ts';

/** The addresses of played nodes and pods: no real network uses them. */
const playedRange = '198.18.0.0/15';

/** Joins a client of `exec`, `attach` or `port-forward` with a played container. Absent: these answer an error. */
export type JoinStreams = (request: OutgoingRequest, nodes: SimulatedNodes) => Upgraded;

/** Played nodes, and the API server's way to them. The nodes can be ended and started anew. */
export class SimulatedCluster {
  #nodes: SimulatedNodes | undefined;
  #clock: DueClock | undefined;
  readonly #join: JoinStreams | undefined;
  constructor(join?: JoinStreams) {
    this.#join = join;
  }

  nodes(client: ApiClient, options: Omit<SimulatedNodesOptions, 'clock'>, deps: ClientDependencies): Runnable {
    this.#clock = new DueClock(deps.clock);
    this.#nodes = new SimulatedNodes(client, { ...options, clock: this.#clock }, deps);
    return this.#nodes;
  }

  /** When a container or a probe does something next. */
  nextDueMs(): number {
    return this.#clock?.nextDueMs() ?? Infinity;
  }

  /** Joins a user with a container, without a connection. Rejects if the user may not. */
  async openSocket(path: string, client: ApiClient): Promise<InProcessSocket> {
    if (this.#nodes === undefined) throw new Error('this control plane plays no containers');
    await this.#nodes.adopted();
    return openInProcessSocket(path, this.#nodes, client);
  }

  /**
   * Answers requests for played nodes, pods and Services, and leaves all others to `outside`. Nothing for addresses of
   * theirs leaves the process, also if nobody has them.
   */
  outgoing(
    outside: Outgoing,
    { clock, serviceRanges }: { readonly clock: Clock; readonly serviceRanges: readonly string[] },
  ): Outgoing {
    const ranges = [playedRange, ...serviceRanges].map(parseCidr).filter((range) => range !== undefined);
    const isPlayed = ({ host }: OutgoingRequest): boolean => ranges.some((range) => cidrContains(range, host));
    const nowMs = (): number => clock.nowMs();
    const inside = functionOutgoing(async (request) => {
      const nodes = this.#nodes;
      if (nodes === undefined) throw new Error('the nodes have not started');
      await nodes.adopted();
      if (request.host === metricsIp) return answerMetricsRequest(request, nodes.measured(nowMs()));
      const isStream = /^\/(?:exec|attach|portForward)\//.test(request.path);
      if (nodes.podsAt(request.host) === undefined) return this.#page(request, nodes);
      if (!isStream) return answerKubelet(request, { find: (...key) => nodes.find(...key), nowMs });
      if (this.#join === undefined) return { status: 501, body: 'no streams to containers from here' };
      return this.#join(request, nodes);
    });
    const choose = (sender: Sender): Sender => ({
      send: (request) => (isPlayed(request) ? inside : sender).send(request),
      upgrade: (request) => (isPlayed(request) ? inside : sender).upgrade(request),
    });
    return {
      ...choose(outside),
      keepAlive: (perServerMax) => {
        const kept = outside.keepAlive(perServerMax);
        return { ...choose(kept), close: () => kept.close() };
      },
      lookup: (host) => outside.lookup(host),
    };
  }

  /** A page that a pod serves, for the proxies of pods and Services. */
  async #page(
    request: OutgoingRequest,
    nodes: SimulatedNodes,
  ): Promise<{ status: number; headers: Record<string, string>; body: string }> {
    const serve = nodes.reach(request.host, request.port);
    if (serve === undefined || serve === 'none')
      throw Object.assign(new Error('connect: connection refused'), { code: 'ECONNREFUSED' });
    const headers = Object.fromEntries(
      Object.entries(request.headers).map(([name, value]) => [name.toLowerCase(), String(value)]),
    );
    const {
      status,
      type = 'text/html',
      body,
      headers: more,
    } = await serve({ method: request.method, path: request.path, from: request.host, headers });
    return { status, headers: { 'content-type': type, ...more }, body };
  }
}
