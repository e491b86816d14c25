import { featuresOfVersion } from '../../../api/features/features-of-version.ts';
import { ApiError, badRequest } from '../../../apiserver/contracts/api-error.ts';
import { mastersGroup } from '../../../apiserver/contracts/user.ts';
import { nodeOutgoing } from '../../../apiserver/outgoing/node-outgoing.ts';
import { SystemClock, VirtualClock, type Clock } from '../../../base/clock.ts';
import { DowngradeError } from '../../../api/downgrade-error.ts';
import { errorMessage } from '../../../base/errors.ts';
import { ApiClient } from '../../../client/api-client.ts';
import { ClientError } from '../../../client/client-error.ts';
import { nodes, pods, serviceAccounts } from '../../../client/resources.ts';
import { controllers, selectControllers } from '../../../controller/registry.ts';
import { silentLogger } from '../../../base/log.ts';
import { processMemoryPressure } from '../../../base/memory/process-memory.ts';
import { adminCertificateOf } from '../admin-certificate.ts';
import { startControlPlane, type ControlPlane, type ControlPlaneOptions, type Snapshot } from '../control-plane.ts';
import { fakeNodeAddress, fakeNodeLabels, fakeNode } from '../fake-nodes/fake-node.ts';
import { processIdentity } from '../identity.ts';
import { ActiveFaults } from './active-faults.ts';
import { RequestLog } from './request-log.ts';
import { controlHandler } from './control-handler.ts';
import type { ControlActions } from './control-actions.ts';
import { writeEtcdState } from '../../saved-state/etcd-state.ts';
import { loopbackOutgoing } from './loopback-outgoing.ts';
import { readStateBytes } from '../../saved-state/read-state.ts';
import type { SavedState } from '../../saved-state/saved-state.ts';

const accountMs = 5_000;

interface Fork {
  readonly name: string;
  readonly controlPlane: ControlPlane;
}

