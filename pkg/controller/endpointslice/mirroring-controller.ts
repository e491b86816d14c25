import { readOrUndefined } from '../../client/client-error.ts';
import { keyOf, type NewObject, type Persisted } from '../../client/resource.ts';
import { endpoints, endpointSlices, services } from '../../client/resources.ts';
import type { EndpointAddress, Endpoints, Service } from '../../generated/types/core-v1.ts';
import type { Endpoint, EndpointSlice } from '../../generated/types/discovery-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { repackSubsets } from '../endpoints/repack.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';
import { OwnWrites } from '../own-writes.ts';
import { controllerReferenceTo } from '../pod-control.ts';
import { portsKey } from './desired-slices.ts';
import { hasSelector } from './service-pods.ts';
import { managedByLabel, serviceNameLabel } from './slice-changes.ts';
import { triggerAnnotation } from './trigger-times.ts';
import { sameTyped } from '../../base/same-json.ts';

const managedBy = 'endpointslicemirroring-controller.k8s.io';
const mirrorIndex = 'mirrored';
/** Delay before a sync that was skipped because the cache is behind is repeated, in case an event was lost. */
const writesCheckMs = 30_000;
const notMirrored = new Set([triggerAnnotation, 'kubectl.kubernetes.io/last-applied-configuration']);

