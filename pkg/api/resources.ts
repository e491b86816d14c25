/**
 * Resource requests and limits of a pod (sums over containers, init containers, sidecars, pod-level resources and
 * overhead) and its quality of service class.
 */
import { isAtLeast, unrecordedVersion, type KubernetesVersion } from '../base/kubernetes-version.ts';
import type {
  Container,
  ExtraNodeAllocatableResource,
  Pod,
  PodSpec,
  PodStatus,
  ResourceRequirements,
} from '../generated/types/core-v1.ts';
import { featuresOfVersion } from './features/features-of-version.ts';
import { parseQuantity, type Quantity, quantityText, subtractQuantities, sumOf } from './quantity.ts';
import { isSidecar } from './pod.ts';
import type { Features } from './features/features.ts';

export type ResourceList = Readonly<Record<string, string>>;

/** Parsed amounts by resource. A sum keeps the format of its first summand, which its text may not show. */
type Amounts = ReadonlyMap<string, Quantity>;
type Sum = Map<string, Quantity>;
type ContainerAmounts = (container: Container) => Amounts;

function amountsOf(list: ResourceList | undefined): Sum {
  const amounts: Sum = new Map();
  for (const name in list) amounts.set(name, parseQuantity(list[name] as string));
  return amounts;
}

function textsOf(amounts: Amounts): ResourceList {
  const list: Record<string, string> = {};
  for (const [name, amount] of amounts) list[name] = quantityText(amount);
  return list;
}

function add(sum: Sum, amounts: Amounts): void {
  for (const [name, amount] of amounts) {
    const before = sum.get(name);
    sum.set(name, before === undefined ? amount : sumOf(before, amount));
  }
}

/** Raises each amount to the one of the other list if that is larger. */
function raise(most: Sum, amounts: Amounts): void {
  for (const [name, amount] of amounts) {
    const before = most.get(name);
    if (before === undefined || amount.nano > before.nano) most.set(name, amount);
  }
}

/** Returns the part of a sum that these amounts can change. */
function onlyResourcesOf(amounts: Amounts, sum: Amounts): Amounts {
  const part: Sum = new Map();
  for (const name of amounts.keys()) {
    const amount = sum.get(name);
    if (amount !== undefined) part.set(name, amount);
  }
  return part;
}

function largest(...lists: readonly (ResourceList | undefined)[]): Amounts {
  const most: Sum = new Map();
  for (const list of lists) raise(most, amountsOf(list));
  return most;
}

type Part = 'requests' | 'limits';

/** Reports whether `spec.resources` of a pod may set this resource. */
const isPodLevelResource = (name: string): boolean =>
  name === 'cpu' || name === 'memory' || name.startsWith('hugepages-');

function partOf(resources: ResourceRequirements | undefined, part: Part): ResourceList {
  return (resources?.[part] ?? {}) as ResourceList;
}

/** Reports whether the pod sets requests or limits as a whole, or only `parts` of them. */
export function hasPodLevelResources({ resources }: PodSpec, parts: readonly Part[] = ['requests', 'limits']): boolean {
  return resources !== undefined && parts.some((part) => Object.keys(partOf(resources, part)).some(isPodLevelResource));
}

/**
 * Returns the larger of two sums: that of containers and sidecars, and the highest one during initialization. A started
 * sidecar keeps running, so the k-th init container runs alongside the sidecars before it.
 */
function sumContainers(spec: PodSpec, of: ContainerAmounts): Sum {
  const running: Sum = new Map();
  for (const container of spec.containers ?? []) add(running, of(container));
  if (spec.initContainers === undefined) return running;
  const sidecars: Sum = new Map();
  const starting: Sum = new Map();
  for (const container of spec.initContainers) {
    const amounts = of(container);
    if (isSidecar(container)) {
      add(running, amounts);
      add(sidecars, amounts);
      raise(starting, onlyResourcesOf(amounts, sidecars));
    } else {
      const together = new Map(amounts);
      add(together, onlyResourcesOf(amounts, sidecars));
      raise(starting, together);
    }
  }
  raise(running, starting);
  return running;
}

export interface PodResourceOptions {
  readonly excludeOverhead?: boolean;
  /**
   * During a resize, use the largest of the requested, allocated and actual resources, as this version does. 1.36
   * compares them for each container, and later versions compare the pod's totals.
   */
  readonly withStatusAs?: KubernetesVersion;
}

