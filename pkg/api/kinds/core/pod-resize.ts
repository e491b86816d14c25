/** The /resize subresource, which changes only CPU and memory of a pod and its containers, and its volumes in memory. */
import type { JsonObject } from '../../../base/json.ts';
import type { Container, Pod, ResourceRequirements, Volume } from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { forbidden, invalid } from '../../field-errors.ts';
import { isMemoryVolume } from '../../memory-volumes.ts';
import { isMirrorPod, isSidecar } from '../../pod.ts';
import { computeQosClass, qosClass, type ResourceList } from '../../resources.ts';
import { withMembers } from '../../strategy.ts';
import { validatePod } from './pod-validation.ts';
import type { Features } from '../../features/features.ts';
import { completePodResources, keepPodResources } from './pod-level-defaults.ts';
import { podOptions } from './pod-options.ts';
import { sameMeaning } from '../../same-meaning.ts';

const lists = ['initContainers', 'containers'] as const;
const mutableMessage = 'only cpu and memory resources are mutable';

/**
 * Returns the old spec with the new resources. When containers were added, removed or reordered, returns the new spec,
 * which validation rejects.
 */
export function resizedSpec(pod: Pod, old: Pod, features: Features): JsonObject {
  const { spec } = pod;
  if (lists.some((list) => (spec[list] ?? []).length !== (old.spec[list] ?? []).length)) return spec;
  const merged = (next: readonly Container[], before: readonly Container[]): readonly Container[] =>
    next.some(({ name }, index) => before[index]?.name !== name)
      ? next
      : before.map((container, index) => ({
          ...container,
          resources: next[index]?.resources,
          resizePolicy: next[index]?.resizePolicy,
        }));
  const changed = lists
    .filter((list) => (old.spec[list] ?? []).length > 0)
    .map((list) => [list, merged(spec[list] ?? [], old.spec[list] ?? [])]);
  const { resources } = features.enabled('InPlacePodLevelResourcesVerticalScaling') ? spec : old.spec;
  const { volumes } = features.enabled('InPlacePodVerticalScalingMemoryBackedVolumes') ? spec : old.spec;
  const resized = withMembers(old.spec, {
    ...Object.fromEntries(changed),
    resources,
    volumes: withSizeLimits(old.spec.volumes, volumes),
  } as JsonObject);
  return features.enabled('PodLevelResourcesFixDefaulting')
    ? completePodResources(keepPodResources(resized, old.spec), features)
    : resized;
}

/** Takes nothing else from the requested volumes. A volume that the request omits stays as it is. */
function withSizeLimits(
  stored: readonly Volume[] | undefined,
  requested: readonly Volume[] = [],
): readonly Volume[] | undefined {
  const sources = new Map(requested.map(({ name, emptyDir }) => [name, emptyDir]));
  return stored?.map((volume) => {
    const source = sources.get(volume.name);
    if (volume.emptyDir === undefined || source === undefined) return volume;
    return { ...volume, emptyDir: withMembers(volume.emptyDir, { sizeLimit: source.sizeLimit }) };
  });
}

function volumeErrors(pod: Pod, old: Pod): readonly FieldError[] {
  return (old.spec.volumes ?? []).flatMap((volume, index) => {
    const isResized = !sameMeaning(pod.spec.volumes?.[index]?.emptyDir, volume.emptyDir);
    if (!isResized || isMemoryVolume(volume)) return [];
    return [
      forbidden(
        `spec.volumes[${index}].emptyDir.sizeLimit`,
        'sizeLimit is only mutable for memory-backed emptyDir volumes',
      ),
    ];
  });
}

const unlessEmpty = <T extends object>(value: T | undefined): T | undefined =>
  value === undefined || Object.keys(value).length === 0 ? undefined : value;
const listOf = (resources: ResourceRequirements | undefined, part: 'requests' | 'limits'): ResourceList =>
  (resources?.[part] ?? {}) as ResourceList;

/**
 * Replaces CPU and memory by the old values, so that a comparison finds only forbidden changes. Claims are not copied.
 */
function withOldCompute(
  resources: ResourceRequirements | undefined,
  old: ResourceRequirements | undefined,
  claims?: ResourceRequirements['claims'],
): object | undefined {
  const part = (name: 'requests' | 'limits'): ResourceList | undefined => {
    const [next, before] = [listOf(resources, name), listOf(old, name)];
    const others = Object.entries(next).filter(([key]) => key !== 'cpu' && key !== 'memory');
    return unlessEmpty(
      Object.fromEntries([...others, ...Object.entries(before).filter(([key]) => key === 'cpu' || key === 'memory')]),
    );
  };
  return { limits: part('limits'), requests: part('requests'), claims: unlessEmpty(claims) };
}

const sameContainer = (next: Container, old: Container): boolean =>
  sameMeaning(
    { ...next, resources: withOldCompute(next.resources, old.resources) },
    { ...old, resources: withOldCompute(old.resources, old.resources, old.resources?.claims) },
  );