/** A control plane that serves the control API, and its forks. */
export class ControlPlaneServer implements ControlActions {
  readonly controlPlane: ControlPlane;
  readonly activeFaults = new ActiveFaults();
  readonly requestLog: RequestLog;
  readonly #options: ControlPlaneOptions;
  readonly #clock: Clock;
  readonly #client: ApiClient;
  readonly #snapshots = new Map<string, Snapshot>();
  readonly #forks = new Map<string, ControlPlaneServer>();
  #initial: Snapshot;
  #count = 0;
  #last: Promise<unknown> = Promise.resolve();
  /** `isForeign` is set once another cluster's objects are loaded, and blocks connections to that cluster's servers. */
  readonly #origin: { isForeign: boolean };
  private constructor(controlPlane: ControlPlane, options: ControlPlaneOptions, origin: { isForeign: boolean }) {
    this.#origin = origin;
    this.controlPlane = controlPlane;
    this.requestLog = new RequestLog(controlPlane.faults);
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

  /** Resolves when clients can create pods; `reset` returns to that state. Throws UnknownController. */
  static async start(
    options: ControlPlaneOptions,
    { nodes: nodeCount = 0, isForeign = false } = {},
  ): Promise<ControlPlaneServer> {
    const selected = selectControllers(controllers, options.controllers ?? ['*']);
    const adminKey = adminCertificateOf((await processIdentity()).ca).prepare();
    let served: ControlPlaneServer | undefined;
    const origin = { isForeign };
    // The simulator registers its own nodes. Fake nodes are added by label, so that they can be removed again.
    const isSimulated = options.containers !== undefined;
    const defaults = isSimulated ? { nodes: nodeCount } : { defaultStorageClass: nodeCount > 0 };
    const controlPlane = await startControlPlane(
      { ...defaults, ...options, labelledNodes: true },
      {
        pages: [controlHandler(() => served)],
        outgoing: loopbackOutgoing(nodeOutgoing(), () => origin.isForeign),
        memoryPressure: processMemoryPressure(options.logger ?? silentLogger),
      },
    );
    const server = new ControlPlaneServer(controlPlane, { ...defaults, ...options }, origin);
    try {
      if (!isSimulated) for (let n = 0; n < nodeCount; n++) await server.addNode();
      while ((await server.#client.list(nodes, {})).items.length < nodeCount) await new Promise(setImmediate);
      if (selected.some(({ name }) => name === 'serviceaccount-controller')) await server.#waitForDefaultAccount();
      await adminKey;
    } catch (err) {
      await controlPlane.stop();
      throw err;
    }
    server.#initial = controlPlane.snapshot();
    served = server;
    return server;
  }

  /**
   * Waits for the default ServiceAccount, which pods need. The wait is limited, because a saved state may prevent its
   * creation with a terminating namespace or a quota.
   */
  async #waitForDefaultAccount(): Promise<void> {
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

  /** Serializes operations on the whole state, because each one restarts the controllers. */
  #serialize<T>(change: () => Promise<T>): Promise<T> {
    const turn = this.#last.then(change);
    this.#last = turn.catch(() => undefined);
    return turn;
  }

  reset(): Promise<void> {
    return this.#serialize(() => this.#restoreNow(this.#initial));
  }

  restore(snapshot: Snapshot): Promise<void> {
    return this.#serialize(() => this.#restoreNow(snapshot));
  }

  async #restoreNow(snapshot: Snapshot): Promise<void> {
    await this.controlPlane.restore(snapshot);
    this.activeFaults.endAll();
  }

  save(): Promise<Buffer> {
    return writeEtcdState(this.controlPlane.snapshot());
  }

  async load(bytes: Buffer): Promise<readonly string[]> {
    let state: SavedState;
    try {
      const features = featuresOfVersion(this.controlPlane.kubernetesVersion);
      state = readStateBytes('the request body', bytes, this.#clock.nowMs(), features);
    } catch (err) {
      throw badRequest(errorMessage(err));
    }
    const { isForeign } = this.#origin;
    this.#origin.isForeign = true;
    await this.restore(state.snapshot).catch((err: unknown) => {
      if (!(err instanceof DowngradeError)) throw err;
      this.#origin.isForeign = isForeign;
      throw badRequest(err.message);
    });
    return state.leftOut;
  }

  takeSnapshot(): string {
    const name = String(++this.#count);
    this.#snapshots.set(name, this.controlPlane.snapshot());
    return name;
  }

  async restoreSnapshot(name: string): Promise<boolean> {
    const snapshot = this.#snapshots.get(name);
    if (snapshot !== undefined) await this.restore(snapshot);
    return snapshot !== undefined;
  }

  deleteSnapshot(name: string): boolean {
    return this.#snapshots.delete(name);
  }

  async fork(): Promise<Fork> {
    const clock = this.#clock instanceof VirtualClock ? { clock: new VirtualClock(this.#clock.nowMs()) } : {};
    const from = this.controlPlane.snapshot();
    const fork = await ControlPlaneServer.start({ ...this.#options, ...clock, port: 0, from }, this.#origin);
    const name = String(++this.#count);
    this.#forks.set(name, fork);
    return { name, controlPlane: fork.controlPlane };
  }

  async stopFork(name: string): Promise<boolean> {
    const fork = this.#forks.get(name);
    this.#forks.delete(name);
    await fork?.stop();
    return fork !== undefined;
  }

  advance(ms: number, signal: AbortSignal): Promise<number> {
    if (!(this.#clock instanceof VirtualClock))
      throw badRequest('/advance requires a control plane started with --virtual-time');
    return this.#serialize(async () => {
      await this.controlPlane.advance(ms, { signal });
      return this.#clock.nowMs();
    });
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
    const node = fakeNode(name, index, this.#clock.nowMs(), this.controlPlane.kubernetesVersion);
    const labels = { ...node.metadata.labels, ...fakeNodeLabels };
    await withApiError(this.#client.raw('POST', '/api/v1/nodes', { ...node, metadata: { ...node.metadata, labels } }));
    return name;
  }

  /** Also force-deletes the node's pods. Otherwise, controllers would wait for the node to return. */
  async removeNode(name: string): Promise<void> {
    await withApiError(this.#client.delete(nodes, { name }));
    const { items } = await this.#client.list(pods, { fieldSelector: `spec.nodeName=${name}` });
    await Promise.all(
      items.map(({ metadata }) =>
        withApiError(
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

/** Converts a client error to the API error that caused it. */
async function withApiError<T>(request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (err) {
    if (!(err instanceof ClientError) || err.status === 0) throw err;
    throw new ApiError(err.status, err.reason, errorMessage(err));
  }
}
