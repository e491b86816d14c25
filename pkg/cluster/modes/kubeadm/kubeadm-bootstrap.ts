import { advice } from '../../../base/advice.ts';
import { must } from '../../../base/assert.ts';
import type { Clock } from '../../../base/clock.ts';
import { ignoreCodes } from '../../../client/client-error.ts';
import type { Pod, PodList } from '../../../generated/types/core-v1.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { apiPort, balancerPool, hostnameOfNode, isControlPlane } from '../../model/contracts/topology.ts';
import { finishAll } from '../../host/in-parallel.ts';
import { poll } from '../../host/poll.ts';
import type { BootTimes } from '../../readiness/boot-times.ts';
import { type AdminClient, connectKubeconfig, createApiPoller, writeKubeconfig } from '../../readiness/admin-client.ts';
import { type BootedNodes, type Bootstrap, type BringUpOptions, installsPodNetwork } from '../bootstrap.ts';
import { apiComponents, systemComponents } from '../../readiness/component-failures.ts';
import { joinControlPlanes, untaintControlPlanes } from './control-planes.ts';
import { JoinToken } from './join-token.ts';
import { hasFile } from '../../readiness/node-commands.ts';
import { releaseLeases } from './release-leases.ts';
import { internalCertificateNames } from '../../model/contracts/internal-server.ts';
import { addCertificateNames } from './certificate-names.ts';
import { renewControlPlanes, renewKubelets } from './renew-certificates.ts';
import { initControlPlane, join, resumeHint } from './run-kubeadm.ts';
import { requireForwardedPort, requireNoStaleNodes, tlsServerName } from './user-control-plane.ts';
import { waitForNodes } from '../../readiness/wait-for-nodes.ts';
import { isFailingSystemPod, waitForPods, WorkloadsNotReadyError } from '../../readiness/wait-for-pods.ts';
import {
  ComponentFailedError,
  requireRunningComponents,
  whileComponentsRun,
} from '../../readiness/watch-components.ts';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { runningKubeadmVersion } from '../upgrade/change-version.ts';

/** Marks one-time setup as done. It stays on the first control-plane node until `kubeadm reset`. */
const setupMarker = '/var/lib/kubelet/load-balancer-addresses';

export type AdminConnector = (kubeconfigFile: string, clock: Clock) => AdminClient;

/** Runs `kubeadm init` on the first control-plane node, and `kubeadm join` on the others. */
export class KubeadmBootstrap implements Bootstrap {
  readonly #options: BringUpOptions;
  readonly #booted: BootedNodes;
  readonly #connect: AdminConnector;
  #connected: AdminClient | undefined;
  #token: JoinToken | undefined;
  #joining: Promise<void> | undefined;
  #isExisting = false;
  #hasNewWorkers = false;
  #initialPods: readonly Pod[] | undefined;
  #releasing: Promise<void> | undefined;

  constructor(options: BringUpOptions, booted: BootedNodes, connect: AdminConnector = connectKubeconfig) {
    this.#options = options;
    this.#booted = booted;
    this.#connect = connect;
  }

  get #client(): AdminClient {
    return must(this.#connected, 'the control plane starts first');
  }

