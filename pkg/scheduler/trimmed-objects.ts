import { evaluationCompleted } from '../api/deferred-resize.ts';
import { BoundedCache } from '../base/collections/bounded-cache.ts';
import { jsonText } from '../base/json-text.ts';
import type { Container, ContainerStatus, Node, Pod } from '../generated/types/core-v1.ts';

/** The size of the LRU cache of shared pod fields. */
const partsMax = 10_000;
/** The conditions that decisions and their messages depend on. */
const conditions = ['PodScheduled', 'DisruptionTarget', 'PodResizePending', evaluationCompleted];

/**
 * Reduces pods and nodes to the fields that the scheduler reads. Pods of one workload have most of them in common and
 * then share them, which also makes comparisons and look-ups by object cheap.
 */
export class TrimmedObjects {
  readonly #parts = new BoundedCache<string, object>(partsMax);

  readonly pod = ({ apiVersion, kind, metadata, spec, status }: Pod): Pod => {
    const { annotations: _, managedFields: __, labels, ownerReferences, ...identity } = metadata;
    const { containers, initContainers, volumes, affinity, tolerations, nodeSelector } = spec;
    const relevant = volumes?.filter(
      ({ persistentVolumeClaim, ephemeral, image }) => (persistentVolumeClaim ?? ephemeral ?? image) !== undefined,
    );
    return present<Pod>({
      apiVersion,
      kind,
      metadata: present<Pod['metadata']>({
        ...identity,
        labels: this.#shared(labels),
        ownerReferences: this.#shared(ownerReferences),
      }),
      spec: present<Pod['spec']>({
        nodeName: spec.nodeName,
        schedulerName: spec.schedulerName,
        priority: spec.priority,
        preemptionPolicy: spec.preemptionPolicy,
        containers: this.#shared(containers.map(trimContainer)),
        initContainers: this.#shared(initContainers?.map(trimContainer)),
        volumes: relevant?.length === 0 ? undefined : relevant,
        affinity: this.#shared(affinity),
        tolerations: this.#shared(tolerations),
        nodeSelector: this.#shared(nodeSelector),
        topologySpreadConstraints: this.#shared(spec.topologySpreadConstraints),
        schedulingGates: this.#shared(spec.schedulingGates),
        overhead: this.#shared(spec.overhead),
        resourceClaims: this.#shared(spec.resourceClaims),
        resources: this.#shared(spec.resources),
      }),
      status: present<Pod['status']>({
        phase: status?.phase,
        startTime: status?.startTime,
        nominatedNodeName: status?.nominatedNodeName,
        conditions: status?.conditions?.filter(({ type }) => conditions.includes(type)),
        containerStatuses: this.#resources(status?.containerStatuses),
        initContainerStatuses: this.#resources(status?.initContainerStatuses),
        resources: this.#shared(status?.resources),
        resourceClaimStatuses: status?.resourceClaimStatuses,
        allocatedResources: this.#shared(status?.allocatedResources),
        extraNodeAllocatableResources: this.#shared(status?.extraNodeAllocatableResources),
      }),
    });
  };

  readonly node = ({ apiVersion, kind, metadata, spec, status }: Node): Node => {
    const { annotations: _, managedFields: __, ...identity } = metadata;
    return present<Node>({
      apiVersion,
      kind,
      metadata: identity,
      spec: present<Node['spec']>({
        unschedulable: spec?.unschedulable,
        taints: spec?.taints,
        podPreemptionPolicy: spec?.podPreemptionPolicy,
      }),
      status: present<Node['status']>({
        allocatable: this.#shared(status?.allocatable),
        images: status?.images,
        declaredFeatures: this.#shared(status?.declaredFeatures),
      }),
    });
  };

  /** The resources allocated to the containers during a resize. */
  #resources(statuses: readonly ContainerStatus[] | undefined): readonly ContainerStatus[] | undefined {
    if (statuses?.some(({ resources }) => resources !== undefined) !== true) return undefined;
    return this.#shared(
      statuses.map(({ name, resources, allocatedResources }) =>
        present<ContainerStatus>({ name, resources, allocatedResources }),
      ),
    );
  }

  /** Returns the first object with the same content. */
  #shared<T extends object>(part: T | undefined): T | undefined {
    if (part === undefined) return undefined;
    const text = jsonText(part);
    const known = this.#parts.get(text) as T | undefined;
    if (known === undefined) this.#parts.set(text, part);
    return known ?? part;
  }
}

function trimContainer({ name, image, ports, resources, restartPolicy, restartPolicyRules }: Container): Container {
  const hostPorts = ports?.filter(({ hostPort }) => hostPort !== undefined);
  return present<Container>({
    name,
    image,
    resources,
    restartPolicy,
    restartPolicyRules,
    ports: hostPorts?.length === 0 ? undefined : hostPorts,
  });
}

/** Omits undefined fields. The caller must provide all required fields of T. */
function present<T extends object>(fields: { readonly [K in keyof T]?: T[K] | undefined }): T {
  const result: Record<string, unknown> = {};
  for (const key in fields) if (fields[key] !== undefined) result[key] = fields[key];
  return result as T;
}
