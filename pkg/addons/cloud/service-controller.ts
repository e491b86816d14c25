import { formatTime } from '../../api/meta/time.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { sameJson } from '../../base/same-json.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import { services } from '../../client/resources.ts';
import { keyOf } from '../../client/resource.ts';
import type { LoadBalancerStatus, Service } from '../../generated/types/core-v1.ts';
import type { Condition } from '../../generated/types/meta-v1.ts';
import type { CloudContext } from './contracts.ts';
import type { Balancers } from './provider.ts';

const finalizer = 'service.kubernetes.io/load-balancer-cleanup';
/**
 * Its message names the provider, because all load balancer controllers use the same finalizer. It is in the status so
 * that tools which compare metadata with a manifest, such as Terraform, see no difference.
 */
const providerCondition = 'coxswain.io/LoadBalancerProvider';
/** 1.36.0 named the provider here. It is read and removed, and never written. */
const providerAnnotation = 'coxswain.io/load-balancer-provider';

function otherConditions({ status }: Service): readonly Condition[] {
  return (status?.conditions ?? []).filter(({ type }) => type !== providerCondition);
}

/** Returns the provider that manages a Service's load balancer; undefined if another project's controller does. */
export function providerOf({ metadata, status }: Service): string | undefined {
  if (metadata.finalizers?.includes(finalizer) !== true) return undefined;
  return (
    status?.conditions?.find(({ type }) => type === providerCondition)?.message ??
    metadata.annotations?.[providerAnnotation]
  );
}

/** Provisions a load balancer for each Service of type LoadBalancer and publishes its addresses in the status. */
export class ServiceController implements Runnable {
  readonly name = 'service-lb-controller';
  readonly #context: CloudContext;
  readonly #balancers: Balancers;
  readonly #queue: WorkQueue;
  constructor(context: CloudContext, balancers: Balancers) {
    this.#context = context;
    this.#balancers = balancers;
    this.#queue = new WorkQueue({ name: this.name, clock: context.clock, logger: context.logger, workers: 1 });
    const informer = context.informers.informer(services);
    informer.onChange(({ object }) => {
      if (this.#isOurs(object) || this.#wasOurs(object)) this.#queue.add(keyOf(object));
    });
    balancers.onChange(() => {
      for (const service of informer.list())
        if (this.#isOurs(service) || this.#wasOurs(service)) this.#queue.add(keyOf(service));
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const informer = this.#context.informers.informer(services);
    await Promise.all([informer.waitForSync({ signal }), this.#balancers.waitUntilReady(signal)]).catch(
      () => undefined,
    );
    await this.#queue.run(async (key) => {
      const service = informer.get(key);
      if (service === undefined) return;
      if (this.#isOurs(service)) await this.#ensure(service);
      else if (this.#wasOurs(service)) await this.#release(service);
    }, signal);
  }

  #isOurs({ metadata, spec }: Service): boolean {
    return (
      spec.type === 'LoadBalancer' &&
      metadata.deletionTimestamp === undefined &&
      this.#balancers.serves(spec.loadBalancerClass)
    );
  }

  /** True even if the provider no longer serves it, because no other controller would remove the finalizer. */
  #wasOurs(service: Service): boolean {
    return providerOf(service) === this.#balancers.name;
  }

  async #ensure(service: Service): Promise<void> {
    const events = this.#context.recorder('service-controller');
    const isNew = (service.status?.loadBalancer?.ingress ?? []).length === 0;
    const had = service.metadata.finalizers ?? [];
    if (!this.#wasOurs(service)) {
      const condition = {
        type: providerCondition,
        status: 'True',
        reason: 'Managed',
        message: this.#balancers.name,
        lastTransitionTime: formatTime(this.#context.clock.nowMs()),
      };
      await this.#patch(service, {
        metadata: { finalizers: [...new Set([...had, finalizer])] },
        status: { conditions: [...otherConditions(service), condition] },
      });
    }
    if (isNew)
      events.record(service, { type: 'Normal', reason: 'EnsuringLoadBalancer', message: 'Ensuring load balancer' });
    let status: LoadBalancerStatus;
    try {
      status = await this.#balancers.ensure(service);
    } catch (err) {
      const message = `Error syncing load balancer: failed to ensure load balancer: ${errorMessage(err)}`;
      events.record(service, { type: 'Warning', reason: 'SyncLoadBalancerFailed', message });
      throw err;
    }
    if (sameJson(status, service.status?.loadBalancer ?? {})) return;
    // Use null, because a merge patch keeps omitted fields.
    await this.#patch(service, { status: { loadBalancer: { ingress: status.ingress ?? null } } });
    events.record(service, { type: 'Normal', reason: 'EnsuredLoadBalancer', message: 'Ensured load balancer' });
  }

  async #release(service: Service): Promise<void> {
    const events = this.#context.recorder('service-controller');
    events.record(service, { type: 'Normal', reason: 'DeletingLoadBalancer', message: 'Deleting load balancer' });
    await this.#balancers.release(service);
    await this.#patch(service, {
      metadata: {
        finalizers: (service.metadata.finalizers ?? []).filter((name) => name !== finalizer),
        annotations: { [providerAnnotation]: null },
      },
      status: { loadBalancer: null, conditions: otherConditions(service) },
    });
    events.record(service, { type: 'Normal', reason: 'DeletedLoadBalancer', message: 'Deleted load balancer' });
  }

  /**
   * Patches the status subresource, which also accepts metadata and needs no permission to update the Service itself.
   */
  async #patch(service: Service, body: object): Promise<void> {
    const { namespace = '', name = '', resourceVersion } = service.metadata;
    const part = body as { readonly metadata?: object };
    const guarded = {
      ...body,
      metadata: { ...part.metadata, ...(part.metadata !== undefined && { resourceVersion }) },
    };
    await this.#context.client
      .patch(services, { namespace, name }, { type: 'merge', body: guarded, subresource: 'status' })
      .catch(ignoreCodes('notFound'));
  }
}