export interface PodRequestOptions extends PodResourceOptions {
  /** Ignore pod-level resources. */
  readonly excludePodLevel?: boolean;
  /** The requests of a container that has none for the resource. */
  readonly assumed?: ResourceList;
}

type CountedPod = Pick<Pod, 'spec'> & { readonly status?: PodStatus | undefined };

/** Reports whether the node can never grant the requested resize; its amounts do not count then. */
function isInfeasible(status: PodStatus | undefined): boolean {
  return status?.conditions?.find(({ type }) => type === 'PodResizePending')?.reason === 'Infeasible';
}

/** Returns a function that gives the amounts of one container from the spec and, with `withStatus`, from the status. */
function containerAmounts(pod: CountedPod, part: Part, withStatus: boolean): ContainerAmounts {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  if (!withStatus || containerStatuses.length + initContainerStatuses.length === 0)
    return (container) => amountsOf(partOf(container.resources, part));
  const reported = new Map([...containerStatuses, ...initContainerStatuses].map((status) => [status.name, status]));
  const ended = new Set((pod.spec.initContainers ?? []).filter((container) => !isSidecar(container)));
  const infeasible = isInfeasible(pod.status);
  return (container) => {
    const status = ended.has(container) ? undefined : reported.get(container.name);
    const wanted = partOf(container.resources, part);
    if (status?.resources === undefined) return amountsOf(wanted);
    const granted = part === 'requests' ? (status.allocatedResources as ResourceList | undefined) : undefined;
    return largest(infeasible ? undefined : wanted, partOf(status.resources, part), granted);
  };
}

/** Returns one function for each total that counts: of the spec, of the allocated and of the actual resources. */
function resizeTotals(pod: CountedPod, part: Part): Record<'wanted' | 'actual' | 'allocated', ContainerAmounts> {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const reported = new Map([...containerStatuses, ...initContainerStatuses].map((status) => [status.name, status]));
  const infeasible = isInfeasible(pod.status);
  const wanted = ({ resources }: Container): ResourceList | undefined =>
    infeasible ? undefined : partOf(resources, part);
  const allocated = (container: Container): ResourceList | undefined =>
    (part === 'requests' ? reported.get(container.name)?.allocatedResources : undefined) ?? wanted(container);
  const actual = (container: Container): ResourceList | undefined =>
    reported.get(container.name)?.resources?.[part] ?? allocated(container);
  return {
    wanted: (container) => amountsOf(wanted(container)),
    actual: (container) => amountsOf(actual(container)),
    allocated: (container) => amountsOf(allocated(container)),
  };
}

/** Returns the resources that allocated devices add to a container. The empty name selects those of the whole pod. */
export function extraResources(
  pod: Pick<CountedPod, 'status'>,
  name: string,
): ExtraNodeAllocatableResource | undefined {
  return pod.status?.extraNodeAllocatableResources?.find(({ containerName = '' }) => containerName === name);
}

/** Devices add to a limit only if there is one, except for huge pages, of which no limit means none. */
function addExtra(total: Sum, pod: CountedPod, part: Part): Sum {
  const extra = extraResources(pod, '')?.[part];
  if (extra === undefined) return total;
  const amounts = [...amountsOf(extra)];
  const counts = (name: string): boolean => part === 'requests' || name.startsWith('hugepages-') || total.has(name);
  add(total, new Map(amounts.filter(([name]) => counts(name))));
  return total;
}

/** Returns the sum over the containers and their devices. `assumed` applies to a container that lacks the resource. */
function containerTotal(pod: CountedPod, part: Part, options: PodRequestOptions): Sum {
  const { withStatusAs, assumed } = options;
  const fallback = amountsOf(assumed);
  const sum = (own: ContainerAmounts): Sum =>
    sumContainers(pod.spec, fallback.size === 0 ? own : (container) => new Map([...fallback, ...own(container)]));
  if (withStatusAs === undefined) return addExtra(sum(containerAmounts(pod, part, false)), pod, part);
  if (!isAtLeast(withStatusAs, '1.37')) return sum(containerAmounts(pod, part, true));
  const { wanted, actual, allocated } = resizeTotals(pod, part);
  const most = addExtra(sum(wanted), pod, part);
  // The actual resources of the containers include those of their devices.
  raise(most, sum(actual));
  raise(most, addExtra(sum(allocated), pod, part));
  return most;
}

