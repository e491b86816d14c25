import { VirtualClock } from '../../base/clock.ts';
import type { IpFamily } from '../../base/ip-address.ts';
import { defaultKubernetesVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { runServices } from '../../base/lifecycle.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { Informer } from '../../client/informer.ts';
import { endpointSlices, nodes, services } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import { Iptables, type CommandRunner } from '../../base/iptables/iptables.ts';
import { IptablesWriter } from '../iptables/iptables-writer.ts';
import { proxyFeatures } from '../proxy-features.ts';
import { Proxy } from '../proxy.ts';
import type { RuleWriter } from '../rule-writer.ts';
import { serviceKeyOf } from '../service-ports.ts';
import { proxySettings } from '../settings.ts';

/** A simulated kernel with chains that counts calls. */
export class Kernel {
  readonly chains = new Set<string>();
  /** The number of rules in each transaction. */
  readonly writes: number[] = [];
  #calls = new Map<string, number>();
  readonly run: CommandRunner = (executable, args, input) => {
    const [, , , table = '', command = '', chain = ''] = args;
    const call =
      executable === 'nft'
        ? `nft ${args[0]}`
        : executable.endsWith('tables-nft')
          ? `${executable} ${command}`
          : executable;
    this.#calls.set(call, (this.#calls.get(call) ?? 0) + 1);
    if (executable.endsWith('-restore')) this.#restore(input);
    const code = command === '-S' && !this.chains.has(`${table} ${chain}`) ? 1 : 0;
    return Promise.resolve({ code, stdout: '', stderr: '' });
  };
  #restore(input: string): void {
    const rules = input.split('\n').filter((line) => line.startsWith('-A')).length;
    if (rules > 0) this.writes.push(rules);
    for (const part of input.split('*').slice(1))
      for (const [, chain = ''] of part.matchAll(/^:(\S+)/gm)) this.chains.add(`${part.split('\n')[0]} ${chain}`);
  }
  takeCalls(): Readonly<Record<string, number>> {
    const calls = Object.fromEntries(this.#calls);
    this.#calls = new Map();
    return calls;
  }
}

/** The proxy of node `n`, set up like in its process, with the fake API server and a simulated kernel. */
export class ProxyRig {
  readonly clock = new VirtualClock(Date.parse('2026-11-20T14:00:00Z'));
  readonly #deps = { clock: this.clock, random: new SeededRandom(3), logger: silentLogger };
  readonly server = new FakeApiServer(this.#deps);
  readonly transport = new MemoryTransport(this.server);
  readonly kernel = new Kernel();
  addresses = ['192.168.1.101'];
  /** Read by `start`. */
  version: KubernetesVersion = defaultKubernetesVersion;
  readonly #stop = new AbortController();
  #running: Promise<void> = Promise.resolve();
  #proxy: Proxy | undefined;
  /** How many times the proxy computed the ports of a Service, counted by its slice lookups. */
  computed = 0;

  start(
    family: IpFamily,
    rules: RuleWriter = new IptablesWriter(new Iptables('nft', this.kernel.run, family)),
    config: Parameters<typeof proxySettings>[0] = {},
  ): void {
    const client = this.transport.client(this.#deps);
    const informers = {
      services: new Informer(client, services, {}, this.#deps),
      slices: new Informer(
        client,
        endpointSlices,
        { indexes: { service: (slice) => [serviceKeyOf(slice)] } },
        this.#deps,
      ),
      nodes: new Informer(client, nodes, { fieldSelector: 'metadata.name=n' }, this.#deps),
    };
    const byIndex = informers.slices.byIndex.bind(informers.slices);
    informers.slices.byIndex = (...args) => {
      this.computed++;
      return byIndex(...args);
    };
    const { run } = this.kernel;
    const { settings } = proxySettings(config);
    const { features } = proxyFeatures(settings.featureGates, settings.mode, this.version);
    const proxy = new Proxy(
      { nodeName: 'n', family, settings, features },
      { ...informers, ...this.#deps, nodeAddresses: () => this.addresses, rules, run },
    );
    this.#proxy = proxy;
    this.#running = runServices([...Object.values(informers), proxy], this.#stop.signal);
  }
  get problem(): string | undefined {
    return this.#proxy?.problem;
  }
  async advanceSeconds(seconds: number): Promise<void> {
    await advanceSeconds(this.clock, seconds);
  }
  async end(): Promise<void> {
    this.#stop.abort(new Error('test over'));
    await this.#running;
    if (this.clock.pendingTimers > 0) throw new Error('the proxy left a timer behind');
  }

  /** A Service with one backend on this node. */
  serve(index: number): void {
    const metadata = { namespace: 'a', name: `s${index}` };
    this.server.seed(services, {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { clusterIP: `10.96.${(index + 1) >> 8}.${(index + 1) & 255}`, type: 'ClusterIP', ports: [{ port: 80 }] },
      status: {},
    } as Service);
    this.server.seed(endpointSlices, {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { ...metadata, labels: { 'kubernetes.io/service-name': metadata.name } },
      addressType: 'IPv4',
      ports: [{ port: 80 }],
      endpoints: [{ addresses: [`172.16.${(index + 2) >> 8}.${(index + 2) & 255}`], nodeName: 'n' }],
    } as EndpointSlice);
  }
}
