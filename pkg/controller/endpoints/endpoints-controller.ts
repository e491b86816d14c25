import { headlessLabel, isHeadless } from '../../api/service-backends.ts';
import { errorMessage } from '../../base/errors.ts';
import { hasCode, ignoreCodes, isNamespaceTerminating } from '../../client/client-error.ts';
import { keyOf, type NewObject } from '../../client/resource.ts';
import { endpoints, pods, services } from '../../client/resources.ts';
import type { Endpoints, Service } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { selectsPods, serviceSelects } from '../endpointslice/service-pods.ts';
import { enqueueServicesOfPods } from '../endpointslice/service-queue.ts';
import { triggerAnnotation, TriggerTimes, withTrigger } from '../endpointslice/trigger-times.ts';
import { ControllerLoop, enqueueChanges, forgetDeleted } from '../loop.ts';
import { endpointSubsets } from './subsets.ts';
import { sameTyped } from '../../base/same-json.ts';
import { splitKey } from '../../api/meta/accessors.ts';
import { OwnWrites } from '../own-writes.ts';

const managedByLabel = 'endpoints.kubernetes.io/managed-by';
const capacityAnnotation = 'endpoints.kubernetes.io/over-capacity';

/**
 * Maintains the Endpoints object of every Service with a selector, and deletes it with the Service. Endpoints that
 * users create without a Service are kept.
 */
export const endpointsController: ControllerFactory = (context) => {
  const serviceInformer = context.informers.informer(services);
  const podInformer = context.informers.informer(pods);
  const endpointsInformer = context.informers.informer(endpoints);
  const events = context.recorder('endpoint-controller');
  const triggers = new TriggerTimes();
  const writes = new OwnWrites(context.clock);
  /**
   * Maps the key of a deleted Service to the UID of its Endpoints, which are deleted too, regardless of who created
   * them.
   */
  const left = new Map<string, string | undefined>();
  /** The Services whose sync waits for the cache to show the last write. */
  const postponed = new Set<string>();
  const loop = new ControllerLoop(context, {
    name: 'endpoints-controller',
    waitFor: [serviceInformer, podInformer, endpointsInformer],
    reconcile: async (key, signal) => {
      postponed.delete(key);
      const service = serviceInformer.get(key);
      const current = endpointsInformer.get(key);
      if (service === undefined) {
        if (current?.metadata.labels?.[managedByLabel] !== undefined || current?.metadata.uid === left.get(key))
          await remove(context, current, signal);
        left.delete(key);
        return undefined;
      }
      left.delete(key);
      if (!selectsPods(service)) return undefined;
      if (!writes.areSeen(key)) {
        postponed.add(key);
        return undefined;
      }
      const selected = podInformer.list(service.metadata.namespace).filter((pod) => serviceSelects(service, pod));
      const trigger = triggers.next(service, selected);
      const desired = desiredEndpoints(service, endpointSubsets(service, selected));
      try {
        const written = await write(context, current, desired, trigger, signal);
        if (written !== undefined) writes.note(key, endpointsInformer, written);
      } catch (err) {
        const [reason, doing] =
          current === undefined ? ['FailedToCreateEndpoint', 'create'] : ['FailedToUpdateEndpoint', 'update'];
        if (current === undefined && isNamespaceTerminating(err)) return undefined;
        if (!hasCode(err, 'conflict', 'alreadyExists') && !signal.aborted)
          events.record(service, {
            type: 'Warning',
            reason,
            message: `Failed to ${doing} endpoint ${key}: ${errorMessage(err)}`,
          });
        throw err;
      }
      return undefined;
    },
  });
  forgetDeleted(serviceInformer, (key) => {
    triggers.forget(key);
    writes.forget(key);
    left.set(key, endpointsInformer.get(key)?.metadata.uid);
  });
  enqueueChanges(serviceInformer, loop.queue, keyOf);
  // As upstream, a manual edit stays until the Service or one of its pods changes.
  endpointsInformer.onChange(({ kind, object }) => {
    if (kind !== 'updated' || postponed.has(keyOf(object))) loop.queue.add(keyOf(object));
  });
  enqueueServicesOfPods(serviceInformer, podInformer, loop.queue);
  return loop;
};

function desiredEndpoints(
  service: Service,
  { subsets, truncated }: ReturnType<typeof endpointSubsets>,
): NewObject<Endpoints> {
  const { [headlessLabel]: _, ...inherited } = service.metadata.labels ?? {};
  const labels = {
    ...inherited,
    [managedByLabel]: 'endpoint-controller',
    ...(isHeadless(service.spec) ? { [headlessLabel]: '' } : {}),
  };
  const { namespace, name } = service.metadata;
  return {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: { namespace, name, labels, ...(truncated ? { annotations: { [capacityAnnotation]: 'truncated' } } : {}) },
    ...(subsets.length === 0 ? {} : { subsets }),
  };
}

async function write(
  context: ControllerContext,
  current: Endpoints | undefined,
  desired: NewObject<Endpoints>,
  trigger: string | undefined,
  signal: AbortSignal,
): Promise<Endpoints | undefined> {
  if (current === undefined)
    return context.client.create(
      endpoints,
      { ...desired, metadata: { ...desired.metadata, ...withTrigger(desired.metadata.annotations, trigger) } },
      { signal },
    );
  const { [capacityAnnotation]: _, [triggerAnnotation]: since, ...others } = current.metadata.annotations ?? {};
  const annotations = {
    ...others,
    ...desired.metadata.annotations,
    ...(since === undefined ? {} : { [triggerAnnotation]: since }),
  };
  const same =
    sameTyped(current.subsets ?? [], desired.subsets ?? []) &&
    sameTyped(current.metadata.labels ?? {}, desired.metadata.labels) &&
    sameTyped(current.metadata.annotations ?? {}, annotations);
  if (same) return undefined;
  const { subsets: _subsets, ...rest } = current;
  return context.client.update(
    endpoints,
    {
      ...rest,
      metadata: { ...current.metadata, labels: desired.metadata.labels, ...withTrigger(annotations, trigger) },
      ...(desired.subsets === undefined ? {} : { subsets: desired.subsets }),
    },
    { signal },
  );
}

async function remove(context: ControllerContext, current: Endpoints | undefined, signal: AbortSignal): Promise<void> {
  if (current === undefined) return;
  await context.client
    .delete(endpoints, splitKey(keyOf(current)), { preconditions: { uid: current.metadata.uid } }, { signal })
    .catch(ignoreCodes('notFound'));
}
