import { SystemClock } from '../../../base/clock.ts';
import { defaultKubernetesVersion } from '../../../base/kubernetes-version.ts';
import { jsonTransportResponse, type Transport, type TransportRequest } from '../../../client/transport.ts';
import { type ControlPlane, startControlPlane } from '../../../libraries/embedded/control-plane.ts';
import { fakeNodeLabels, fakeNode } from '../../../libraries/embedded/fake-nodes/fake-node.ts';
import { runKubectl } from '../../../kubectl/run.ts';
import type { Outcome } from '../outcome/outcome.ts';
import type { CommandEnvironment } from '../simulation/simulation.ts';
import { whatIf } from '../what-if.ts';

const clock = new SystemClock();
const signal = new AbortController().signal;
const masters = 'system:masters';
const amounts = { cpu: '2', memory: '4Gi', pods: '20' };

/** A test cluster of fake nodes with two CPUs each. */
export class SmallCluster {
  /** The requests that `whatIf` sent to the cluster. */
  readonly requests: TransportRequest[] = [];
  readonly controlPlane: ControlPlane;
  /** The number of further lists of a resource that fail with status 500. */
  readonly failures = new Map<string, number>();
  #nodes = 0;
  private constructor(controlPlane: ControlPlane) {
    this.controlPlane = controlPlane;
  }

  static async start(nodes: readonly string[], manifests: string): Promise<SmallCluster> {
    const cluster = new SmallCluster(await startControlPlane({ labelledNodes: true }));
    for (const name of nodes) await cluster.addNode(name);
    await cluster.kubectl('apply -f -', manifests);
    return cluster;
  }

  async addNode(name: string): Promise<void> {
    const { metadata, status, ...node } = fakeNode(name, this.#nodes++, clock.nowMs(), defaultKubernetesVersion);
    const labels = { ...metadata.labels, ...fakeNodeLabels };
    const sized = { ...status, capacity: amounts, allocatable: amounts };
    await this.kubectl('create -f -', JSON.stringify({ ...node, metadata: { ...metadata, labels }, status: sized }));
  }

  #world(input: string): CommandEnvironment {
    return { namespace: 'default', readFile: () => Promise.resolve(input) };
  }

  /** Runs kubectl and returns its output. Rejects if it fails. */
  async kubectl(line: string, input = ''): Promise<string> {
    const transport = this.controlPlane.transport('kubernetes-admin', masters);
    let [out, err] = ['', ''];
    const terminal = {
      ...this.#world(input),
      transport,
      clock,
      out: (text: string) => void (out += text),
      err: (text: string) => void (err += text),
    };
    const code = await runKubectl(line.split(' '), terminal, signal);
    if (code !== 0) throw new Error(`kubectl ${line}: ${err}`);
    return out;
  }

  whatIf(line: string, { user = 'kubernetes-admin', groups = [masters], input = '' } = {}): Promise<Outcome> {
    const inner = this.controlPlane.transport(user, ...groups);
    const transport: Transport = {
      close: () => inner.close(),
      send: (request) => {
        this.requests.push(request);
        const resource = request.path.replace(/^.*\/|\?.*$/g, '');
        const failures = this.failures.get(resource) ?? 0;
        if (failures === 0) return inner.send(request);
        this.failures.set(resource, failures - 1);
        const status = { kind: 'Status', status: 'Failure', code: 500, message: 'etcdserver: leader changed' };
        return Promise.resolve(jsonTransportResponse(500, JSON.stringify(status)));
      },
    };
    return whatIf(line.split(' '), { transport, clock }, this.#world(input), signal);
  }

  stop(): Promise<void> {
    return this.controlPlane.stop();
  }
}
