import { builtInClass } from '../../api/ingress-classes.ts';
import { onDemandAnnotation } from '../../api/on-demand.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { linkSignal, type LinkedSignal } from '../../base/signals.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import type { InformerSet } from '../../client/informer-set.ts';
import { Informer } from '../../client/informer.ts';
import { patchUnchanged } from '../../client/patch-unchanged.ts';
import { deployments, ingressClasses, ingresses } from '../../client/resources.ts';
import type { Deployment } from '../../generated/types/apps-v1.ts';

const key = { namespace: 'kube-system', name: 'ingress' };

/** Installs the Gateway API, and calls `onUse` when an object needs the controller. Runs until the signal aborts. */
export type GatewayStandIn = (
  client: ApiClient,
  onUse: () => void,
  deps: ClientDependencies & { readonly signal: AbortSignal },
) => Promise<void>;

export function servesGateways(controller: Deployment): boolean {
  return !JSON.stringify(controller.spec.template).includes('--gateway-api=false');
}

export interface ActivatorContext extends ClientDependencies {
  readonly client: ApiClient;
  readonly informers: InformerSet;
}

/**
 * Starts the ingress controller for the first Ingress, Gateway or other IngressClass. It runs in
 * kube-controller-manager, and sends no requests unless the controller's Deployment has `onDemandAnnotation`.
 */
export class IngressActivator implements Runnable {
  readonly name = 'ingress-activator-controller';
  readonly #context: ActivatorContext;
  /** Has the controller's name, because that decides which CRDs the controller upgrades later. */
  readonly #client: ApiClient;
  readonly #standIn: GatewayStandIn;
  readonly #deployments: Informer<Deployment>;
  readonly #queue: WorkQueue;
  #watch: { readonly link: LinkedSignal; readonly done: Promise<void> } | undefined;
  #isUsed = false;
  constructor(context: ActivatorContext, standIn: GatewayStandIn) {
    this.#context = context;
    this.#client = context.client.named('ingress-controller');
    this.#standIn = standIn;
    this.#queue = new WorkQueue({ ...context, name: this.name, workers: 1 });
    this.#deployments = context.informers.informer(deployments);
    this.#deployments.onChange(({ object: { metadata } }) => {
      if (metadata.namespace === key.namespace && metadata.name === key.name) this.#queue.add(key.name);
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#queue.run(() => this.#sync(signal), signal);
    await this.#stopWatching();
  }

  async #sync(signal: AbortSignal): Promise<void> {
    const deployment = this.#deployments.get(`${key.namespace}/${key.name}`);
    if (deployment?.metadata.annotations?.[onDemandAnnotation] === undefined) return this.#stopWatching();
    const { replicas = 0 } = deployment.spec;
    if (!this.#isUsed && replicas === 0) {
      this.#watch ??= this.#startWatching(servesGateways(deployment), signal);
      return;
    }
    const change = {
      metadata: { annotations: { [onDemandAnnotation]: null } },
      spec: { replicas: Math.max(1, replicas) },
    };
    await patchUnchanged(this.#client, deployments, deployment, change, signal);
    this.#context.logger.info({}, 'started the ingress controller');
  }

  #startWatching(
    hasGateways: boolean,
    parent: AbortSignal,
  ): { readonly link: LinkedSignal; readonly done: Promise<void> } {
    const [client, deps, link] = [this.#client, this.#context, linkSignal(parent)];
    const onUse = (): void => {
      this.#isUsed = true;
      this.#queue.add(key.name);
    };
    const all = new Informer(client, { ...ingresses, metadataOnly: true }, {}, deps);
    all.onChange(onUse);
    // The controller gives up the default class when another one appears.
    const classes = new Informer(client, { ...ingressClasses, metadataOnly: true }, {}, deps);
    classes.onChange(({ object }) => {
      if (object.metadata.name !== builtInClass) onUse();
    });
    const gateways: Runnable = {
      name: 'Gateway API',
      run: (signal) => this.#standIn(client, onUse, { ...deps, signal }),
    };
    const done = runServices([all, classes, ...(hasGateways ? [gateways] : [])], link.signal).catch((err: unknown) => {
      if (link.signal.aborted) return;
      // The controller itself is the safest replacement.
      deps.logger.error({ err }, 'failed to watch for the first use of the ingress controller');
      onUse();
    });
    return { link, done };
  }

  async #stopWatching(): Promise<void> {
    this.#watch?.link.abort(new Error('the ingress controller has started'));
    this.#watch?.link.unlink();
    await this.#watch?.done;
    this.#watch = undefined;
    this.#isUsed = false;
  }
}
