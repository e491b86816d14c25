import { headlessLabel, isHeadless } from '../../api/service-backends.ts';
import type { NewObject } from '../../client/resource.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { Endpoint, EndpointPort, EndpointSlice } from '../../generated/types/discovery-v1.ts';
import { controllerReferenceTo } from '../pod-control.ts';
import { portsKey, type PortGroup } from './desired-slices.ts';
import type { AddressType } from './service-pods.ts';
import { sameTyped } from '../../base/same-json.ts';
import { sameButHints } from './zone-hints.ts';

export const managedBy = 'endpointslice-controller.k8s.io';
export const managedByLabel = 'endpointslice.kubernetes.io/managed-by';
export const serviceNameLabel = 'kubernetes.io/service-name';

export interface SliceChanges {
  readonly create: readonly NewObject<EndpointSlice>[];
  readonly update: readonly EndpointSlice[];
  readonly remove: readonly EndpointSlice[];
}

/** The endpoints that one slice will have. Without `existing`, it is a new slice or one that is no longer needed. */
interface Draft {
  readonly existing: EndpointSlice | undefined;
  readonly ports: readonly EndpointPort[];
  readonly endpoints: Endpoint[];
}

export interface FilledSlices {
  readonly filled: readonly Draft[];
  /** Slices that are no longer needed. */
  readonly spare: readonly EndpointSlice[];
}

/**
 * Distributes the endpoints of one address type over slices so that few slices change, because every proxy reads each
 * changed slice in full. An endpoint stays in its slice. New ones go to slices that change anyway, or to one with
 * capacity for all of them, or to a new one. At least one slice always remains.
 */
export function placeEndpoints(
  groups: ReadonlyMap<string, PortGroup>,
  existing: readonly EndpointSlice[],
  endpointsMax: number,
): FilledSlices {
  const drafts: Draft[] = [];
  const spare: EndpointSlice[] = [];
  const byPorts = new Map<string, EndpointSlice[]>();
  for (const slice of existing) {
    const key = portsKey(slice.ports ?? []);
    if (groups.has(key)) byPorts.set(key, [...(byPorts.get(key) ?? []), slice]);
    else spare.push(slice);
  }
  for (const [key, group] of groups) drafts.push(...placeGroup(group, byPorts.get(key) ?? [], endpointsMax));
  const emptied = drafts.filter((draft) => draft.endpoints.length === 0);
  const filled = drafts.filter((draft) => draft.endpoints.length > 0);
  spare.push(...emptied.flatMap(({ existing: slice }) => (slice === undefined ? [] : [slice])));
  if (filled.length === 0) filled.push({ existing: undefined, ports: [], endpoints: [] });
  return { filled, spare };
}

/** Returns the writes for a placement. A slice that is no longer needed is reused before a new one is created. */
export function sliceChanges(service: Service, type: AddressType, { filled, spare }: FilledSlices): SliceChanges {
  const unused = [...spare];
  const labels = sliceLabels(service);
  const create: NewObject<EndpointSlice>[] = [];
  const update: EndpointSlice[] = [];
  for (const draft of filled) {
    const slice = draft.existing ?? unused.shift();
    if (slice === undefined) create.push(newSlice(service, type, labels, draft));
    else if (!isUpToDate(slice, draft, labels))
      update.push({
        ...slice,
        metadata: { ...slice.metadata, labels },
        endpoints: draft.endpoints,
        ports: draft.ports,
      });
  }
  return { create, update, remove: unused };
}

/** Distributes the endpoints of one group over its existing slices and as many new ones as needed. */
function placeGroup(group: PortGroup, slices: readonly EndpointSlice[], endpointsMax: number): readonly Draft[] {
  const unplaced = new Map(group.endpoints.map((endpoint) => [identity(endpoint), endpoint]));
  const drafts: Draft[] = slices.map((slice) => {
    const kept: Endpoint[] = [];
    for (const endpoint of slice.endpoints ?? []) {
      const wanted = unplaced.get(identity(endpoint));
      if (wanted === undefined) continue;
      unplaced.delete(identity(endpoint));
      kept.push(wanted);
    }
    return { existing: slice, ports: group.ports, endpoints: kept };
  });
  const rest = [...unplaced.values()];
  const isChanged = (draft: Draft): boolean => !sameButHints(draft.existing?.endpoints ?? [], draft.endpoints);
  const byLength = [...drafts].sort((a, b) => b.endpoints.length - a.endpoints.length);
  const [changed, unchanged] = [byLength.filter(isChanged), byLength.filter((draft) => !isChanged(draft))];
  for (const { endpoints } of changed) endpoints.push(...rest.splice(0, Math.max(0, endpointsMax - endpoints.length)));
  while (rest.length > 0) {
    const roomy = unchanged.find(({ endpoints }) => endpoints.length + rest.length <= endpointsMax);
    if (roomy === undefined)
      drafts.push({ existing: undefined, ports: group.ports, endpoints: rest.splice(0, endpointsMax) });
    else roomy.endpoints.push(...rest.splice(0));
  }
  return drafts;
}

function identity(endpoint: Endpoint): string {
  return `${endpoint.targetRef?.uid ?? ''} ${endpoint.addresses.join()}`;
}

function isUpToDate(slice: EndpointSlice, draft: Draft, labels: Readonly<Record<string, string>>): boolean {
  return (
    sameTyped(slice.endpoints ?? [], draft.endpoints) &&
    portsKey(slice.ports ?? []) === portsKey(draft.ports) &&
    sameTyped(slice.metadata.labels ?? {}, labels)
  );
}

function sliceLabels(service: Service): Readonly<Record<string, string>> {
  const { [headlessLabel]: _, ...inherited } = service.metadata.labels ?? {};
  return {
    ...inherited,
    [serviceNameLabel]: service.metadata.name ?? '',
    [managedByLabel]: managedBy,
    ...(isHeadless(service.spec) ? { [headlessLabel]: '' } : {}),
  };
}

function newSlice(
  service: Service,
  type: AddressType,
  labels: Readonly<Record<string, string>>,
  draft: Draft,
): NewObject<EndpointSlice> {
  const { name = '', namespace } = service.metadata;
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      generateName: `${name}-`,
      namespace,
      labels,
      ownerReferences: [controllerReferenceTo({ ...service, apiVersion: 'v1', kind: 'Service' })],
    },
    addressType: type,
    endpoints: draft.endpoints,
    ports: draft.ports,
  };
}
