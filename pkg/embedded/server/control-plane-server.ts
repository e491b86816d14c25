import { ApiError, badRequest } from '../../apiserver/contracts/api-error.ts';
import { mastersGroup } from '../../apiserver/contracts/user.ts';
import { nodeOutgoing } from '../../apiserver/outgoing/node-outgoing.ts';
import { SystemClock, VirtualClock, type Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { ApiClient } from '../../client/api-client.ts';
import { ClientError } from '../../client/client-error.ts';
import { nodes, pods, serviceAccounts } from '../../client/resources.ts';
import { controllers, selectControllers } from '../../controller/registry.ts';
import { startControlPlane, type ControlPlane, type ControlPlaneOptions, type Snapshot } from '../control-plane.ts';
import { fakeNodeAddress, fakeNodeLabel, fakeNode } from '../fake-nodes/fake-node.ts';
import { controlHandler } from './control-handler.ts';
import type { ControlActions } from './control-actions.ts';
import { writeEtcdState } from '../state/etcd-state.ts';
import { loopbackOutgoing } from '../state/loopback-outgoing.ts';
import { readStateBytes } from '../state/read-state.ts';
import type { SavedState } from '../state/saved-state.ts';

const accountMs = 5_000;

interface Fork {
  readonly name: string;
  readonly controlPlane: ControlPlane;
}

/** A control plane with the HTTP API for what Kubernetes has none for, and its forks. */
export class ControlPlaneServer implements ControlActions {
  readonly controlPlane: ControlPlane;
  readonly #options: ControlPlaneOptions;
  readonly #clock: Clock;
  readonly #client: ApiClient;
  readonly #kept = new Map<string, Snapshot>();
  readonly #forks = new Map<string, ControlPlaneServer>();
  readonly #held = new Map<string, () => void>();
  #initial: Snapshot;
  #count = 0;
  #last: Promise<unknown> = Promise.resolve();
  /** Objects of another cluster have come in: its servers are not called. */
  readonly #origin: { isForeign: boolean };
  private constructor(controlPlane: ControlPlane, options: ControlPlaneOptions, origin: { isForeign: boolean }) {
    this.#origin = origin;
    this.controlPlane = controlPlane;
    this.#options = options;
    this.#clock = options.clock ?? new SystemClock();
    this.#initial = controlPlane.snapshot();
    const transport = controlPlane.transport('kubernetes-admin', mastersGroup);
    this.#client = new ApiClient(
      { server: 'https://embedded' },
      transport,
      { token: () => undefined },
      { clock: this.#clock },
    );
  }

  /** Resolves when clients can create pods. A `reset` brings back what it has then. Throws UnknownController. */
  static async start(
    options: ControlPlaneOptions,
    { nodes: nodeCount = 0, isForeign = false } = {},
  ): Promise<ControlPlaneServer> {
    const selected = selectControllers(controllers, options.controllers ?? ['*']);
    let served: ControlPlaneServer | undefined;
    const origin = { isForeign };
    const controlPlane = await startControlPlane(
      { ...options, labelledNodes: true },
      { pages: [controlHandler(() => served)], outgoing: loopbackOutgoing(nodeOutgoing(), () => origin.isForeign) },
    );
    const plane = new ControlPlaneServer(controlPlane, options, origin);
    try {
      for (let n = 0; n < nodeCount; n++) await plane.addNode();
      if (selected.some(({ name }) => name === 'serviceaccount-controller')) await plane.#defaultAccount();
    } catch (err) {
      await controlPlane.stop();
      throw err;
    }
    plane.#initial = controlPlane.snapshot();
    served = plane;
    return plane;
  }

  /**
   * No pod can be created before it is there. In a saved state it may never be: its namespace was being deleted, or had a
   * quota.
   */
  async #defaultAccount(): Promise<void> {
    const time = new SystemClock();
    const lastMs = time.monotonicMs() + accountMs;
    const key = { namespace: 'default', name: 'default' };
    const exists = (): Promise<boolean> =>
      this.#client.get(serviceAccounts, key).then(
        () => true,
        () => false,
      );
    while (time.monotonicMs() < lastMs && !(await exists())) await new Promise(setImmediate);
  }

  /** One change of the whole state after the other: each stops the controllers and starts new ones. */
  #inTurn<T>(change: () => Promise<T>): Promise<T> {
    const turn = this.#last.then(change);
    this.#last = turn.catch(() => undefined);
    return turn;
  }

  reset(): Promise<void> {
    return this.#inTurn(() => this.controlPlane.restore(this.#initial));
  }

  restore(snapshot: Snapshot): Promise<void> {
    return this.#inTurn(() => this.controlPlane.restore(snapshot));
  }

  save(): Promise<Buffer> {
    return writeEtcdState(this.controlPlane.snapshot());
  }

  async load(bytes: Buffer): Promise<readonly string[]> {
    let state: SavedState;
    try {
      state = readStateBytes('the body', bytes, this.#clock.nowMs());
    } catch (err) {
      throw badRequest(errorMessage(err));
    }
    this.#origin.isForeign = true;
    await this.restore(state.snapshot);
    return state.leftOut;
  }

  keep(): string {
    const name = String(++this.#count);
    this.#kept.set(name, this.controlPlane.snapshot());
    return name;
  }

  async restoreKept(name: string): Promise<boolean> {
    const snapshot = this.#kept.get(name);
    if (snapshot !== undefined) await this.restore(snapshot);
    return snapshot !== undefined;
  }

  forget(name: string): boolean {
    return this.#kept.delete(name);
  }

  async fork(): Promise<Fork> {
    const clock = this.#clock instanceof VirtualClock ? { clock: new VirtualClock(this.#clock.nowMs()) } : {};
    const from = this.controlPlane.snapshot();
    const fork = await ControlPlaneServer.start({ ...this.#options, ...clock, port: 0, from }, this.#origin);
    const name = String(++this.#count);
    this.#forks.set(name, fork);
    return { name, controlPlane: fork.controlPlane };
  }

  async endFork(name: string): Promise<boolean> {
    const fork = this.#forks.get(name);
    this.#forks.delete(name);
    await fork?.stop();
    return fork !== undefined;
  }

  advance(ms: number, signal: AbortSignal): Promise<number> {
    if (!(this.#clock instanceof VirtualClock)) throw badRequest('start the control plane with --virtual-time');
    return this.#inTurn(async () => {
      await this.controlPlane.advance(ms, { signal });
      return this.#clock.nowMs();
    });
  }

  holdWatches(resource: string): void {
    this.#held.set(resource, this.controlPlane.faults.holdWatches(resource));
  }

  releaseWatches(resource: string): boolean {
    this.#held.get(resource)?.();
    return this.#held.delete(resource);
  }

  crashControllers(writes: number): void {
    void this.controlPlane.crashControllersAfter(writes);
  }

  async addNode(wanted?: string): Promise<string> {
    const { items } = await this.#client.list(nodes, {});
    const taken = new Set(items.map(({ metadata }) => metadata.name));
    let number = 1;
    while (taken.has(`node-${number}`)) number++;
    const name = wanted ?? `node-${number}`;
    const addresses = new Set(items.flatMap(({ status }) => status?.addresses?.map(({ address }) => address) ?? []));
    let index = 0;
    while (addresses.has(fakeNodeAddress(index))) index++;
    const node = fakeNode(name, index, this.#clock.nowMs());
    const labels = { ...node.metadata.labels, [fakeNodeLabel]: '' };
    await asked(this.#client.raw('POST', '/api/v1/nodes', { ...node, metadata: { ...node.metadata, labels } }));
    return name;
  }

  /** Its pods go at once: controllers would wait for a machine that may come back. */
  async removeNode(name: string): Promise<void> {
    await asked(this.#client.delete(nodes, { name }));
    const { items } = await this.#client.list(pods, { fieldSelector: `spec.nodeName=${name}` });
    await Promise.all(
      items.map(({ metadata }) =>
        asked(
          this.#client.delete(
            pods,
            { namespace: metadata.namespace, name: metadata.name ?? '' },
            { gracePeriodSeconds: 0 },
          ),
        ).catch((err: unknown) => {
          if ((err as ApiError).status !== 404) throw err;
        }),
      ),
    );
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#forks.values()].map((fork) => fork.stop()));
    this.#client.close();
    await this.controlPlane.stop();
  }
}

/** Passes on what the API server says. */
async function asked<T>(request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (err) {
    if (!(err instanceof ClientError) || err.status === 0) throw err;
    throw new ApiError(err.status, err.reason, errorMessage(err));
  }
}
