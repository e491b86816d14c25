import type { ReconcileResult } from '../../base/workqueue.ts';
import { hasCode, isNamespaceTerminating } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import { endpointSlices, nodes, pods, services } from '../../client/resources.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Node, Pod, Service } from '../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { Expectations } from '../expectations.ts';
import { ControllerLoop, enqueueChanges, forgetDeleted } from '../loop.ts';
import { desiredGroups } from './desired-slices.ts';
import { familiesOf, selectsPods, serviceSelects } from './service-pods.ts';
import { enqueueServicesOfNodes, enqueueServicesOfPods } from './service-queue.ts';
import { managedBy, managedByLabel, placeEndpoints, serviceNameLabel, sliceChanges } from './slice-changes.ts';
import { TopologyHints } from './topology-hints.ts';
import { TriggerTimes, withTrigger } from './trigger-times.ts';
import { OwnWrites } from '../own-writes.ts';

const serviceIndex = 'service';
const expectationCheckMs = 30_000;

/** Keeps the EndpointSlices of every service with a selector in sync with the pods it selects. */
class EndpointSliceController {
  readonly name = 'endpointslice-controller';
  readonly #context: ControllerContext;
  readonly #services: Informer<Service>;
  readonly #pods: Informer<Pod>;
  readonly #nodes: Informer<Node>;
  readonly #slices: Informer<EndpointSlice>;
  readonly #expectations: Expectations;
  readonly #writes: OwnWrites;
  readonly #events: EventRecorder;
  readonly loop: ControllerLoop;
  readonly #endpointsMax: number;
  readonly #hints: TopologyHints;
  readonly #triggers = new TriggerTimes();
  constructor(context: ControllerContext, endpointsMax: number) {
    this.#context = context;
    this.#endpointsMax = endpointsMax;
    this.#expectations = new Expectations(context.clock);
    this.#writes = new OwnWrites(context.clock);
    this.#events = context.recorder('endpoint-slice-controller');
    this.#services = context.informers.informer(services);
    this.#pods = context.informers.informer(pods);
    this.#nodes = context.informers.informer(nodes);
    this.#hints = new TopologyHints(this.#nodes, this.#events);
    this.#slices = context.informers.informer(endpointSlices, {
      indexes: { [serviceIndex]: (slice) => ownKey(slice) },
    });
    this.loop = new ControllerLoop(context, {
      name: this.name,
      waitFor: [this.#services, this.#pods, this.#nodes, this.#slices],
      reconcile: (key, signal) => this.#reconcile(key, signal),
    });
    forgetDeleted(this.#services, (key) => this.#forget(key));
    enqueueChanges(this.#services, this.loop.queue, keyOf);
    enqueueServicesOfPods(this.#services, this.#pods, this.loop.queue);
    enqueueServicesOfNodes(this.#services, this.#nodes, this.loop.queue);
    this.#slices.onChange(({ kind, object, previous }) => {
      for (const key of ownKey(object)) {
        if (kind === 'added') this.#expectations.creationObserved(key);
        if (kind === 'deleted') this.#expectations.deletionObserved(key, object.metadata.uid);
        this.loop.queue.add(key);
      }
      // If a slice's labels were changed, it no longer belongs to the service and must be replaced.
      if (previous !== undefined) for (const key of ownKey(previous)) this.loop.queue.add(key);
    });
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    const service = this.#services.get(key);
    // The garbage collector deletes the slices of a deleted service, because the service owns them.
    if (service === undefined) return this.#forget(key);
    if (!selectsPods(service)) return undefined;
    if (!this.#expectations.satisfied(key) || !this.#writes.areSeen(key)) return { requeueAfterMs: expectationCheckMs };
    const selected = this.#pods.list(service.metadata.namespace).filter((pod) => serviceSelects(service, pod));
    const trigger = this.#triggers.next(service, selected);
    const present = this.#slices
      .byIndex(serviceIndex, key)
      .filter((slice) => slice.metadata.deletionTimestamp === undefined);
    // Slices of an earlier service with the same name are garbage-collected with it.
    const existing = present.filter((slice) => isOwnedBy(slice, service));
    const families = familiesOf(service, selected);
    const changes = families.map((type) => {
      const groups = desiredGroups(service, selected, type, (name) => this.#nodes.get(name));
      const own = existing.filter((slice) => slice.addressType === type);
      const { filled, spare } = placeEndpoints(groups, own, this.#endpointsMax);
      return sliceChanges(service, type, { filled: this.#hints.add(service, type, filled), spare });
    });
    // The garbage collector deletes the slices of a service that is being deleted.
    const isLast = service.metadata.deletionTimestamp !== undefined;
    const create = isLast ? [] : changes.flatMap((change) => change.create);
    const remove = [
      ...changes.flatMap((change) => change.remove),
      ...present.filter((slice) => !existing.includes(slice) || !families.some((type) => type === slice.addressType)),
    ];
    this.#expectations.expect(
      key,
      create.length,
      remove.map((slice) => slice.metadata.uid ?? ''),
    );
    try {
      for (const slice of create) {
        await this.#context.client
          .create(
            endpointSlices,
            { ...slice, metadata: { ...slice.metadata, ...withTrigger(slice.metadata.annotations, trigger) } },
            { signal },
          )
          .catch((err: unknown) => {
            this.#expectations.creationObserved(key);
            throw err;
          });
      }
      for (const slice of changes.flatMap((change) => change.update)) {
        const written = await this.#context.client.update(
          endpointSlices,
          { ...slice, metadata: { ...slice.metadata, ...withTrigger(slice.metadata.annotations, trigger) } },
          { signal },
        );
        this.#writes.note(key, this.#slices, written);
      }
      for (const slice of remove) await this.#remove(key, slice, signal);
    } catch (err) {
      this.#expectations.forget(key);
      if (isNamespaceTerminating(err)) return undefined;
      if (!hasCode(err, 'conflict', 'notFound') && !signal.aborted) {
        this.#events.record(service, {
          type: 'Warning',
          reason: 'FailedToUpdateEndpointSlices',
          message: `Error updating Endpoint Slices for Service ${key}: ${errorMessage(err)}`,
        });
      }
      throw err;
    }
    return undefined;
  }

  #forget(key: string): void {
    this.#writes.forget(key);
    this.#triggers.forget(key);
    this.#hints.forget(key);
    this.#expectations.forget(key);
  }

  async #remove(key: string, slice: EndpointSlice, signal: AbortSignal): Promise<void> {
    const { namespace, name = '', uid = '' } = slice.metadata;
    try {
      await this.#context.client.delete(endpointSlices, { namespace, name }, { preconditions: { uid } }, { signal });
    } catch (err) {
      this.#expectations.deletionObserved(key, uid);
      if (!hasCode(err, 'notFound')) throw err;
    }
  }
}

function isOwnedBy({ metadata }: EndpointSlice, service: Service): boolean {
  return metadata.ownerReferences?.some(({ uid }) => uid === service.metadata.uid) === true;
}

function ownKey(slice: EndpointSlice): readonly string[] {
  const { labels, namespace = '' } = slice.metadata;
  return labels?.[managedByLabel] === managedBy ? [`${namespace}/${labels[serviceNameLabel] ?? ''}`] : [];
}

export const endpointSliceController =
  (endpointsMax: number): ControllerFactory =>
  (context) =>
    new EndpointSliceController(context, endpointsMax).loop;
