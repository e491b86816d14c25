import type { Outgoing, OutgoingRequest, Upgraded } from '../../apiserver/contracts/outgoing.ts';
import { functionOutgoing, type FunctionResponse, splitOutgoing } from '../../apiserver/outgoing/function-outgoing.ts';
import { cidrContains, parseCidr } from '../../api/addresses.ts';
import type { Clock } from '../../base/clock.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { TrackingClock } from './tracking-clock.ts';
import { handleKubeletRequest } from './kubelet-api.ts';
import { assertWithinLimit } from './limits.ts';
import { handleMetricsRequest, metricsIp } from './resource-metrics.ts';
import { SimulatedNodes, type SimulatedNodesOptions } from './simulated-nodes.ts';
import { openInProcessSocket, type InProcessSocket } from './in-process-socket.ts';

/** The range of simulated node and pod IPs. RFC 2544 reserves it for benchmarks, so no real network uses it. */
const simulatedRange = '198.18.0.0/15';

/** Serves an upgraded `exec`, `attach` or `port-forward` connection. Without it, these requests fail. */
export type JoinStreams = (request: OutgoingRequest, nodes: SimulatedNodes) => Promise<Upgraded | FunctionResponse>;

async function textOf(body: OutgoingRequest['body'] = ''): Promise<string> {
  if (typeof body === 'string') return body;
  const decoder = new TextDecoder();
  let text = '';
  for await (const chunk of body) text = assertWithinLimit(text + decoder.decode(chunk, { stream: true }));
  return text;
}

/** Owns the simulated nodes, and routes the API server's outbound requests to them. The nodes can be restarted. */
export class SimulatedCluster {
  #nodes: SimulatedNodes | undefined;
  #clock: TrackingClock | undefined;
  readonly #join: JoinStreams | undefined;
  readonly #certificateSources: SimulatedNodesOptions['certificateSources'];
  constructor(join?: JoinStreams, certificateSources?: SimulatedNodesOptions['certificateSources']) {
    this.#certificateSources = certificateSources;
    this.#join = join;
  }

  nodes(client: ApiClient, options: Omit<SimulatedNodesOptions, 'clock'>, deps: ClientDependencies): Runnable {
    this.#clock = new TrackingClock(deps.clock);
    this.#nodes = new SimulatedNodes(
      client,
      { ...options, clock: this.#clock, certificateSources: this.#certificateSources },
      deps,
    );
    return this.#nodes;
  }

  /** Returns the time of the next container or probe timer. */
  nextDueMs(): number {
    return this.#clock?.nextDueMs() ?? Infinity;
  }

  /** Opens an in-process `exec` or `attach` stream. Rejects if the user is not authorized. */
  async openSocket(path: string, client: ApiClient): Promise<InProcessSocket> {
    if (this.#nodes === undefined) throw new Error('this control plane has no simulated containers');
    await this.#nodes.adopted();
    return openInProcessSocket(path, this.#nodes, client);
  }

  /**
   * Handles requests to simulated nodes, pods and Services, and passes all others to `outside`. Requests to their IP
   * ranges never leave the process, even for unassigned addresses.
   */
  outgoing(
    outside: Outgoing,
    { clock, serviceRanges }: { readonly clock: Clock; readonly serviceRanges: readonly string[] },
  ): Outgoing {
    const ranges = [simulatedRange, ...serviceRanges].map(parseCidr).filter((range) => range !== undefined);
    const isSimulated = ({ host }: OutgoingRequest): boolean => ranges.some((range) => cidrContains(range, host));
    const nowMs = (): number => clock.nowMs();
    const inside = functionOutgoing(async (request) => {
      const nodes = this.#nodes;
      if (nodes === undefined) throw new Error('the simulated nodes have not started');
      await nodes.adopted();
      if (request.host === metricsIp) return handleMetricsRequest(request, nodes.measured(nowMs()));
      const isStream = /^\/(?:exec|attach|portForward)\//.test(request.path);
      if (nodes.podsAt(request.host) === undefined) return this.#proxy(request, nodes);
      if (!isStream) return handleKubeletRequest(request, { find: (...key) => nodes.find(...key), nowMs });
      if (this.#join === undefined)
        return { status: 501, body: 'streaming connections are not supported by this control plane' };
      return this.#join(request, nodes);
    });
    return splitOutgoing(isSimulated, inside, outside);
  }

  /** Serves a request to the proxy subresource of a pod or Service. */
  async #proxy(
    request: OutgoingRequest,
    nodes: SimulatedNodes,
  ): Promise<{ status: number; headers: Record<string, string>; body: string }> {
    const serve = nodes.reach(request.host, request.port);
    if (serve === undefined || serve === 'none')
      throw Object.assign(new Error('connect: connection refused'), { code: 'ECONNREFUSED' });
    const headers = Object.fromEntries(
      Object.entries(request.headers).map(([name, value]) => [name.toLowerCase(), String(value)]),
    );
    const { method, path, host: from } = request;
    const sent = { method, path, from, headers, body: await textOf(request.body) };
    const { status, type = 'text/html', body, headers: more } = await serve(sent);
    return { status, headers: { 'content-type': type, ...more }, body };
  }
}
