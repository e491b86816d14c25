import { must } from '../../base/assert.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import type { Pod, PodList } from '../../generated/types/core-v1.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import type { ClusterNode } from '../contracts/node.ts';
import { apiPort, balancerPool, hostnameOfNode, isControlPlane } from '../contracts/topology.ts';
import { finishAll } from '../host/in-parallel.ts';
import { poll } from '../host/poll.ts';
import type { BootTimes } from './boot-times.ts';
import { type AdminClient, Bootstrap, createApiPoller, installsPodNetwork, writeKubeconfig } from './bring-up.ts';
import { joinControlPlanes, untaintControlPlanes } from './control-planes.ts';
import { JoinToken, removeFixedTokenFromConfig } from './join-token.ts';
import { hasFile } from './node-commands.ts';
import { releaseLeases } from './release-leases.ts';
import { renewControlPlanes, renewKubelets } from './renew-certificates.ts';
import { initControlPlane, join, resumeHint } from './run-kubeadm.ts';
import { waitForNodes } from './wait-for-nodes.ts';
import { isFailingSystemPod, waitForPods } from './wait-for-pods.ts';

/** Marks one-time setup as done. It stays on the first control-plane node until `kubeadm reset`. */
const setupMarker = '/var/lib/kubelet/load-balancer-addresses';

/** Runs `kubeadm init` on the first control-plane node, and `kubeadm join` on the others. */
export class KubeadmBootstrap extends Bootstrap {
  #connected: AdminClient | undefined;
  #token: JoinToken | undefined;
  #joining: Promise<void> | undefined;
  #isExisting = false;
  #initialPods: readonly Pod[] | undefined;
  #releasing: Promise<void> | undefined;

  get #client(): AdminClient {
    return must(this.#connected, 'the control plane starts first');
  }

  get #endpoint(): string {
    return `${this.options.driver.sharedAddress ?? this.control.ip}:${apiPort}`;
  }

  get #otherControlPlanes(): readonly ClusterNode[] {
    return this.nodes.filter(isControlPlane).slice(1);
  }

  async startControlPlane(): Promise<void> {
    const { options, nodes, control } = this;
    const token = new JoinToken(control);
    this.#token = token;
    await options.progress.phase('control plane (kubeadm init)', async (detail) => {
      const onInitLine = (line: string): void => {
        detail(line);
        // Any earlier, the workers would only poll. Additional control-plane nodes must join before them.
        if (line.startsWith('[upload-config]') && this.#otherControlPlanes.length === 0)
          this.#joinWorkers(token).catch(() => undefined);
      };
      this.#isExisting = await initControlPlane(control, options, token, onInitLine).catch(async (err: unknown) => {
        await this.#cancelJoins();
        throw err;
      });
      if (this.#isExisting)
        await Promise.all([
          renewControlPlanes(this.#otherControlPlanes),
          renewKubelets(nodes, control, options.clock.nowMs()),
        ]);
      this.#connected = this.dependencies.api(await writeKubeconfig(control, options), options.clock);
      await this.#waitForApi();
    });
    await token.revokeEarlier(this.#client, options.clock);
    if (!this.#isExisting) return;
    await Promise.all(nodes.map(removeFixedTokenFromConfig));
    this.#initialPods = await this.#podLister()();
    if (this.haltedMs !== undefined)
      this.#releasing = releaseLeases(this.#client, this.haltedMs).catch(() => undefined);
  }

  async joinNodes(): Promise<void> {
    const { options, control } = this;
    const token = must(this.#token, 'the control plane starts first');
    if (this.#otherControlPlanes.length > 0)
      await options.progress.phase('control planes (kubeadm join --control-plane)', (detail) =>
        joinControlPlanes(this.#otherControlPlanes, control, { endpoint: this.#endpoint, token }, options, detail),
      );
    if (this.workers.length > 0) await options.progress.phase('workers (kubeadm join)', () => this.#joinWorkers(token));
    // Only once, because the user may have restored the taint or deleted the address pool.
    if (await hasFile(control, setupMarker)) return;
    if (this.workers.length === 0) await untaintControlPlanes(this.#client);
    await this.#createAddressPool();
  }

  async waitUntilReady(): Promise<void> {
    const { progress, clock, signal } = this.options;
    const boots: BootTimes = this.#isExisting ? await this.bootTimes() : new Map();
    const needsReady = installsPodNetwork(this.options);
    const api = { client: this.#client, poll: createApiPoller(this.#client, this.options) };
    await progress.phase(needsReady ? 'nodes ready' : 'nodes registered', (detail) =>
      waitForNodes(this.nodes, { ...api, clock, signal, detail, boots, needsReady }),
    );
    if (boots.size > 0 || this.#initialPods?.some((pod) => isFailingSystemPod(pod)) === true)
      await progress.phase('pods ready', (detail) =>
        waitForPods({ listPods: this.#podLister(), clock, detail, boots, initialPods: this.#initialPods }),
      );
    await this.#releasing;
  }

  override close(): void {
    this.#connected?.close();
  }

  /** Starts the joins once. `kubeadm join` waits for the API server, so half of it can overlap with `kubeadm init`. */
  #joinWorkers(token: JoinToken): Promise<void> {
    this.#joining ??= finishAll(this.workers.map((worker) => join(worker, this.#endpoint, token, this.options)));
    return this.#joining;
  }

  /** Terminates joins that are waiting for a control plane that failed to start. */
  async #cancelJoins(): Promise<void> {
    if (this.#joining === undefined) return;
    // Aborting the exec would end only the client on the host, such as docker exec or ssh.
    await Promise.all(this.workers.map((worker) => worker.exec(['pkill', '-f', 'kubeadm join '])));
    await this.#joining.catch(() => undefined);
  }

  #podLister(): () => Promise<readonly Pod[] | undefined> {
    const ask = createApiPoller(this.#client, this.options);
    return async () => (await ask<PodList>('/api/v1/pods'))?.items;
  }

  async #waitForApi(): Promise<void> {
    const { kubeletLog, readyTimeoutMs } = this.control;
    const ask = createApiPoller(this.#client, this.options);
    const isReady = async (): Promise<boolean> => (await ask('/readyz')) !== undefined;
    if (await poll(isReady, readyTimeoutMs, 200, this.options.clock)) return;
    const message = `timed out waiting for the API server on ${hostnameOfNode(this.control)}`;
    throw new ClusterError('timeout', message, `${kubeletLog}; ${resumeHint}`);
  }

  /** Creates the address pool for Services of type LoadBalancer. An existing pool is kept. */
  async #createAddressPool(): Promise<void> {
    const addresses = balancerPool(this.control);
    const metadata = { name: 'load-balancer-addresses', namespace: 'kube-system' };
    const pool = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { addresses } };
    // kind has no load balancer, and projects install their own.
    if (this.options.spec.kindName === undefined)
      await this.#client
        .raw('POST', '/api/v1/namespaces/kube-system/configmaps', pool)
        .catch(ignoreCodes('alreadyExists'));
    await this.control.writeFile(setupMarker, `${addresses}\n`);
  }
}
