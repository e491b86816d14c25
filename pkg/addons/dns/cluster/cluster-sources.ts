import { localHostsService } from '../../../api/local-hosts.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import { aborted, linkSignal, type LinkedSignal } from '../../../base/signals.ts';
import type { ClientDependencies } from '../../../client/api-client.ts';
import { hasCode } from '../../../client/client-error.ts';
import { connectClient } from '../../../client/connect-client.ts';
import { Informer, keepLabels } from '../../../client/informer.ts';
import { inClusterConfig, loadKubeconfig, type ClientConfig } from '../../../client/kubeconfig.ts';
import { endpointSlices, namespaces, nodes, pods, services } from '../../../client/resources.ts';
import type { Node, Service } from '../../../generated/types/core-v1.ts';
import type { ClusterSource } from '../corefile/kubernetes-options.ts';
import { ClusterView } from './cluster-view.ts';

interface Running {
  readonly view: ClusterView;
  readonly link: LinkedSignal;
  readonly done: Promise<void>;
  readonly synced: Promise<void>;
}

export interface ClusterSourcesDependencies extends ClientDependencies {
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** One Service lists host names in an annotation. */
function trimService(service: Service): Service {
  return service.metadata.name === localHostsService.name ? service : keepLabels(service);
}

/**
 * Manages one set of informers for each cluster source in use. A reload keeps the informers of sources that are still
 * configured.
 */
export class ClusterSources {
  readonly #deps: ClusterSourcesDependencies;
  readonly #running = new Map<string, Running>();
  constructor(deps: ClusterSourcesDependencies) {
    this.#deps = deps;
  }

  /**
   * Returns the view of a source and starts its informers if needed. Throws when the cluster's address is unknown:
   * without a kubeconfig and outside a pod.
   */
  view(source: ClusterSource): ClusterView {
    const key = JSON.stringify(source);
    const running = this.#running.get(key) ?? this.#start(source);
    this.#running.set(key, running);
    return running.view;
  }

  async waitForSync(signal: AbortSignal): Promise<void> {
    await Promise.race([aborted(signal), Promise.all([...this.#running.values()].map(({ synced }) => synced))]);
  }

  /** Stops the informers of all sources that are not in `sources`. */
  async keepOnly(sources: readonly ClusterSource[]): Promise<void> {
    const wanted = new Set(sources.map((source) => JSON.stringify(source)));
    await Promise.all(
      [...this.#running]
        .filter(([key]) => !wanted.has(key))
        .map(async ([key, { link, done }]) => {
          this.#running.delete(key);
          link.abort(new Error('no longer used'));
          await done;
        }),
    );
  }

  #start(source: ClusterSource): Running {
    const client = connectClient({ ...this.#clientConfig(source), userAgent: 'cluster-dns' }, this.#deps);
    const { labels, namespaceLabels, watchEndpoints, watchPods } = source;
    const selected = { ...(labels !== '' && { labelSelector: labels }) };
    const informers = {
      namespaces: new Informer(
        client,
        namespaces,
        { transform: keepLabels, ...(namespaceLabels !== '' && { labelSelector: namespaceLabels }) },
        this.#deps,
      ),
      services: new Informer(client, services, { transform: trimService, ...selected }, this.#deps),
      slices: watchEndpoints
        ? new Informer(client, endpointSlices, { transform: keepLabels, ...selected }, this.#deps)
        : undefined,
      pods: watchPods
        ? new Informer(
            client,
            pods,
            {
              transform: (pod) => ({
                ...keepLabels(pod),
                spec: { containers: [], hostNetwork: pod.spec.hostNetwork },
                status: { phase: pod.status.phase, podIPs: pod.status.podIPs },
              }),
            },
            this.#deps,
          )
        : undefined,
    };
    const link = linkSignal();
    const all: readonly Runnable[] = Object.values(informers).filter((informer) => informer !== undefined);
    const transform = (node: Node): Node => ({ ...keepLabels(node), status: { addresses: node.status.addresses } });
    const nodeInformer = new Informer(client, nodes, { transform }, this.#deps);
    const followNodes = async (signal: AbortSignal): Promise<void> => {
      const failure = await client.list(nodes, { limit: 1 }, { signal }).catch((err: unknown) => err);
      if (hasCode(failure, 'forbidden')) this.#deps.logger.info({}, 'cannot list nodes, so their names do not resolve');
      else await nodeInformer.run(signal);
    };
    const done = Promise.all([followNodes(link.signal), ...all.map((informer) => informer.run(link.signal))]).then(() =>
      client.close(),
    );
    const synced = Promise.all(Object.values(informers).map((informer) => informer?.waitForSync())).then(
      () => undefined,
    );
    return { view: new ClusterView(informers, nodeInformer, this.#deps.clock), link, done, synced };
  }

  #clientConfig({ kubeconfig }: ClusterSource): ClientConfig {
    try {
      return kubeconfig === undefined
        ? inClusterConfig(this.#deps.environment)
        : loadKubeconfig(kubeconfig.file, kubeconfig.context === undefined ? {} : { context: kubeconfig.context });
    } catch (cause) {
      throw new Error(
        `no client configuration for the kubernetes plugin: ${errorMessage(cause)}; outside a pod, add the option "kubeconfig FILE"`,
        { cause },
      );
    }
  }
}
