import { attempt } from '../../../base/errors.ts';
import { sameTyped } from '../../../base/same-json.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode, ignoreCodes } from '../../../client/client-error.ts';
import { csiNodes, nodes } from '../../../client/resources.ts';
import type { NodeGetInfoResponse } from '../../../generated/grpc/csi.ts';
import type { Node } from '../../../generated/types/core-v1.ts';
import type { CSINode, CSINodeDriver } from '../../../generated/types/storage-v1.ts';
import { KeyedMutex } from '../../contracts/keyed-mutex.ts';
import { KubeletError } from '../../contracts/kubelet-error.ts';
import type { PluginHandler, RegisteredPlugin } from '../../plugins/plugin-registry.ts';
import type { CsiDriver } from './csi-driver.ts';

const triesMax = 10;
/** The field is an int32, and drivers without a limit report the largest int64. */
const volumeLimitMax = 2 ** 31 - 1;
const nodeIdAnnotation = 'csi.volume.kubernetes.io/nodeid';

export interface CsiDriversDeps {
  readonly nodeName: string;
  readonly connect: (endpoint: string) => CsiDriver;
  /** Undefined until the node is registered. */
  readonly client: () => ApiClient | undefined;
  readonly onRegistered?: () => void;
}

/**
 * The CSI drivers on this node. Their node info is published in the CSINode, for the scheduler and the driver's
 * controller. Their topology is published as Node labels.
 */
export class CsiDrivers implements PluginHandler {
  readonly #deps: CsiDriversDeps;
  readonly #drivers = new Map<string, CsiDriver>();
  /** All drivers share one annotation of the Node. */
  readonly #turns = new KeyedMutex();
  constructor(deps: CsiDriversDeps) {
    this.#deps = deps;
  }

  get(name: string): CsiDriver | undefined {
    return this.#drivers.get(name);
  }
  /** Returns the driver, or throws `volume` if it is not registered. */
  need(name: string): CsiDriver {
    const found = this.#drivers.get(name);
    if (found === undefined)
      throw new KubeletError('volume', `driver name ${name} not found in the list of registered CSI drivers`);
    return found;
  }

  async register({ name, endpoint, versions }: RegisteredPlugin, signal: AbortSignal): Promise<void> {
    if (!versions.some((version) => /^v?1\./.test(version)))
      throw new Error(
        `validation failed for CSI Driver ${name}: supported versions are ${versions.join(', ')}, this kubelet requires 1.x`,
      );
    const driver = this.#deps.connect(endpoint);
    try {
      const info = await driver.info({ signal });
      if ((info.node_id ?? '') === '') throw new Error(`driver ${name} returned no node ID`);
      await this.#announce(name, info, signal);
    } catch (err) {
      driver.close();
      throw err;
    }
    this.#drivers.get(name)?.close();
    this.#drivers.set(name, driver);
    this.#deps.onRegistered?.();
  }

  /** Cancels all calls to drivers. */
  close(): void {
    for (const driver of this.#drivers.values()) driver.close();
  }

  /** Refreshes the driver's volume limit for this node. Does nothing while the driver is unregistered. */
  async updateLimit(name: string, signal?: AbortSignal): Promise<void> {
    const info = await this.#drivers.get(name)?.info(signal === undefined ? {} : { signal });
    if (info === undefined) return;
    await this.#updateCsiNode(
      (drivers) =>
        drivers.map((driver) => {
          const { allocatable: _, ...others } = driver;
          return driver.name === name ? { ...others, ...limitOf(info) } : driver;
        }),
      signal,
    );
  }

  async unregister(name: string, signal: AbortSignal): Promise<void> {
    this.#drivers.get(name)?.close();
    this.#drivers.delete(name);
    await this.#turns.take(nodeIdAnnotation, async () => this.#updateNode(name, undefined, {}, signal));
    await this.#updateCsiNode((drivers) => drivers.filter((driver) => driver.name !== name), signal);
  }

  async #announce(name: string, info: NodeGetInfoResponse, signal: AbortSignal): Promise<void> {
    const topology = info.accessible_topology?.segments ?? {};
    await this.#turns.take(nodeIdAnnotation, async () => this.#updateNode(name, info.node_id, topology, signal));
    await this.#updateCsiNode(
      (drivers) => [
        ...drivers.filter((driver) => driver.name !== name),
        {
          name,
          nodeID: info.node_id ?? '',
          topologyKeys: Object.keys(topology).sort(),
          ...limitOf(info),
        },
      ],
      signal,
    );
  }

  #client(): ApiClient {
    const client = this.#deps.client();
    if (client === undefined) throw new Error('this node is not connected to an API server');
    return client;
  }

  async #updateNode(
    driver: string,
    nodeId: string | undefined,
    labels: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<void> {
    const [client, key] = [this.#client(), { name: this.#deps.nodeName }];
    const { metadata } = await client.get(nodes, key, { signal });
    const present = new Map(Object.entries(metadata.labels ?? {}));
    const taken = Object.entries(labels).find(([name, value]) => (present.get(name) ?? value) !== value);
    if (taken !== undefined)
      throw new Error(
        `detected topology value collision: driver reported "${taken[0]}":"${taken[1]}" but existing label is "${taken[0]}":"${present.get(taken[0]) ?? ''}"`,
      );
    const { [driver]: _, ...others } = nodeIds(metadata);
    const ids = nodeId === undefined ? others : { ...others, [driver]: nodeId };
    const annotations = { [nodeIdAnnotation]: Object.keys(ids).length === 0 ? null : JSON.stringify(ids) };
    await client.patch(nodes, key, { type: 'merge', body: { metadata: { labels, annotations } } }, { signal });
  }

  async #updateCsiNode(
    change: (drivers: readonly CSINodeDriver[]) => readonly CSINodeDriver[],
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const [client, key] = [this.#client(), { name: this.#deps.nodeName }];
    const options = signal === undefined ? {} : { signal };
    for (let tries = 1; ; tries++) {
      try {
        const found = await client.get(csiNodes, key, options).catch(ignoreCodes('notFound'));
        if (found === undefined) await client.create(csiNodes, await this.#newCsiNode(client, change([])), options);
        else {
          const drivers = change(driversOf(found));
          if (sameTyped(drivers, driversOf(found))) return;
          await client.update(csiNodes, { ...found, spec: { drivers } }, options);
        }
        return;
      } catch (err) {
        if (!hasCode(err, 'conflict', 'alreadyExists') || tries === triesMax) throw err;
      }
    }
  }

  async #newCsiNode(client: ApiClient, drivers: readonly CSINodeDriver[]): Promise<CSINode> {
    const name = this.#deps.nodeName;
    const { uid = '' } = (await client.get(nodes, { name })).metadata;
    return {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'CSINode',
      metadata: { name, ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name, uid }] },
      spec: { drivers },
    };
  }
}

function limitOf({ max_volumes_per_node: volumesMax = 0 }: NodeGetInfoResponse): Pick<CSINodeDriver, 'allocatable'> {
  return Number(volumesMax) > 0 ? { allocatable: { count: Math.min(Number(volumesMax), volumeLimitMax) } } : {};
}

/** The API server writes a required empty list as null. */
function driversOf({
  spec,
}: {
  readonly spec: { readonly drivers: CSINode['spec']['drivers'] | null };
}): CSINode['spec']['drivers'] {
  return spec.drivers ?? [];
}

function nodeIds({ annotations }: Node['metadata']): Readonly<Record<string, string>> {
  return attempt(() => JSON.parse(annotations?.[nodeIdAnnotation] ?? '{}') as Readonly<Record<string, string>>) ?? {};
}