  get #endpoint(): string {
    return `${this.#options.driver.sharedAddress ?? this.#booted.control.ip}:${apiPort}`;
  }

  get #otherControlPlanes(): readonly ClusterNode[] {
    return this.#booted.nodes.filter(isControlPlane).slice(1);
  }

  async startControlPlane(): Promise<void> {
    const options = this.#options;
    const { nodes, control, haltedMs } = this.#booted;
    const token = new JoinToken(control);
    this.#token = token;
    await options.progress.phase('control plane (kubeadm init)', async (detail) => {
      const onInitLine = (line: string): void => {
        detail(line);
        // Any earlier, the workers would only poll. Additional control-plane nodes must join before them.
        if (line.startsWith('[upload-config]') && this.#otherControlPlanes.length === 0)
          this.#joinWorkers(token).catch(() => undefined);
      };
      const init = this.#runKubeadm([control], (signal) =>
        initControlPlane(control, { ...options, signal }, token, onInitLine),
      );
      this.#isExisting = await init.catch(async (err: unknown) => {
        await this.#cancelJoins();
        throw err;
      });
      if (this.#isExisting)
        await Promise.all([
          renewControlPlanes(this.#otherControlPlanes),
          renewKubelets(nodes, control, options.clock.nowMs()),
        ]);
      if (this.#isExisting) {
        const names = internalCertificateNames(options.spec.kindName);
        await Promise.all(nodes.filter(isControlPlane).map((node) => addCertificateNames(node, names)));
      }
      this.#connected = this.#connect(await this.#writeKubeconfig(), options.clock);
      await this.#watching([control], apiComponents, (signal) => this.#waitForApi(signal));
    });
    await token.revokeEarlier(this.#client, options.clock);
    if (!this.#isExisting) return;
    this.#initialPods = await this.#podLister()();
    if (haltedMs !== undefined) this.#releasing = releaseLeases(this.#client, haltedMs).catch(() => undefined);
  }

  async joinNodes(): Promise<void> {
    const options = this.#options;
    const { nodes, control, workers } = this.#booted;
    const token = must(this.#token, 'the control plane starts first');
    await requireNoStaleNodes(control, [...this.#otherControlPlanes, ...workers]);
    const credentials = { endpoint: this.#endpoint, token };
    if (this.#otherControlPlanes.length > 0)
      await options.progress.phase('control planes (kubeadm join --control-plane)', (detail) =>
        this.#runKubeadm(nodes.filter(isControlPlane), (signal) =>
          joinControlPlanes(this.#otherControlPlanes, control, credentials, { ...options, signal }, detail),
        ),
      );
    if (workers.length > 0)
      await options.progress.phase('workers (kubeadm join)', () =>
        this.#runKubeadm(nodes, () => this.#joinWorkers(token)),
      );
    // Only once, because the user may have restored the taint or deleted the address pool.
    if (await hasFile(control, setupMarker)) return;
    if (workers.length === 0) await untaintControlPlanes(this.#client);
    await this.#createAddressPool();
  }

  async waitUntilReady(): Promise<void> {
    const { progress, clock } = this.#options;
    const { nodes, bootTimes } = this.#booted;
    const boots: BootTimes = this.#isExisting ? await bootTimes() : new Map();
    const needsReady = installsPodNetwork(this.#options);
    // A node needs the scheduler and the controllers only for its first pods.
    const components = this.#isExisting && !this.#hasNewWorkers ? apiComponents : systemComponents;
    await progress.phase(needsReady ? 'nodes ready' : 'nodes registered', async (detail) => {
      await this.#watching(nodes, components, (signal) => {
        const api = { client: this.#client, poll: createApiPoller(this.#client, { clock, signal }) };
        return waitForNodes(nodes, { ...api, clock, signal, detail, boots, needsReady });
      });
      if (!this.#isExisting) await requireRunningComponents({ ...this.#options, nodes, components });
    });
    if (boots.size > 0 || this.#initialPods?.some((pod) => isFailingSystemPod(pod)) === true)
      await progress.phase('pods ready', (detail) => this.#waitForPods(boots, detail));
    await this.#releasing;
  }

  runningVersion(): Promise<KubernetesVersion> {
    return runningKubeadmVersion(this.#options, this.#booted.nodes);
  }

  [Symbol.dispose](): void {
    this.#connected?.close();
  }

  async #writeKubeconfig(): Promise<string> {
    const options = this.#options;
    const { control } = this.#booted;
    const isForwarded = options.driver.apiServer !== undefined;
    if (!isForwarded) return writeKubeconfig(control, options);
    await requireForwardedPort(control);
    return writeKubeconfig(control, options, await tlsServerName(control));
  }

  #watching<T>(
    nodes: readonly ClusterNode[],
    components: readonly string[],
    wait: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    return whileComponentsRun({ ...this.#options, nodes, components }, wait);
  }

  /** If a component cannot start, kubeadm would go on waiting for it, so it is terminated. */
  #runKubeadm<T>(nodes: readonly ClusterNode[], run: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return this.#watching(nodes, systemComponents, run).catch(async (err: unknown) => {
      if (err instanceof ComponentFailedError)
        await Promise.all(nodes.map((node) => node.exec(['pkill', '-f', 'kubeadm (init|join) '])));
      throw err;
    });
  }

  /** A cluster whose API server responds has started, even if another component fails. */
  async #waitForPods(boots: BootTimes, detail: (text: string) => void): Promise<void> {
    const wait = { clock: this.#options.clock, detail, boots, initialPods: this.#initialPods };
    try {
      await this.#watching(this.#booted.nodes, systemComponents, (signal) =>
        waitForPods({ ...wait, listPods: this.#podLister(signal) }),
      );
    } catch (err) {
      if (!(err instanceof ComponentFailedError) || !systemComponents.includes(err.failure.component)) throw err;
      throw new WorkloadsNotReadyError([`pod kube-system/${err.failure.component} (${err.message})`]);
    }
  }

  /** Starts the joins once. `kubeadm join` waits for the API server, so half of it can overlap with `kubeadm init`. */
  #joinWorkers(token: JoinToken): Promise<void> {
    const joinWorker = async (worker: ClusterNode): Promise<void> => {
      if (await join(worker, this.#endpoint, token, this.#options)) this.#hasNewWorkers = true;
    };
    this.#joining ??= finishAll(this.#booted.workers.map(joinWorker));
    return this.#joining;
  }

  /** Terminates joins that are waiting for a control plane that failed to start. */
  async #cancelJoins(): Promise<void> {
    if (this.#joining === undefined) return;
    // Aborting the exec would end only the client on the host, such as docker exec or ssh.
    await Promise.all(this.#booted.workers.map((worker) => worker.exec(['pkill', '-f', 'kubeadm join '])));
    await this.#joining.catch(() => undefined);
  }

  #podLister(signal = this.#options.signal): () => Promise<readonly Pod[] | undefined> {
    const ask = createApiPoller(this.#client, { ...this.#options, signal });
    return async () => (await ask<PodList>('/api/v1/pods'))?.items;
  }

  async #waitForApi(signal: AbortSignal): Promise<void> {
    const { kubeletLog, readyTimeoutMs } = this.#booted.control;
    const ask = createApiPoller(this.#client, { ...this.#options, signal });
    const isReady = async (): Promise<boolean> => (await ask('/readyz')) !== undefined;
    if (await poll(isReady, readyTimeoutMs, 200, this.#options.clock)) return;
    const message = `timed out waiting for the API server on ${hostnameOfNode(this.#booted.control)}`;
    throw new ClusterError('timeout', message, advice`${kubeletLog}; ${resumeHint}`);
  }

  /** Creates the address pool for Services of type LoadBalancer. An existing pool is kept. */
  async #createAddressPool(): Promise<void> {
    const addresses = balancerPool(this.#booted.control);
    const metadata = { name: 'load-balancer-addresses', namespace: 'kube-system' };
    const pool = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { addresses } };
    // kind has no load balancer, and projects install their own.
    if (this.#options.spec.kindName === undefined)
      await this.#client
        .raw('POST', '/api/v1/namespaces/kube-system/configmaps', pool)
        .catch(ignoreCodes('alreadyExists'));
    await this.#booted.control.writeFile(setupMarker, `${addresses}\n`);
  }
}
