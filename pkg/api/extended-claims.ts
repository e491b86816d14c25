/**
 * Devices that containers request as extended resources, such as `example.com/gpu: 1`, and that a DRA driver provides.
 * The scheduler creates one ResourceClaim for all of them in a pod.
 */
import type {
  Container,
  ContainerExtendedResourceRequest,
  PodExtendedResourceClaimStatus,
  PodSpec,
} from '../generated/types/core-v1.ts';
import type { DeviceClass, DeviceRequest } from '../generated/types/resource-v1.ts';
import { isSidecar } from './pod.ts';
import { quantityToInteger } from './quantity.ts';

/** Marks the claim that the scheduler creates. */
export const extendedClaimAnnotation = 'resource.kubernetes.io/extended-resource-claim';
/** The prefix of a class's implicit extended resource name. */
export const classPrefix = 'deviceclass.resource.kubernetes.io/';

/** Returns the classes by extended resource name. If two have the same name, the newer one wins. */
export function classesByResource(classes: readonly DeviceClass[]): ReadonlyMap<string, DeviceClass> {
  const time = ({ metadata }: DeviceClass): number => Date.parse(metadata.creationTimestamp ?? '') || 0;
  const name = ({ metadata }: DeviceClass): string => metadata.name ?? '';
  const rising = [...classes].sort((a, b) => time(a) - time(b) || (name(a) < name(b) ? 1 : -1));
  return new Map([
    ...rising.flatMap((each) =>
      (each.spec.extendedResourceName ?? '') === '' ? [] : [[each.spec.extendedResourceName ?? '', each] as const],
    ),
    ...rising.map((each) => [`${classPrefix}${name(each)}`, each] as const),
  ]);
}

/** The requests of a pod's claim, and which container gets the devices of which request. */
export interface ExtendedRequests {
  readonly requests: readonly DeviceRequest[];
  readonly mappings: PodExtendedResourceClaimStatus['requestMappings'];
}

interface Row {
  readonly name: string;
  readonly count: number;
}
type Mapping = ContainerExtendedResourceRequest;

/**
 * Returns upstream's requests for these resources, given with the names of their classes. Init containers that end use the
 * devices of containers that start later, and share what they need beyond those:
 *
 *     init 1, sidecar 1, main 1 of example.com/gpu
 *     requests  container-1-request-0: 1, container-2-request-0: 1
 *     mappings  sidecar: container-1-request-0, main: container-2-request-0, init: container-1-request-0
 */
export function extendedRequests(
  { initContainers = [], containers }: Pick<PodSpec, 'initContainers' | 'containers'>,
  classNames: ReadonlyMap<string, string>,
): ExtendedRequests {
  const all = [...initContainers, ...containers];
  const endsEarly = (index: number): boolean => index < initContainers.length && !isSidecar(all[index] as Container);
  const requests: DeviceRequest[] = [];
  const mappings: Mapping[] = [];
  for (const [resource, className] of [...classNames].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const own = new Map<number, Row>();
    const ofEarly: Mapping[] = [];
    const early: Row[] = [];
    all.forEach((container, index) => {
      if (endsEarly(index)) return;
      const [row, uses] = requestOf(container, index, resource, []);
      if (row !== undefined) own.set(index, row);
      mappings.push(...uses);
    });
    all.forEach((container, index) => {
      if (!endsEarly(index)) return;
      const later = [...own].filter(([place]) => place >= index).map(([, row]) => row);
      const [row, uses] = requestOf(container, index, resource, later);
      if (row !== undefined) early.push(row);
      ofEarly.push(...uses);
    });
    const largest = early.reduce<Row | undefined>(
      (most, row) => (most === undefined || row.count > most.count ? row : most),
      undefined,
    );
    const names = new Set(early.map(({ name }) => name));
    for (const mapping of ofEarly)
      mappings.push(names.has(mapping.requestName) ? { ...mapping, requestName: largest?.name ?? '' } : mapping);
    for (const { name, count } of [...(largest === undefined ? [] : [largest]), ...own.values()])
      requests.push({ name, exactly: { deviceClassName: className, allocationMode: 'ExactCount', count } });
  }
  return { requests: requests.sort((a, b) => (a.name < b.name ? -1 : 1)), mappings };
}

/** Returns the resource for which a request with this name was made for a pod. */
export function resourceOfRequest(
  { initContainers = [], containers }: Pick<PodSpec, 'initContainers' | 'containers'>,
  requestName: string,
): string | undefined {
  const [, container, resource] = /^container-(\d+)-request-(\d+)$/.exec(requestName) ?? [];
  const { resources } = [...initContainers, ...containers][Number(container)] ?? {};
  return Object.keys(resources?.requests ?? {}).sort()[Number(resource)];
}

/** Returns the additional devices that a container needs beyond those it can reuse, and the requests that it uses. */
function requestOf(
  { name: containerName, resources }: Container,
  index: number,
  resourceName: string,
  others: readonly Row[],
): readonly [Row | undefined, readonly Mapping[]] {
  const wanted = resources?.requests ?? {};
  const count = Object.hasOwn(wanted, resourceName) ? Number(quantityToInteger(String(wanted[resourceName]))) : 0;
  const uses: Mapping[] = [];
  let found = 0;
  for (const { name: requestName, count: more } of others) {
    if (found >= count) break;
    found += more;
    uses.push({ containerName, resourceName, requestName });
  }
  if (found >= count) return [undefined, uses];
  const requestName = `container-${index}-request-${Object.keys(wanted).sort().indexOf(resourceName)}`;
  return [{ name: requestName, count: count - found }, [...uses, { containerName, resourceName, requestName }]];
}
