import type { Features } from '../../api/features/features.ts';
import { declaredName, type GateName } from '../../api/features/switchable-gates.ts';
import { BoundedCache } from '../../base/collections/bounded-cache.ts';
import { hasPodLevelResources, podRequests, type PodResourceOptions, type ResourceList } from '../../api/resources.ts';
import { quantityToInteger, quantityToMilli } from '../../api/quantity.ts';
import { hostPorts, type HostPort } from '../../api/host-ports.ts';
import type { Container, Node, Pod, PodSpec } from '../../generated/types/core-v1.ts';

/** Amounts by resource name: cpu in thousandths, everything else in whole units. */
export type Amounts = Readonly<Record<string, number>>;

const alwaysCounted: readonly string[] = ['cpu', 'memory', 'ephemeral-storage'];

/** Reports whether a resource, such as a device or huge pages, is scored only for pods that request it. */
export function countsIfRequested(resource: string): boolean {
  return !alwaysCounted.includes(resource);
}

/** The assumed requests of a container without requests, for scoring only (not for filtering). */
const assumedRequests = { cpu: '100m', memory: '200Mi' };

/** Cached, because most pods request one of a few amounts. */
const parsed = new BoundedCache<string, number>(1000);

function amountOf(name: string, value: string): number {
  const key = name === 'cpu' ? `cpu ${value}` : value;
  const known = parsed.get(key);
  if (known !== undefined) return known;
  const amount = Number(name === 'cpu' ? quantityToMilli(value) : quantityToInteger(value));
  parsed.set(key, amount);
  return amount;
}

export function amountsOf(list: Readonly<Record<string, string>> | undefined): Amounts {
  // These keys always come first, so that V8 can use one object shape.
  const amounts: Record<string, number> = { cpu: 0, memory: 0 };
  for (const [name, value] of Object.entries(list ?? {})) amounts[name] = amountOf(name, value);
  return amounts;
}

const allocatableCache = new WeakMap<Node, Amounts>();

/** Cached by Node object, which changes far less often than its pods. */
function allocatableOf(node: Node): Amounts {
  const known = allocatableCache.get(node) ?? amountsOf(node.status.allocatable);
  allocatableCache.set(node, known);
  return known;
}

const imagesCache = new WeakMap<Node, ReadonlyMap<string, number>>();

/** Returns the sizes of the node's images by image name. */
export function imagesOf(node: Node): ReadonlyMap<string, number> {
  const known =
    imagesCache.get(node) ??
    new Map(
      (node.status.images ?? []).flatMap((image) =>
        (image.names ?? []).map((name) => [name, Number(image.sizeBytes ?? 0)] as const),
      ),
    );
  imagesCache.set(node, known);
  return known;
}

export interface PodAmounts {
  readonly requested: Amounts;
  readonly scored: { readonly cpu: number; readonly memory: number };
  readonly ports: readonly HostPort[];
}

const podAmountsCache = new WeakMap<Pod, PodAmounts>();

/** Returns the amounts of a pod that has no node yet, and so is not being resized. */
export function podAmounts(pod: Pod): PodAmounts {
  return cachedAmounts(pod, {});
}

/** Returns the amounts of a pod on a node. How a resize counts depends on the version. */
export function boundPodAmounts(pod: Pod, features: Features): PodAmounts {
  return cachedAmounts(pod, { withStatusAs: features.version });
}

/**
 * Returns the requests of a pod, the same with assumed values for containers without requests, and its host ports.
 * Cached by object: pods are never modified.
 */
function cachedAmounts(pod: Pod, options: PodResourceOptions): PodAmounts {
  const known = podAmountsCache.get(pod);
  if (known !== undefined) return known;
  const requests = podRequests(pod, options);
  const requested = amountsOf(requests);
  const assumed = assumedFor(pod.spec, requests);
  const { cpu = 0, memory = 0 } =
    assumed === undefined ? requested : amountsOf(podRequests(pod, { ...options, assumed }));
  const amounts = { requested, scored: { cpu, memory }, ports: hostPorts(pod) };
  podAmountsCache.set(pod, amounts);
  return amounts;
}

/**
 * Returns the default requests to assume, or undefined if no container needs them. Pod-level requests override those of
 * containers.
 */
function assumedFor(spec: PodSpec, requests: ResourceList): ResourceList | undefined {
  const { cpu, memory } = assumedRequests;
  if (hasPodLevelResources(spec, ['requests']))
    return {
      ...(requests['cpu'] === undefined ? { cpu } : {}),
      ...(requests['memory'] === undefined ? { memory } : {}),
    };
  const isComplete = ({ resources }: Container): boolean =>
    resources?.requests?.['cpu'] !== undefined && resources.requests['memory'] !== undefined;
  return spec.containers.every(isComplete) && (spec.initContainers ?? []).every(isComplete)
    ? undefined
    : assumedRequests;
}

/** Returns what a pod adds to a node in the score of NodeResourcesFit. Like upstream, ignores pod-level requests. */
export function addedAmounts(pod: Pod): Amounts {
  if (pod.spec.resources !== undefined)
    return amountsOf(podRequests(pod, { excludePodLevel: true, assumed: assumedRequests }));
  const { requested, scored } = podAmounts(pod);
  return { ...requested, ...scored };
}

/** One node with the pods on it, including assumed ones. Immutable: adding or removing a pod creates a new state. */
export class NodeState {
  readonly node: Node;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The index of the node in its snapshot. */
  readonly nodeIndex: number;
  readonly pods: readonly Pod[];
  readonly allocatable: Amounts;
  readonly requested: Amounts;
  readonly scored: { readonly cpu: number; readonly memory: number };
  readonly ports: readonly HostPort[];
  readonly #features: Features;
  constructor(node: Node, pods: readonly Pod[], nodeIndex: number, features: Features) {
    this.#features = features;
    this.node = node;
    this.name = node.metadata.name ?? '';
    this.labels = node.metadata.labels ?? {};
    this.nodeIndex = nodeIndex;
    this.pods = pods;
    this.allocatable = allocatableOf(node);
    const requested: Record<string, number> = { cpu: 0, memory: 0 };
    const scored = { cpu: 0, memory: 0 };
    const ports: HostPort[] = [];
    for (const pod of pods) {
      const amounts = boundPodAmounts(pod, features);
      for (const name in amounts.requested)
        requested[name] = (requested[name] ?? 0) + (amounts.requested[name] as number);
      scored.cpu += amounts.scored.cpu;
      scored.memory += amounts.scored.memory;
      for (const port of amounts.ports) ports.push(port);
    }
    this.requested = requested;
    this.scored = scored;
    this.ports = ports;
  }

  withPods(pods: readonly Pod[]): NodeState {
    return new NodeState(this.node, pods, this.nodeIndex, this.#features);
  }
}

/** Whether the node's kubelet has the feature. */
export function declares({ node }: NodeState, gate: GateName): boolean {
  return node.status.declaredFeatures?.includes(declaredName(gate)) === true;
}