/** Returns the EndpointSlices for Endpoints that a user created: one for each repacked subset and family. */
function mirroredSlices(source: Persisted<Endpoints>, addressesMax: number): readonly NewObject<EndpointSlice>[] {
  const annotations = Object.fromEntries(
    Object.entries(source.metadata.annotations ?? {}).filter(([name]) => !notMirrored.has(name)),
  );
  const labels = {
    ...source.metadata.labels,
    [serviceNameLabel]: source.metadata.name,
    [managedByLabel]: managedBy,
  };
  const metadata = {
    namespace: source.metadata.namespace,
    generateName: `${source.metadata.name}-`,
    labels,
    ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
    ownerReferences: [controllerReferenceTo({ ...source, apiVersion: 'v1', kind: 'Endpoints' })],
  };
  return repackSubsets(source.subsets ?? []).flatMap((subset) => {
    const all = [
      ...(subset.addresses ?? []).map((address) => ({ address, ready: true })),
      ...(subset.notReadyAddresses ?? []).map((address) => ({ address, ready: false })),
    ].slice(0, addressesMax);
    const ports = (subset.ports ?? []).map(({ name = '', port, protocol = 'TCP', appProtocol }) => ({
      name,
      port,
      protocol,
      ...(appProtocol === undefined ? {} : { appProtocol }),
    }));
    return (['IPv4', 'IPv6'] as const).flatMap((addressType): readonly NewObject<EndpointSlice>[] => {
      const own = all
        .filter(({ address }) => address.ip.includes(':') === (addressType === 'IPv6'))
        .map(({ address, ready }) => endpointOf(address, ready));
      return own.length === 0
        ? []
        : [{ apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', metadata, addressType, endpoints: own, ports }];
    });
  });
}

function endpointOf({ ip, hostname = '', nodeName, targetRef }: EndpointAddress, ready: boolean): Endpoint {
  return {
    addresses: [ip],
    conditions: { ready },
    ...(hostname === '' ? {} : { hostname }),
    ...(targetRef === undefined ? {} : { targetRef }),
    ...(nodeName === undefined ? {} : { nodeName }),
  };
}

function leftOut({ subsets = [] }: Persisted<Endpoints>, addressesMax: number): number {
  return repackSubsets(subsets)
    .map(({ addresses = [], notReadyAddresses = [] }) => addresses.length + notReadyAddresses.length - addressesMax)
    .reduce((sum, surplus) => sum + Math.max(0, surplus), 0);
}

function isMirrored(
  service: Service | undefined,
  source: Persisted<Endpoints> | undefined,
): source is Persisted<Endpoints> {
  if (service === undefined || source === undefined || hasSelector(service)) return false;
  return (
    source.metadata.labels?.['endpointslice.kubernetes.io/skip-mirror'] !== 'true' &&
    source.metadata.annotations?.['control-plane.alpha.kubernetes.io/leader'] === undefined
  );
}

const identityOf = ({ addressType, ports }: Pick<EndpointSlice, 'addressType' | 'ports'>): string =>
  `${addressType} ${portsKey(ports ?? [])}`;
const contentOf = ({ metadata, endpoints: all }: Pick<EndpointSlice, 'metadata' | 'endpoints'>): unknown => [
  all ?? [],
  metadata.labels ?? {},
  metadata.annotations ?? {},
];

/**
 * Mirrors the Endpoints of services without a selector, which users create themselves, to EndpointSlices: kube-proxy
 * reads only those.
 */
export const endpointSliceMirroringController: ControllerFactory = (context) => {
  const serviceInformer = context.informers.informer(services);
  const endpointsInformer = context.informers.informer(endpoints);
  const sliceInformer = context.informers.informer(endpointSlices, {
    indexes: { [mirrorIndex]: (slice) => mirrorKey(slice) },
  });
  const addressesMax = context.tuning.mirroredAddressesMax;
  const writes = new OwnWrites(context.clock);
  const events = context.recorder('endpoint-slice-mirroring-controller');
  const loop = new ControllerLoop(context, {
    name: 'endpointslice-mirroring-controller',
    waitFor: [serviceInformer, endpointsInformer, sliceInformer],
    reconcile: async (key, signal) => {
      // Otherwise another slice would be created for the same addresses.
      if (!writes.areSeen(key)) return { requeueAfterMs: writesCheckMs };
      const source = endpointsInformer.get(key);
      const desired = isMirrored(serviceInformer.get(key), source) ? mirroredSlices(source, addressesMax) : [];
      const surplus = desired.length === 0 || source === undefined ? 0 : leftOut(source, addressesMax);
      if (surplus > 0)
        events.record(source as Endpoints, {
          type: 'Warning',
          reason: 'TooManyAddressesToMirror',
          message: `A max of ${addressesMax} addresses can be mirrored to EndpointSlices per Endpoints subset. ${surplus} addresses were skipped`,
        });
      const spare = Map.groupBy(sliceInformer.byIndex(mirrorIndex, key), identityOf);
      for (const slice of desired) {
        const existing = spare.get(identityOf(slice))?.shift();
        if (existing === undefined) {
          // The garbage collector deletes the slices of Endpoints that are being deleted.
          if (source?.metadata.deletionTimestamp !== undefined) continue;
          writes.note(key, sliceInformer, await context.client.create(endpointSlices, slice, { signal }));
        } else if (!sameTyped(contentOf(existing), contentOf(slice))) {
          const { annotations: _, ...metadata } = existing.metadata;
          const { labels, annotations } = slice.metadata;
          const updated = {
            ...existing,
            metadata: { ...metadata, labels, ...(annotations === undefined ? {} : { annotations }) },
            endpoints: slice.endpoints,
          };
          writes.note(key, sliceInformer, await context.client.update(endpointSlices, updated, { signal }));
        }
      }
      for (const {
        metadata: { namespace, name = '', uid },
      } of [...spare.values()].flat())
        await readOrUndefined(
          context.client.delete(endpointSlices, { namespace, name }, { preconditions: { uid } }, { signal }),
        );
      return undefined;
    },
  });
  enqueueChanges(serviceInformer, loop.queue, keyOf);
  enqueueChanges(endpointsInformer, loop.queue, keyOf);
  // Also sync when another client changes a slice.
  sliceInformer.onChange(({ object }) => {
    for (const key of mirrorKey(object)) loop.queue.add(key);
  });
  return loop;
};

function mirrorKey({ metadata: { labels, namespace = '' } }: EndpointSlice): readonly string[] {
  return labels?.[managedByLabel] === managedBy ? [`${namespace}/${labels[serviceNameLabel] ?? ''}`] : [];
}