function removedErrors(
  next: ResourceRequirements | undefined,
  old: ResourceRequirements | undefined,
  field: string,
  prefix = '',
): readonly FieldError[] {
  return (['requests', 'limits'] as const).flatMap((part) =>
    Object.keys(listOf(old, part)).every((name) => Object.hasOwn(listOf(next, part), name))
      ? []
      : [forbidden(`${field}.${part}`, `${prefix}resource ${part} cannot be removed`)],
  );
}

const isSet = (resources: ResourceRequirements | undefined): boolean =>
  Object.keys({ ...listOf(resources, 'requests'), ...listOf(resources, 'limits') }).length > 0;

function podLevelErrors({ spec: { resources: next } }: Pod, { spec: { resources: old } }: Pod): readonly FieldError[] {
  if (!isSet(next) && !isSet(old)) return [];
  if (old !== undefined && next === undefined)
    return [forbidden('spec.resources', 'pod-level resources cannot be removed')];
  const same = sameMeaning(withOldCompute(next, old, next?.claims), withOldCompute(old, old, old?.claims));
  return [
    ...(old === undefined ? [] : removedErrors(next, old, 'spec.resources', 'pod-level ')),
    ...(same ? [] : [forbidden('spec', `${mutableMessage} at pod-level`)]),
  ];
}

function orderErrors(pod: Pod, old: Pod): readonly FieldError[] {
  return (['containers', 'initContainers'] as const).flatMap((list) => {
    const [next, before] = [pod.spec[list] ?? [], old.spec[list] ?? []];
    if (next.length !== before.length)
      return [forbidden(`spec.${list}`, `${list} may not be added or removed on resize`)];
    return before.flatMap(({ name }, index) =>
      next[index]?.name === name
        ? []
        : [forbidden(`spec.${list}[${String(index)}].name`, `${list} may not be renamed or reordered on resize`)],
    );
  });
}

const isResizable = (init: Container, features: Features): boolean =>
  isSidecar(init) || features.enabled('InPlacePodVerticalScalingInitContainers');

function initContainerErrors(
  next: Container,
  old: Container,
  field: string,
  features: Features,
): readonly FieldError[] {
  if (!isResizable(next, features))
    return sameMeaning(next, old) ? [] : [forbidden('spec', 'resources for non-sidecar init containers are immutable')];
  const errors: FieldError[] = sameContainer(next, old)
    ? []
    : [forbidden(field, 'only cpu and memory resources for init or sidecar containers are mutable')];
  if (isSidecar(next) || sameMeaning(next, old)) return errors;
  const restarting = (next.resizePolicy ?? []).filter(({ restartPolicy }) => restartPolicy === 'RestartContainer');
  return [
    ...errors,
    ...restarting.map(() =>
      forbidden(field, 'non-sidecar init containers with a resize policy of RestartContainer cannot be resized'),
    ),
  ];
}

/** Reports whether the node supports resizing. Its kubelet then reports the resources of running containers. */
function isSupported({ status }: Pod): boolean {
  const running = status?.containerStatuses?.find(({ state }) => state?.running !== undefined);
  return running === undefined || running.resources !== undefined;
}

export function validatePodResize(pod: Pod, old: Pod, features: Features): readonly FieldError[] {
  if (isMirrorPod(old)) return [forbidden('[]', 'static pods cannot be resized')];
  if (old.spec.os?.name === 'windows') return [forbidden('[]', 'windows pods cannot be resized')];
  const errors: FieldError[] = [...validatePod(pod, podOptions(features, old.spec))];
  if (computeQosClass(pod, features) !== qosClass(old))
    errors.push(invalid('spec', pod.status?.qosClass ?? '', 'Pod QOS Class may not change as a result of resizing'));
  if (!isSupported(old)) errors.push(forbidden('spec', 'Pod running on node without support for resize'));
  if (
    !features.enabled('InPlacePodLevelResourcesVerticalScaling') &&
    (isSet(pod.spec.resources) || isSet(old.spec.resources))
  )
    return [
      ...errors,
      forbidden(
        '[]',
        'resize of pods with pod-level resources is forbidden when InPlacePodLevelResourcesVerticalScalingEnabled feature gate is disabled',
      ),
    ];
  errors.push(...podLevelErrors(pod, old));
  const order = orderErrors(pod, old);
  if (order.length > 0) return [...errors, ...order];
  const pairs = (list: (typeof lists)[number]): readonly (readonly [Container, Container, string])[] =>
    (old.spec[list] ?? []).map((before, index) => [
      pod.spec[list]?.[index] ?? before,
      before,
      `spec.${list}[${String(index)}]`,
    ]);
  return [
    ...errors,
    ...volumeErrors(pod, old),
    ...lists.flatMap((list) =>
      pairs(list).flatMap(([next, before, field]) =>
        list === 'containers' || isResizable(before, features)
          ? removedErrors(next.resources, before.resources, `${field}.resources`)
          : [],
      ),
    ),
    ...pairs('containers').flatMap(([next, before]) =>
      sameContainer(next, before) ? [] : [forbidden('spec', mutableMessage)],
    ),
    ...pairs('initContainers').flatMap(([next, before, field]) => initContainerErrors(next, before, field, features)),
  ];
}