/**
 * Returns the amounts that the pod sets as a whole. Those in the status include the overhead, those in the spec do not.
 */
function podLevelAmounts(pod: CountedPod, part: Part, withStatus: boolean): Amounts {
  const wanted = partOf(pod.spec.resources, part);
  if (!withStatus || pod.status?.resources === undefined) return amountsOf(wanted);
  const reported = largest(
    partOf(pod.status.resources, part),
    part === 'requests' ? (pod.status.allocatedResources as ResourceList | undefined) : undefined,
  );
  const held = Object.fromEntries(
    Object.entries(textsOf(reported))
      .filter(([name]) => Object.hasOwn(wanted, name))
      .map(([name, value]) => {
        const overhead = pod.spec.overhead?.[name] as string | undefined;
        return [name, overhead === undefined ? value : subtractQuantities(value, overhead)];
      }),
  );
  return isInfeasible(pod.status) ? amountsOf({ ...wanted, ...held }) : largest(wanted, held);
}

function setPodLevel(total: Sum, level: Amounts): void {
  for (const [name, amount] of level) if (isPodLevelResource(name)) total.set(name, amount);
}

/** Returns the requests that the scheduler and quotas count. */
export function podRequests(pod: CountedPod, options: PodRequestOptions = {}): ResourceList {
  const { excludeOverhead = false, excludePodLevel = false } = options;
  const withStatus = options.withStatusAs !== undefined;
  const total = containerTotal(pod, 'requests', options);
  if (!excludePodLevel && pod.spec.resources !== undefined)
    setPodLevel(total, podLevelAmounts(pod, 'requests', withStatus));
  if (!excludeOverhead && pod.spec.overhead !== undefined) add(total, amountsOf(pod.spec.overhead));
  return textsOf(total);
}

/** Returns the limits. Overhead is added only to resources that have a limit. */
export function podLimits(pod: CountedPod, options: PodResourceOptions = {}): ResourceList {
  const { excludeOverhead = false } = options;
  const withStatus = options.withStatusAs !== undefined;
  const total = containerTotal(pod, 'limits', options);
  if (pod.spec.resources !== undefined) setPodLevel(total, podLevelAmounts(pod, 'limits', withStatus));
  if (!excludeOverhead && pod.spec.overhead !== undefined)
    for (const [name, amount] of amountsOf(pod.spec.overhead)) {
      const before = total.get(name);
      if (before !== undefined && before.nano !== 0n) total.set(name, sumOf(before, amount));
    }
  return textsOf(total);
}

export type QosClass = 'Guaranteed' | 'Burstable' | 'BestEffort';

/**
 * Returns the quality of service class that the API server has assigned. A pod that has none, such as one in a
 * manifest, names no version, and gets the class that 1.36 would assign.
 */
export function qosClass(pod: Pick<Pod, 'spec'> & Partial<Pick<Pod, 'status'>>): QosClass {
  return pod.status?.qosClass ?? computeQosClass(pod, featuresOfVersion(unrecordedVersion));
}

/** Only CPU and memory count, and zero counts as absent. */
export function computeQosClass({ spec }: Pick<Pod, 'spec'>, features: Features): QosClass {
  const usesPodLevel = features.enabled('PodLevelResourcesFixKubeletQOSClass')
    ? Object.keys({ ...spec.resources?.requests, ...spec.resources?.limits }).length > 0
    : spec.resources !== undefined;
  if (usesPodLevel) return classOf(spec.resources);
  const classes = new Set(
    [...(spec.containers ?? []), ...(spec.initContainers ?? [])].map(({ resources }) => classOf(resources)),
  );
  const [only = 'BestEffort', other] = classes;
  return other === undefined ? only : 'Burstable';
}

function classOf(resources: ResourceRequirements | undefined): QosClass {
  const amount = (part: Part, name: string): bigint => parseQuantity(partOf(resources, part)[name] ?? '0').nano;
  const [cpu, memory] = [amount('limits', 'cpu'), amount('limits', 'memory')];
  if (amount('requests', 'cpu') !== cpu || amount('requests', 'memory') !== memory) return 'Burstable';
  if (cpu === 0n && memory === 0n) return 'BestEffort';
  return cpu === 0n || memory === 0n ? 'Burstable' : 'Guaranteed';
}
