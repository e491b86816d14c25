import { compareUtf8 } from '../../../base/bytes.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import { WorkQueue } from '../../../base/workqueue.ts';
import type { Persisted } from '../../../client/resource.ts';
import { nodes, services } from '../../../client/resources.ts';
import { tryEach } from '../../../client/try-each.ts';
import type { Node, Service } from '../../../generated/types/core-v1.ts';
import type { CloudContext } from '../contracts.ts';
import { assignAddresses } from './assignment.ts';
import { providerOf } from '../service-controller.ts';
import { balancerAddresses, localName } from './local-provider.ts';

/** The node annotation with the load balancer addresses that the node announces. `node-network` configures them. */
export const addressesAnnotation = 'coxswain.io/load-balancer-addresses';
const excludedLabel = 'node.kubernetes.io/exclude-from-external-load-balancers';
/** kube-proxy's health port, which cloud load balancers also probe. */
const proxyHealthPort = 10256;
const probePeriodMs = 5_000;
/** The probe interval after a failed probe. */
const suspicionPeriodMs = 1_000;
const failuresMax = 2;

/** Whether http://ADDRESS:PORT/healthz returns 200. */
export type ProbeHealth = (address: string, port: number) => Promise<boolean>;

/** Another load balancer announces its own addresses. */
function isOurs(service: Service): boolean {
  return service.spec.type === 'LoadBalancer' && providerOf(service) === localName;
}

/**
 * Chooses the node that announces each load balancer address, and fails over when it becomes unhealthy. Nodes are
 * probed as a cloud load balancer would: on kube-proxy's health port, or on the Service's health check port if only
 * nodes with endpoints may serve it. Only nodes that hold an address are probed regularly.
 */
export class AddressAnnouncer implements Runnable {
  readonly name = 'load-balancer-address-controller';
  readonly #context: CloudContext;
  readonly #probe: ProbeHealth;
  readonly #queue: WorkQueue;
  /** Failed probes in a row, by address and port. */
  readonly #failures = new Map<string, number>();
  /** The probes of this round. Services share nodes, and each node is probed once. */
  #probes = new Map<string, Promise<boolean>>();
  /** Whether a probe of this round has failed. */
  #hasFailed = false;
  /** Whether the last round found no address. */
  #isIdle = false;
  constructor(context: CloudContext, probe: ProbeHealth) {
    this.#context = context;
    this.#probe = probe;
    this.#queue = new WorkQueue({ name: this.name, clock: context.clock, logger: context.logger, workers: 1 });
    context.informers.informer(services).onChange(({ object, previous }) => {
      const text = (service: Service | undefined): string =>
        service === undefined || !isOurs(service) || balancerAddresses(service).length === 0
          ? ''
          : [...balancerAddresses(service), healthPort(service)].join();
      if (text(object) !== text(previous)) this.#queue.add('assign');
    });
    context.informers.informer(nodes).onChange(({ object, previous }) => {
      // A round reads all nodes, so it is skipped while there is nothing to assign or withdraw.
      if (this.#isIdle && announced(object).length === 0) return;
      if (previous === undefined || isEligible(object) !== isEligible(previous)) this.#queue.add('assign');
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const { informers } = this.#context;
    await Promise.all([
      informers.informer(services).waitForSync({ signal }),
      informers.informer(nodes).waitForSync({ signal }),
    ]).catch(() => undefined);
    await this.#queue.run(async () => {
      this.#isIdle = false;
      this.#isIdle = !(await this.#assign());
      return this.#isIdle ? {} : { requeueAfterMs: this.#periodMs };
    }, signal);
  }

  get #periodMs(): number {
    return this.#hasFailed ? suspicionPeriodMs : probePeriodMs;
  }

  /** Returns whether there is any address to monitor. */
  async #assign(): Promise<boolean> {
    const { informers, logger } = this.#context;
    this.#probes = new Map();
    this.#hasFailed = false;
    const instances = informers.informer(nodes).list();
    const owners = new Map(instances.flatMap((node) => announced(node).map((address) => [address, node] as const)));
    const balanced = informers.informer(services).list().filter(isOurs);
    const needs = await Promise.all(
      balanced.flatMap((service) =>
        balancerAddresses(service).map(async (address) => {
          const owner = owners.get(address);
          const usable = await this.#usable(instances, owner, healthPort(service));
          return { address, current: owner?.metadata.name, usable };
        }),
      ),
    );
    const assigned = assignAddresses(needs);
    const announce = async (node: Persisted<Node>): Promise<void> => {
      const wanted = [...assigned]
        .filter(([, name]) => name === node.metadata.name)
        .map(([address]) => address)
        .sort(compareUtf8);
      if (wanted.join() === announced(node).join()) return;
      await this.#context.client.patch(
        nodes,
        { name: node.metadata.name },
        { type: 'merge', body: { metadata: { annotations: { [addressesAnnotation]: wanted.join() || null } } } },
      );
      logger.info(
        { node: node.metadata.name, addresses: wanted, had: announced(node) },
        'assigned load-balancer addresses',
      );
    };
    await tryEach(instances, announce).catch((err: unknown) => {
      // The back-off of the retries must not delay the failover of other addresses.
      this.#queue.addAfter('assign', this.#periodMs);
      throw err;
    });
    return needs.length > 0;
  }

  /** Returns only the current node while it is healthy, and otherwise all healthy nodes. */
  async #usable(instances: readonly Node[], owner: Node | undefined, port: number): Promise<readonly string[]> {
    const names = (list: readonly Node[]): readonly string[] => list.map(({ metadata }) => metadata.name ?? '');
    if (owner !== undefined && isEligible(owner) && (await this.#isHealthy(owner, port, failuresMax)))
      return names([owner]);
    const others = instances.filter((node) => node !== owner && isEligible(node));
    const responses = await Promise.all(others.map((node) => this.#isHealthy(node, port, 1)));
    return names(others.filter((_, index) => responses[index]));
  }

  /** Whether the node responded, or has failed fewer than `failures` times in a row. */
  async #isHealthy(node: Node, port: number, failures: number): Promise<boolean> {
    const address = node.status.addresses?.find(({ type }) => type === 'InternalIP')?.address;
    if (address === undefined) return false;
    const key = `${address} ${String(port)}`;
    const response = this.#probes.get(key) ?? this.#request(key, address, port);
    this.#probes.set(key, response);
    return (await response) || (this.#failures.get(key) ?? 0) < failures;
  }

  async #request(key: string, address: string, port: number): Promise<boolean> {
    const responses = await this.#probe(address, port);
    if (responses) this.#failures.delete(key);
    else {
      this.#hasFailed = true;
      this.#failures.set(key, (this.#failures.get(key) ?? 0) + 1);
    }
    return responses;
  }
}

function announced({ metadata }: Node): readonly string[] {
  return (metadata.annotations?.[addressesAnnotation] ?? '').split(',').filter((address) => address !== '');
}

function healthPort({ spec }: Service): number {
  return spec.externalTrafficPolicy === 'Local' ? (spec.healthCheckNodePort ?? proxyHealthPort) : proxyHealthPort;
}

function isEligible({ metadata, status }: Node): boolean {
  return (
    metadata.labels?.[excludedLabel] === undefined &&
    metadata.deletionTimestamp === undefined &&
    status.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') === true
  );
}
